"""A broker that starts with a wrong wall clock ends neither records nor committed offsets before their time."""
import pathlib
import subprocess

import by_hand
from commands import Commands
from harness.case import BrokerCase
from harness.raw_produce import batch
from harness.stores import DirectoryStore
from harness.wait import until

SECONDS_MAX = 60
MINUTE, DAY = 60, 86_400
EAGER = ("--set", "offsets.retention.check.interval.ms=500", "--set", "log.retention.check.interval.ms=500",
         "--set", "group.initial.rebalance.delay.ms=0")


class WrongClocks(Commands, BrokerCase):
    def setUp(self):
        super().setUp()
        # An S3 server would refuse what such a clock signs.
        self.broker = self.fleet.broker(DirectoryStore(self.fleet.work / "store"), EAGER, start=False)

    def restart(self, seconds_ahead=0):
        self.broker.stop()
        self.broker.store.environment = {}
        if seconds_ahead:
            library = self.fleet.work / "wrong_clock.so"
            subprocess.run(["clang-19", "-shared", "-fPIC", f"-DSECONDS_AHEAD={seconds_ahead}", "-o", library,
                            pathlib.Path(__file__).with_name("wrong_clock.c")], check=True)
            self.broker.store.environment = {"LD_PRELOAD": str(library)}
        self.broker.start()

    def write(self, topic, seconds_old=0):
        by_hand.produce(self.broker, topic, batch([(b"k", b"v")], by_hand.now_ms() - seconds_old * 1000))

    def start_of(self, topic):
        return by_hand.offset_at(self.broker, topic, by_hand.EARLIEST)

    def await_retention(self, seconds_old):
        """Until retention has made a round at a time by which a record of that age had expired."""
        topic = self.create("--partitions", "1", "--config", "retention.ms=1", suffix=f"-{seconds_old}")
        self.write(topic, seconds_old)
        until(lambda: self.start_of(topic) == 1, SECONDS_MAX, "a round of retention")

    def test_committed_offsets_outlast_a_start_eight_days_ahead(self):
        self.restart()
        topic = self.create("--partitions", "1")
        by_hand.commit(self.broker, "billing", topic, 3)
        self.await_retention(seconds_old=0)
        self.restart(8 * DAY)
        until(lambda: "clock_differs_from_cluster" in self.broker.log(), SECONDS_MAX, "the wrong time")
        # The round that ends old offsets also removes the groups that have nothing left.
        by_hand.join_and_leave(self.broker, "passing")
        until(lambda: not by_hand.is_listed(self.broker, "passing"), SECONDS_MAX, "a round of expiry")
        self.assertEqual(by_hand.committed(self.broker, "billing", topic), 3)

    def test_young_records_outlast_the_correction_of_a_clock_that_was_behind(self):
        self.restart(-50 * MINUTE)
        topic = self.create("--partitions", "1", "--config", f"retention.ms={30 * MINUTE * 1000}")
        self.write(topic)
        self.await_retention(seconds_old=50 * MINUTE)
        stamped = self.create("--config", "message.timestamp.type=LogAppendTime", "--partitions", "1", suffix="-stamped")
        self.write(stamped)
        self.assertEqual(by_hand.offset_at(self.broker, stamped, by_hand.now_ms() - 40 * MINUTE * 1000), -1,
                         "the broker's clock is not behind")
        self.restart()
        self.await_retention(seconds_old=0)
        self.assertEqual(self.start_of(topic), 0)
