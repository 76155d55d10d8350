// Go's Kafka clients for the tests: one JSON command a line in, one JSON answer a line out (see harness/agents.py).
// The argument names the client. All records of "produce" go to partition 0, and no offsets are told.
package main

import (
	"context"
	"encoding/json"
	"os"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

type record struct {
	Key, Value []byte
	Timestamp  int64
}

type command struct {
	Op, Bootstrap, Topic, Codec string
	Records                     []record
	Security                    *security

	Step, Producer, ID, Group, Source, Value string
	Partition, Partitions                    int32
	TimeoutMs                                int64 `json:"timeout_ms"`
	Commit                                   bool
}

func withSarama(c command) error {
	config := saramaConfig(c)
	config.Producer.Return.Successes = true
	config.Producer.Flush.Messages = len(c.Records)
	config.Producer.Flush.Frequency = time.Minute
	if err := config.Producer.Compression.UnmarshalText([]byte(c.Codec)); err != nil {
		return err
	}
	producer, err := sarama.NewSyncProducer([]string{c.Bootstrap}, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	var messages []*sarama.ProducerMessage
	for _, r := range c.Records {
		messages = append(messages, &sarama.ProducerMessage{Topic: c.Topic, Key: sarama.ByteEncoder(r.Key),
			Value: sarama.ByteEncoder(r.Value), Timestamp: time.UnixMilli(r.Timestamp)})
	}
	return producer.SendMessages(messages)
}

var kafkaGoCodecs = map[string]kafkago.Compression{
	"gzip": kafkago.Gzip, "snappy": kafkago.Snappy, "lz4": kafkago.Lz4, "zstd": kafkago.Zstd}

func kafkaGoMessages(c command) (messages []kafkago.Message) {
	for _, r := range c.Records {
		messages = append(messages, kafkago.Message{Key: r.Key, Value: r.Value, Time: time.UnixMilli(r.Timestamp)})
	}
	return messages
}

func withKafkaGo(c command) error {
	writer := kafkago.Writer{Addr: kafkago.TCP(c.Bootstrap), Topic: c.Topic, BatchSize: len(c.Records),
		RequiredAcks: kafkago.RequireAll, Compression: kafkaGoCodecs[c.Codec]}
	defer writer.Close()
	return writer.WriteMessages(context.Background(), kafkaGoMessages(c)...)
}

// kafka-go's Conn has an encoder of its own.
func withKafkaGoConn(c command) error {
	conn, err := kafkago.DialLeader(context.Background(), "tcp", c.Bootstrap, c.Topic, 0)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.WriteCompressedMessages(kafkaGoCodecs[c.Codec].Codec(), kafkaGoMessages(c)...)
	return err
}

func withFranzGo(c command) error {
	codecs := map[string]kgo.CompressionCodec{"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression()}
	client, err := kgo.NewClient(append(franzGoOptions(c), kgo.ProducerBatchCompression(codecs[c.Codec]),
		kgo.ProducerLinger(time.Second))...)
	if err != nil {
		return err
	}
	defer client.Close()
	var records []*kgo.Record
	for _, r := range c.Records {
		records = append(records, &kgo.Record{Topic: c.Topic, Key: r.Key, Value: r.Value,
			Timestamp: time.UnixMilli(r.Timestamp)})
	}
	return client.ProduceSync(context.Background(), records...).FirstErr()
}

func main() {
	produce := map[string]func(command) error{"sarama": withSarama, "kafka-go": withKafkaGo,
		"kafka-go-conn": withKafkaGoConn, "franz-go": withFranzGo}[os.Args[1]]
	first := map[string]func(command) ([]byte, error){"sarama": firstWithSarama, "franz-go": firstWithFranzGo}[os.Args[1]]
	step := map[string]func(command) error{"sarama": stepWithSarama, "franz-go": stepWithFranzGo}[os.Args[1]]
	committed := map[string]func(command) ([]string, error){"sarama": committedWithSarama,
		"franz-go": committedWithFranzGo}[os.Args[1]]
	commands, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var c command
		if commands.Decode(&c) != nil {
			return
		}
		answer := map[string]any{"results": []any{}}
		var err error
		switch c.Op {
		case "first_value":
			answer["value"], err = first(c)
		case "transaction":
			err = step(c)
		case "read_committed":
			answer["values"], err = committed(c)
		default:
			err = produce(c)
		}
		if err != nil {
			answer = map[string]any{"error": "error", "message": err.Error()}
		}
		if answers.Encode(answer) != nil {
			return
		}
	}
}
