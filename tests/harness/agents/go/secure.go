// How Sarama and franz-go sign in over TLS, and read the first value of partition 0.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	xdg "github.com/xdg-go/scram"
)

const readMax = 60 * time.Second

// Authority is a certificate as PEM. Secret is a password, or the token for OAUTHBEARER.
type security struct{ Authority, Mechanism, User, Secret string }

func (s *security) tlsConfig() *tls.Config {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.Authority))
	return &tls.Config{RootCAs: roots}
}

func (s *security) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: s.Secret}, nil
}

// Sarama brings no SCRAM of its own; its examples use this library.
type saramaScram struct {
	*xdg.ClientConversation
	hash xdg.HashGeneratorFcn
}

func (s *saramaScram) Begin(user, password, actsAs string) error {
	client, err := s.hash.NewClient(user, password, actsAs)
	if err == nil {
		s.ClientConversation = client.NewConversation()
	}
	return err
}

func saramaConfig(c command) *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	if s := c.Security; s != nil {
		hash := map[string]xdg.HashGeneratorFcn{"SCRAM-SHA-256": xdg.SHA256, "SCRAM-SHA-512": xdg.SHA512}[s.Mechanism]
		config.Net.TLS.Enable, config.Net.TLS.Config = true, s.tlsConfig()
		config.Net.SASL.Enable, config.Net.SASL.Mechanism = true, sarama.SASLMechanism(s.Mechanism)
		config.Net.SASL.User, config.Net.SASL.Password, config.Net.SASL.TokenProvider = s.User, s.Secret, s
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &saramaScram{hash: hash} }
		config.Metadata.Retry.Max = 0
	}
	return config
}

func franzGoOptions(c command) []kgo.Opt {
	options := []kgo.Opt{kgo.SeedBrokers(c.Bootstrap)}
	s := c.Security
	if s == nil {
		return options
	}
	mechanisms := map[string]sasl.Mechanism{
		"SCRAM-SHA-256": scram.Auth{User: s.User, Pass: s.Secret}.AsSha256Mechanism(),
		"SCRAM-SHA-512": scram.Auth{User: s.User, Pass: s.Secret}.AsSha512Mechanism(),
		"PLAIN":         plain.Auth{User: s.User, Pass: s.Secret}.AsMechanism(),
		"OAUTHBEARER":   oauth.Auth{Token: s.Secret}.AsMechanism()}
	return append(options, kgo.DialTLSConfig(s.tlsConfig()), kgo.SASL(mechanisms[s.Mechanism]), kgo.RequestRetries(0))
}

func firstWithSarama(c command) ([]byte, error) {
	consumer, err := sarama.NewConsumer([]string{c.Bootstrap}, saramaConfig(c))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(c.Topic, 0, sarama.OffsetOldest)
	if err != nil {
		return nil, err
	}
	defer partition.Close()
	select {
	case message := <-partition.Messages():
		return message.Value, nil
	case <-time.After(readMax):
		return nil, errors.New("no record in time")
	}
}

func firstWithFranzGo(c command) ([]byte, error) {
	client, err := kgo.NewClient(append(franzGoOptions(c), kgo.ConsumeTopics(c.Topic))...)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	within, cancel := context.WithTimeout(context.Background(), readMax)
	defer cancel()
	// A poll would try again for ever after a refused sign-in.
	if err := client.Ping(within); err != nil {
		return nil, err
	}
	fetches := client.PollRecords(within, 1)
	if err := fetches.Err(); err != nil {
		return nil, err
	}
	return fetches.Records()[0].Value, nil
}
