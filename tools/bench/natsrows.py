"""The rows of `weir gateway`, beside plain JetStream publishes to the same server.

A plain publish has one hop, from the Go client to the server. A record of a Kafka client has two: to the gateway, and
from there to the server. Both go to one stream with one replica in files, and both wait for its acknowledgement.
"""
import contextlib
import json
import pathlib
import shutil
import subprocess

import servers
from clusterrows import Site, Values
from context import Context
from harness import installs, nats
from harness.broker import Broker
from harness.old_gateway import OldGateway, batch_of, stamped, stream_of
from harness.stores import Streams

GO_CLIENT = "github.com/nats-io/nats.go@v1.56.0"
RECORD_BYTES = 1024
RECORDS = 500_000
IN_FLIGHT = 4000  # The default of the Go client.
SINGLE_RECORDS = 20_000
MESSAGES_PER_TRIP = 256
SMALL_MESSAGES = 100 * MESSAGES_PER_TRIP


class Gateway(contextlib.ExitStack):
    """A NATS server and a gateway, which run within a `with` block. A Context takes it for a server."""

    name = "weir"

    def __init__(self, site: Site) -> None:
        super().__init__()
        self._directory = site.directory
        self.context = Context(self, site.program, 0)
        self.server = nats.Server()
        self.callback(self.server.stop)
        self.old = OldGateway(self.enter_context(self.server.start().client()))

    def start(self) -> None:
        self._directory.mkdir(parents=True, exist_ok=True)
        self.callback(shutil.rmtree, self._directory)
        self._broker = Broker(self._directory, Streams(self.server.url))
        self._broker.program = servers.Weir.binary
        self.callback(self._broker.kill)
        self._broker.start()

    def client_options(self) -> list[str]:
        return ["--bootstrap", self._broker.address]

    def create(self, *topics: str) -> None:
        for topic in topics:
            self.old.create(topic, max_bytes=-1)

    def publish(self, topic: str, records: int, in_flight: int) -> Values:
        source = pathlib.Path(__file__).with_name("jetstream_publish.go")
        program = installs.go_build("jetstream-publish", {source.name: source.read_text()}, (GO_CLIENT,))
        words = [program, self.server.url, self.old.subject(topic), *map(str, (RECORD_BYTES, records, in_flight))]
        return dict(json.loads(subprocess.run(words, stdout=subprocess.PIPE, check=True).stdout))


def throughput(site: Site) -> Values:
    with Gateway(site) as gateway:
        gateway.create("plain", "kafka")
        gateway.start()
        plain = gateway.publish("plain", RECORDS, IN_FLIGHT)["mb_per_s"]
        # What is still to be written of one side is not written at the cost of the other.
        gateway.old.client.api("STREAM.PURGE.kafka-plain-0")
        found = gateway.context.perf("produce", "kafka", bytes=RECORDS * RECORD_BYTES, connections=1, idempotent=True)
        own = found["records"] * RECORD_BYTES / 1e6 / found["seconds"]
        return {"mb_per_s": own, "plain_mb_per_s": plain, "mb_per_s_by_plain": own / plain}


def one_in_flight(site: Site) -> Values:
    with Gateway(site) as gateway:
        gateway.create("plain", "kafka")
        gateway.start()
        plain = gateway.publish("plain", SINGLE_RECORDS, 1)
        own = gateway.context.perf("produce", "kafka", raw=True, connections=1, window=1, batch_bytes=1,
                                   bytes=SINGLE_RECORDS * RECORD_BYTES)["latency_ms"]
        return {"p50_us": own["p50"] * 1000, "p99_us": own["p99"] * 1000, "plain_p50_us": plain["p50_us"],
                "plain_p99_us": plain["p99_us"], "p50_by_plain": own["p50"] * 1000 / plain["p50_us"]}


def small_messages(site: Site) -> Values:
    """Counts each request about the stream that the server sees as a round trip, even if several travel together."""
    with Gateway(site) as gateway:
        gateway.create("small")
        batch, subject, client = batch_of([bytes(200)]), gateway.old.subject("small"), gateway.old.client
        for offset in range(SMALL_MESSAGES):
            client.publish(subject, stamped(batch, offset))
        gateway.start()
        # The gateway opens the partition, which it does only once.
        subprocess.run([site.program, "consume", "small", "--from", "end", *gateway.client_options()], check=True)
        client.subscribe("$JS.API.>")
        found = gateway.context.perf("consume", "small")
        if found["records"] != SMALL_MESSAGES:
            raise RuntimeError(f"{found['records']} of {SMALL_MESSAGES} records were read")
        requests = sum(message.subject.endswith(f".{stream_of('small')}") for message in client.heard())
        return {"records_per_s": found["per_second"], "trips_per_256": requests / SMALL_MESSAGES * MESSAGES_PER_TRIP}
