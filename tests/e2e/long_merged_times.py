"""Batches whose header has no greatest timestamp, as Sarama wrote them, are found by time also after a merge."""
import by_hand
from commands import Commands
from harness.case import BrokerCase
from harness.raw_produce import batch
from harness.wait import until

# Spans are merged when they are a minute old.
SECONDS_MAX = 300
BATCHES = 20


class MergedTimes(Commands, BrokerCase):
    def test_offsets_for_times_are_the_same_after_a_merge(self):
        self.broker = self.fleet.broker()
        topic = self.create("--partitions", "1")
        times = [by_hand.now_ms() - (BATCHES - offset) * 1000 for offset in range(BATCHES)]
        for time_ms in times:
            by_hand.produce(self.broker, topic, batch([(b"k", b"v")], time_ms, max_ms=-1))

        def offsets():
            return [by_hand.offset_at(self.broker, topic, time_ms) for time_ms in times]

        self.assertEqual(offsets(), list(range(BATCHES)), "before the merge")
        until(lambda: by_hand.metric(self.broker, "weir_merge_spans_total") >= BATCHES, SECONDS_MAX, "a merge")
        self.assertEqual(offsets(), list(range(BATCHES)), "after the merge")
