// Transactional producers of Sarama and franz-go, which live from one command to the next, and their readers (see
// harness/transactions.py).
package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
)

const fetchWait = 100 * time.Millisecond

var (
	saramaProducers  = map[string]sarama.SyncProducer{}
	franzGoProducers = map[string]*kgo.Client{}
)

func stepWithSarama(c command) (err error) {
	producer := saramaProducers[c.Producer]
	switch c.Step {
	case "open":
		config := saramaConfig(c)
		config.Version = sarama.V3_6_0_0
		config.Net.MaxOpenRequests = 1
		config.Producer.Idempotent, config.Producer.Return.Successes = true, true
		config.Producer.RequiredAcks, config.Producer.Partitioner = sarama.WaitForAll, sarama.NewManualPartitioner
		config.Producer.Transaction.ID, config.Producer.Transaction.Timeout = c.ID, c.timeout()
		saramaProducers[c.Producer], err = sarama.NewSyncProducer([]string{c.Bootstrap}, config)
		return err
	case "send":
		err = producer.BeginTxn()
		for partition := int32(0); err == nil && partition < c.Partitions; partition++ {
			_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: c.Topic, Partition: partition,
				Value: sarama.StringEncoder(c.Value)})
		}
		return err
	case "end":
		if c.Commit {
			return producer.CommitTxn()
		}
		return producer.AbortTxn()
	case "close":
		return producer.Close()
	}
	return errors.New("no step " + c.Step)
}

func committedWithSarama(c command) (values []string, err error) {
	config := saramaConfig(c)
	config.Consumer.IsolationLevel, config.Consumer.MaxWaitTime = sarama.ReadCommitted, fetchWait
	consumer, err := sarama.NewConsumer([]string{c.Bootstrap}, config)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(c.Topic, c.Partition, sarama.OffsetOldest)
	if err != nil {
		return nil, err
	}
	defer partition.Close()
	for !slices.Contains(values, c.Value) {
		values = append(values, string((<-partition.Messages()).Value))
	}
	return values, nil
}

func (c command) timeout() time.Duration { return time.Duration(c.TimeoutMs) * time.Millisecond }

func franzGoTransactional(c command, more ...kgo.Opt) []kgo.Opt {
	return append(more, kgo.SeedBrokers(c.Bootstrap), kgo.TransactionalID(c.ID), kgo.TransactionTimeout(c.timeout()),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
}

func stepWithFranzGo(c command) (err error) {
	client, within := franzGoProducers[c.Producer], context.Background()
	switch c.Step {
	case "open":
		if client, err = kgo.NewClient(franzGoTransactional(c)...); err == nil {
			franzGoProducers[c.Producer] = client
			_, _, err = client.ProducerID(within)
		}
		return err
	case "send":
		err = client.BeginTransaction()
		for partition := int32(0); err == nil && partition < c.Partitions; partition++ {
			err = client.ProduceSync(within, &kgo.Record{Topic: c.Topic, Partition: partition, Value: []byte(c.Value)}).FirstErr()
		}
		return err
	case "copy":
		return copyWithFranzGo(c)
	case "end":
		return client.EndTransaction(within, kgo.TransactionEndTry(c.Commit))
	case "close":
		client.Close()
		return nil
	}
	return errors.New("no step " + c.Step)
}

// franz-go sends offsets only from a client that is the group's member too, so this one takes the id over.
func copyWithFranzGo(c command) error {
	session, err := kgo.NewGroupTransactSession(franzGoTransactional(c, kgo.ConsumerGroup(c.Group), kgo.ConsumeTopics(c.Source),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(fetchWait))...)
	if err != nil {
		return err
	}
	defer session.Close()
	within := context.Background()
	fetches := session.PollRecords(within, 1)
	if err := errors.Join(fetches.Err(), session.Begin()); err != nil {
		return err
	}
	if err := session.ProduceSync(within, &kgo.Record{Topic: c.Topic, Value: fetches.Records()[0].Value}).FirstErr(); err != nil {
		return err
	}
	committed, err := session.End(within, kgo.TransactionEndTry(c.Commit))
	if err == nil && committed != c.Commit {
		return errors.New("the session aborted")
	}
	return err
}

func committedWithFranzGo(c command) (values []string, err error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{c.Topic: {c.Partition: kgo.NewOffset().AtStart()}}))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	for !slices.Contains(values, c.Value) {
		fetches := client.PollRecords(context.Background(), 1)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		fetches.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
	}
	return values, nil
}
