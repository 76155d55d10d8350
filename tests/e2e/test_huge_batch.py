"""A batch that is too large to decompress stays as it is, and the rest of its partition is compacted."""
import by_hand
from commands import Commands
from harness.case import BrokerCase
from harness.raw import fetch_batches
from harness.raw_produce import batch
from harness.wait import until

SECONDS_MAX = 120
# No broker decompresses more than 128 MiB.
VALUE_BYTES = 130 << 20


class HugeBatch(Commands, BrokerCase):
    def test_it_does_not_end_the_compaction_of_its_partition(self):
        self.broker = self.fleet.broker(options=["--memory", "1GiB", "--set", "log.cleaner.backoff.ms=1000",
                                                 "--set", "log.retention.check.interval.ms=1000"])
        # Nobody looks into the batches of a topic that is not compacted yet.
        topic = self.create("--partitions", "1")
        written = by_hand.now_ms() - 5000
        by_hand.produce(self.broker, topic, batch([(b"huge", bytes(VALUE_BYTES))], written, zipped=True))
        for _ in range(3):
            by_hand.produce(self.broker, topic, batch([(b"k", b"v")], written))
        self.weir("topic", "alter", topic, "--config", "cleanup.policy=compact", "--config", "max.compaction.lag.ms=1")

        def compacted():
            self.assertNotRegex(self.broker.log(), "compaction_failed.*")
            return fetch_batches(self.broker.address, topic, 0) == [(0, 1, "gzip"), (3, 1, "none")]

        until(compacted, SECONDS_MAX, "the compaction")
