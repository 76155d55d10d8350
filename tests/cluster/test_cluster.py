"""One kill and one rolling restart; the long_*.py files have many, and the other faults."""
from cluster_case import ClusterCase


class KillAndRestart(ClusterCase):
    def test_nothing_fails_when_the_sequencer_is_killed_and_all_are_restarted_in_turn(self):
        self.start([self.new_broker() for _ in range(3)])
        self.kill_and_restart(self.sequencer(self.brokers))
        self.restart_in_turn(self.brokers)
        self.sequencer(self.brokers)
        self.finish("1 kill, 3 restarts")
