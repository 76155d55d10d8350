"""A topic stops being compacted while a compaction uploads its result, and keeps all its records."""
import threading
import time
import urllib.request

from bent_store import SECONDS_MAX, BentStoreCase
from harness.memory_s3 import MemoryS3
from harness.raw import Connection, fetch_batches
from harness.raw_produce import batch, produce
from harness.wait import until

RECORDS = 20


class HoldsSegments(MemoryS3):
    """Takes no segment until `go_on` is set."""

    def __init__(self):
        self.uploading, self.go_on = threading.Event(), threading.Event()
        super().__init__()

    def receive(self, key, stream, size):
        if key.startswith("data/"):
            self.uploading.set()
            self.go_on.wait(SECONDS_MAX)
        return stream.read(size)


class PolicyChange(BentStoreCase):
    def test_a_compaction_under_way_is_given_up(self):
        server = HoldsSegments()
        self.addCleanup(server.go_on.set)
        broker = self.broker_on(server, options=["--set", "log.cleaner.backoff.ms=1000",
                                                 "--set", "log.retention.check.interval.ms=1000"])
        # The batch travels inside the log, so the first segment is the compaction's.
        with Connection(broker.address) as connection:
            self.assertEqual(produce(connection, "t", batch([(b"k", b"v")] * RECORDS, int(time.time() * 1000))), (0, 0))
        self.weir(broker, "topic", "alter", "t", "--config", "cleanup.policy=compact", "--config", "max.compaction.lag.ms=1")
        self.assertTrue(server.uploading.wait(SECONDS_MAX), "no compaction began")
        self.weir(broker, "topic", "alter", "t", "--config", "cleanup.policy=delete")
        server.go_on.set()

        def records():
            return sum(count for _, count, _ in fetch_batches(broker.address, "t", 0))

        def given_up():
            with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=SECONDS_MAX) as page:
                return b"\nweir_compaction_refused_runs_total 0\n" not in page.read()

        until(lambda: given_up() or records() != RECORDS, SECONDS_MAX, "the end of the compaction")
        self.assertEqual(records(), RECORDS)
