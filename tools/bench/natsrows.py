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
from delayproxy import DelayProxy
from harness import installs, nats
from harness.broker import Broker
from harness.old_gateway import OldGateway, batch_of, stamped
from harness.stores import Streams

GO_CLIENT = "github.com/nats-io/nats.go@v1.56.0"
RECORD_BYTES = 1024
RECORDS = 500_000
IN_FLIGHT = 4000  # The default of the Go client.
SINGLE_RECORDS = 20_000
MESSAGES_PER_TRIP = 256
SMALL_MESSAGES = 100 * MESSAGES_PER_TRIP
DELAY_SECONDS = 0.05


class Gateway(contextlib.ExitStack):
    """A NATS server and a gateway, which run within a `with` block. A Context takes it for a server."""

    name = "weir"

    def __init__(self, site: Site) -> None:
        super().__init__()
        self._directory = site.directory
        self.context = Context(self, site.program, 0)

    def start_nats(self) -> None:
        self.server = nats.Server()
        self.callback(self.server.stop)
        self.old = OldGateway(self.enter_context(self.server.start().client()))

    def start(self, url: str) -> None:
        self._directory.mkdir(parents=True, exist_ok=True)
        self.callback(shutil.rmtree, self._directory)
        self._broker = Broker(self._directory, Streams(url))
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
        gateway.start_nats()
        gateway.create("plain", "kafka")
        gateway.start(gateway.server.url)
        plain = gateway.publish("plain", RECORDS, IN_FLIGHT)["mb_per_s"]
        # What is still to be written of one side is not written at the cost of the other.
        gateway.old.client.api("STREAM.PURGE.kafka-plain-0")
        found = gateway.context.perf("produce", "kafka", bytes=RECORDS * RECORD_BYTES, connections=1, idempotent=True)
        own = found["records"] * RECORD_BYTES / 1e6 / found["seconds"]
        return {"mb_per_s": own, "plain_mb_per_s": plain, "mb_per_s_by_plain": own / plain}


def one_in_flight(site: Site) -> Values:
    with Gateway(site) as gateway:
        gateway.start_nats()
        gateway.create("plain", "kafka")
        gateway.start(gateway.server.url)
        plain = gateway.publish("plain", SINGLE_RECORDS, 1)
        own = gateway.context.perf("produce", "kafka", raw=True, connections=1, window=1, batch_bytes=1,
                                   bytes=SINGLE_RECORDS * RECORD_BYTES)["latency_ms"]
        return {"p50_us": own["p50"] * 1000, "p99_us": own["p99"] * 1000, "plain_p50_us": plain["p50_us"],
                "plain_p99_us": plain["p99_us"], "p50_by_plain": own["p50"] * 1000 / plain["p50_us"]}


def small_messages(site: Site) -> Values:
    """Reads two equal topics, the second with a delay on each answer of the server. The extra time counts the round trips."""
    with Gateway(site) as gateway:
        gateway.start_nats()
        batch = batch_of([bytes(200)])
        for topic in ("near", "far"):
            gateway.create(topic)
            subject = gateway.old.subject(topic)
            for offset in range(SMALL_MESSAGES):
                gateway.old.client.publish(subject, stamped(batch, offset))
        proxy = gateway.enter_context(contextlib.closing(DelayProxy(gateway.server.port)))
        gateway.start(f"nats://127.0.0.1:{proxy.port}")
        seconds = []
        for topic, delay in (("near", 0), ("far", DELAY_SECONDS)):
            proxy.seconds = delay
            found = gateway.context.perf("consume", topic)
            if found["records"] != SMALL_MESSAGES:
                raise RuntimeError(f"{found['records']} of {SMALL_MESSAGES} records were read")
            seconds.append(found["seconds"])
        trips = (seconds[1] - seconds[0]) / DELAY_SECONDS
        return {"records_per_s": SMALL_MESSAGES / seconds[0], "trips_per_256": trips / SMALL_MESSAGES * MESSAGES_PER_TRIP}
