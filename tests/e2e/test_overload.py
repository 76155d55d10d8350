"""While the store takes no segments, producers fill their memory and wait; everybody else goes on, and the metrics tell."""
import subprocess
import threading
import urllib.error
import urllib.request
from unittest import mock

from harness import installs, raw, steady
from harness.broker import binary
from harness.case import BrokerCase
from harness.metrics import metric
from harness.stores import ProxiedStore
from harness.wait import until

SECONDS_MAX = 60
QUICK = ["--set", "group.consumer.min.heartbeat.interval.ms=100", "--set", "group.consumer.heartbeat.interval.ms=100"]


class Overload(BrokerCase):
    needs = (installs.python,)

    def setUp(self):
        self.store = ProxiedStore()
        self.addCleanup(self.store.close)
        super().setUp()
        self.broker = self.fleet.broker(self.store, ["--memory", "64MiB", *QUICK])
        for topic in ("python", "flood"):
            self.assertEqual(self.weir("topic", "create", topic, "--partitions", "1").wait(SECONDS_MAX), 0)
        self.uploads = threading.Event()
        self.addCleanup(self.uploads.set)

    def weir(self, *words):
        child = subprocess.Popen([binary(), *words, "--bootstrap", self.broker.address],
                                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(child.wait)
        self.addCleanup(child.kill)
        return child

    def until_metric(self, name, holds, **labels):
        until(lambda: holds(metric(self.broker, name, **labels)), SECONDS_MAX, name)

    def flood(self):
        """Holds all uploads back, and returns producers that have run out of memory."""
        receive = self.store.server.receive

        def held(key, *rest):
            if "/data/" in key:
                self.uploads.wait()
            return receive(key, *rest)
        self.enterContext(mock.patch.object(self.store.server, "receive", held))
        load = ["--raw", "--bytes", "12MiB", "--batch-bytes", "900KiB", "--payload", "random"]
        producers = [self.weir("perf", "produce", "flood", *load) for _ in range(4)]
        self.until_metric("weir_connections_waiting_for_memory", lambda waiting: waiting > 0)
        return producers

    def test_consumers_and_heartbeats_pass_waiting_producers(self):
        application = steady.python(self.fleet.work, self.broker.address)
        self.addCleanup(application.kill)
        application.await_progress(5)
        producers = self.flood()
        self.assertGreater(metric(self.broker, "weir_memory_pressure_percent"), 90)
        self.until_metric("weir_backlog_bytes", lambda backlog: backlog > 10 << 20)
        self.assertGreater(metric(self.broker, "weir_requests_busy"), 10)
        self.assertTrue(raw.fetch_batches(self.broker.address, "python", 0))
        beats = metric(self.broker, "weir_requests_total", api="ConsumerGroupHeartbeat")
        self.until_metric("weir_requests_total", lambda now: now >= beats + 5, api="ConsumerGroupHeartbeat")
        self.assertGreater(metric(self.broker, "weir_connections_waiting_for_memory"), 0)
        self.uploads.set()
        self.assertEqual([producer.wait(SECONDS_MAX) for producer in producers], [0] * 4)
        self.assertEqual((application.finish(), application.events("error"), application.events("revoked")), (0, [], []))
        self.until_metric("weir_backlog_bytes", lambda backlog: backlog == 0)

    def test_parked_fetches_are_not_busy(self):
        for _ in range(5):
            raw.post_fetch(self.enterContext(raw.Connection(self.broker.address)), "flood", 0, wait_ms=300_000)
        self.until_metric("weir_parked_fetches", lambda parked: parked == 5)
        self.until_metric("weir_requests_in_flight", lambda requests: requests == 5)
        self.assertEqual(metric(self.broker, "weir_requests_busy"), 0)

    def test_a_broker_that_drains_is_not_ready(self):
        self.flood()
        stopping = threading.Thread(target=self.broker.stop)
        stopping.start()
        self.until_metric("weir_ready", lambda ready: ready == 0)
        with self.assertRaises(urllib.error.HTTPError) as refusal:
            urllib.request.urlopen(f"{self.broker.admin}/readyz", timeout=SECONDS_MAX)
        with refusal.exception as answer:
            self.assertEqual((answer.code, answer.read()), (503, b"draining\n"))
        self.uploads.set()
        stopping.join()
