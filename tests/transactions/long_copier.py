"""Kafka's TransactionalMessageCopier, which aborts at random, copies each record once although it and brokers are killed."""
import json
import unittest

from exactly_once import PARTITIONS, ExactlyOnce
from harness import installs
from harness.application import SECONDS_MAX, Application
from harness.wait import until

RECORDS = 6000
RECORDS_PER_TRANSACTION = 20
KILLS_MAX = 15


class Copier(ExactlyOnce):
    needs = (installs.java, installs.kcat)

    def test_with_an_assigned_partition(self):
        self.check_copy(brokers=1, partitions=1, mode=[])

    def test_in_a_group_on_two_brokers(self):
        self.check_copy(brokers=2, partitions=PARTITIONS, mode=["--group-mode", "--use-group-metadata"])

    def check_copy(self, brokers, partitions, mode):
        self.start_brokers(brokers, "in", "out")
        for partition in range(partitions):
            self.write("in", partition, map(str, range(partition, RECORDS, partitions)))
        self.arguments = ["--broker-list", self.bootstrap, "--input-topic", "in", "--input-partition", 0,
                          "--output-topic", "out", "--consumer-group", "copiers", "--transactional-id", "copier",
                          "--transaction-size", RECORDS_PER_TRANSACTION, "--enable-random-aborts", *mode]
        self.copier = Application(self, "copier", installs.java(), "org.apache.kafka.tools.TransactionalMessageCopier")
        self.copier.start(*self.arguments)
        followed = self.follow("out")
        kills = self.kill_at_random()
        self.assertEqual(self.copier.wait(), 0)
        self.assertFalse(self.has_open_transaction("out"))
        copied = self.read("out")
        self.assert_same([(row.partition, row.value) for row in copied],
                         [(row.partition, row.value) for row in self.read("in")], "the copy against its source")
        until(lambda: len(followed) >= RECORDS, SECONDS_MAX, "the follower's last record")
        self.read_as_followed("out", followed)
        # What is neither a committed record nor the marker of a commit belongs to an aborted transaction.
        offsets = sum({row.partition: row.offset + 1 for row in copied}.values())
        self.assertGreater(offsets, RECORDS * 1.2, "hardly anything was aborted")
        self.report(f"{RECORDS} records in {offsets} offsets, {kills} kills")

    def progress(self):
        """The copier prints a line before each transaction, and others."""
        return [fields for fields in map(json.loads, self.copier.lines.all()) if fields.get("stage") == "ProcessLoop"]

    def kill_at_random(self):
        """Kills a broker under the copier, then the copier, then both, until the last two have left a transaction open."""
        due = ["broker", *self.random.sample(["copier", "both"], 2)]
        for kills in range(1, KILLS_MAX + 1):
            moment = len(self.progress()) + self.random.randrange(3, 15)
            self.copier.until(lambda m=moment: len(self.progress()) >= m, f"transaction {moment}")
            self.copier.until(lambda: self.has_open_transaction("out"), "an open transaction")
            if due[0] == "broker":
                self.kill_broker()
                due.pop(0)
                continue
            if due[0] == "both":
                self.kill_broker(self.copier)
            self.copier.kill()
            if self.has_open_transaction("out"):
                due.pop(0)
            self.copier.start(*self.arguments)
            if not due:
                return kills
        self.fail(f"{KILLS_MAX} kills, and none of {due[0]} fell into a transaction")


if __name__ == "__main__":
    unittest.main()
