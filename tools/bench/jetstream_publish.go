// Plain JetStream publishes by the official Go client, as the yardstick for `weir gateway`.
//
//	jetstream_publish URL SUBJECT RECORD_BYTES RECORDS IN_FLIGHT
//
// Prints one JSON object. Latency is measured only with one publish in flight.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	subject := os.Args[2]
	body := make([]byte, must(strconv.Atoi(os.Args[3])))
	records, inFlight := must(strconv.Atoi(os.Args[4])), must(strconv.Atoi(os.Args[5]))
	stream := must(jetstream.New(must(nats.Connect(os.Args[1])), jetstream.WithPublishAsyncMaxPending(inFlight),
		jetstream.WithPublishAsyncErrHandler(func(_ jetstream.JetStream, _ *nats.Msg, err error) { log.Fatal(err) })))
	result := map[string]float64{}
	begun := time.Now()
	if inFlight == 1 {
		times := make([]time.Duration, records)
		for i := range times {
			sent := time.Now()
			must(stream.Publish(context.Background(), subject, body))
			times[i] = time.Since(sent)
		}
		slices.Sort(times)
		result["p50_us"] = times[records/2].Seconds() * 1e6
		result["p99_us"] = times[records*99/100].Seconds() * 1e6
	} else {
		for range records {
			must(stream.PublishAsync(subject, body, jetstream.WithStallWait(time.Minute)))
		}
		<-stream.PublishAsyncComplete()
	}
	result["mb_per_s"] = float64(records*len(body)) / 1e6 / time.Since(begun).Seconds()
	os.Stdout.Write(must(json.Marshal(result)))
}
