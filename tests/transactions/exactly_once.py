"""What the tests of this folder share: brokers to kill, topics to fill, and readers that judge them."""
import collections
import subprocess
import time

from harness import installs, transactions
from harness.broker import binary
from harness.case import BrokerCase
from harness.kcat import Kcat
from harness.secure import set_options
from harness.wait import Lines

PARTITIONS = 3
SETTINGS = {"group.initial.rebalance.delay.ms": 0, "group.min.session.timeout.ms": 1000}

Row = collections.namedtuple("Row", "partition offset key value")
ROW_FORMAT = "%p %o %k %s\n"


def row_of(line):
    partition, offset, key, value = line.split(" ", 3)
    return Row(int(partition), int(offset), key, value)


class ExactlyOnce(BrokerCase):
    def start_brokers(self, count, *topics):
        """Brokers of one store, and these topics."""
        self.brokers = [self.fleet.broker(options=set_options(SETTINGS)) for _ in range(count)]
        self.bootstrap = ",".join(broker.address for broker in self.brokers)
        for topic in topics:
            made = subprocess.run([binary(), "topic", "create", topic, "--partitions", str(PARTITIONS), "-b", self.bootstrap],
                                  capture_output=True, text=True)
            self.assertEqual(made.returncode, 0, made.stderr)

    def kill_broker(self, *with_it):
        """Kills one of the brokers and, in random order, the applications named; then starts the broker again."""
        broker = self.random.choice(self.brokers)
        for victim in self.random.sample([broker, *with_it], 1 + len(with_it)):
            victim.kill()
        time.sleep(self.random.uniform(0, 0.5))
        broker.start()

    def kill_within_a_transaction(self, application, topic, with_broker):
        application.pause_when(lambda: self.has_open_transaction(topic), "an open transaction")
        if with_broker:
            self.kill_broker(application)
        else:
            application.kill()
        self.assertTrue(self.has_open_transaction(topic), "the kill has left no transaction open")

    def write(self, topic, partition, values):
        Kcat().run("-P", "-b", self.bootstrap, "-t", topic, "-p", str(partition), "-X", "enable.idempotence=true",
                   data="\n".join(values).encode())

    def _reader(self, topic, isolation):
        return ["-C", "-b", self.bootstrap, "-t", topic, "-o", "beginning", "-q", "-f", ROW_FORMAT,
                "-X", f"isolation.level={isolation}", "-X", "fetch.wait.max.ms=100", "-X", "reconnect.backoff.max.ms=500"]

    def read(self, topic, isolation="read_committed"):
        """All rows, by partition and offset."""
        return sorted(map(row_of, Kcat().run(*self._reader(topic, isolation), "-e").decode().splitlines()))

    def follow(self, topic):
        """Starts a reader of committed records that outlives the kills. Gives the list to which it adds its rows."""
        rows = []
        with open(self.fleet.work / "follower.log", "ab") as log:
            reader = subprocess.Popen([installs.kcat(), *self._reader(topic, "read_committed"), "-E", "-u"],
                                      stdout=subprocess.PIPE, stderr=log, text=True)
        lines = Lines(reader.stdout, lambda line: rows.append(row_of(line)))
        self.addCleanup(reader.stdout.close)
        self.addCleanup(lines.join, None)
        self.addCleanup(reader.wait)
        self.addCleanup(reader.kill)
        return rows

    def read_as_followed(self, topic, followed):
        """All committed rows, which must be just those that the follower was given along the way."""
        rows = self.read(topic)
        self.assert_same(sorted(followed), rows, "what the follower read against what is there")
        return rows

    def assert_same(self, found, wanted, what):
        """As assertEqual for lists, whose report would take minutes for long ones."""
        for index, (one, other) in enumerate(zip(found, wanted, strict=False)):
            self.assertEqual(one, other, f"{what}, at index {index}")
        self.assertEqual(len(found), len(wanted), f"{what}: their lengths")

    def has_open_transaction(self, topic):
        return transactions.has_open_transaction(self.brokers[0].address, topic, PARTITIONS)

    def report(self, text):
        print(f"{text} ... ", end="", flush=True)
