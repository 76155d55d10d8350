"""A rolling upgrade under load from the last release, whose program WEIR_RELEASED_BINARY names (the suite builds it)."""
import os

from cluster_case import SERVE_SECONDS_MAX, ClusterCase, seconds
from harness.broker import binary
from harness.scrape import Metrics
from harness.wait import until

STEP_SECONDS = seconds("WEIR_STEP_SECONDS", 20)


class RollingUpgrade(ClusterCase):
    def raise_level(self, broker):
        return self.weir("feature", "raise", "2", "--bootstrap", broker.address)

    def offered_bytes(self):
        return sum(Metrics(broker.admin).total("weir_peer_sent_bytes_total", 'kind="offer"') for broker in self.brokers)

    def test_old_mixed_old_new_and_the_next_level(self):
        old, new = os.environ["WEIR_RELEASED_BINARY"], binary()
        brokers = [self.new_broker() for _ in range(3)]
        for broker in brokers:
            broker.program = old
        self.start(brokers)
        self.keep_serving(STEP_SECONDS, "the start of the old program")

        self.restart_in_turn(brokers[:2], new)
        self.keep_serving(STEP_SECONDS, "the upgrade of two brokers")
        status, said = self.raise_level(brokers[0])
        self.assertEqual(status, 1, f"the level was raised beside an old broker: {said}")

        self.restart_in_turn(brokers[:2], old)
        self.keep_serving(STEP_SECONDS, "the way back")

        self.restart_in_turn(brokers, new)
        self.keep_serving(STEP_SECONDS, "the upgrade of all brokers")
        self.assertEqual(self.offered_bytes(), 0, "offers need level 2")

        status, said = self.raise_level(brokers[0])
        self.assertEqual(status, 0, said)
        self.keep_serving(STEP_SECONDS, "the raise of the level")
        until(self.offered_bytes, SERVE_SECONDS_MAX, "offers without a restart")
        self.kill_and_restart(self.sequencer(brokers))
        self.finish("5 steps")
