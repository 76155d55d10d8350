"""Kafka's TransactionalMessageCopier, which aborts at random, copies each record once although it and brokers are killed."""
import json
import unittest

from exactly_once import PARTITIONS, ExactlyOnce
from harness import installs
from harness.application import SECONDS_MAX, Application
from harness.wait import until

RECORDS = 4500
RECORDS_PER_TRANSACTION = 20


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
        self.kill_at_random()
        self.assertEqual(self.copier.wait(), 0, self.copier.log()[-2000:])
        self.assertFalse(self.has_open_transaction("out"))
        copied = self.read("out")
        self.assert_same([(row.partition, row.value) for row in copied],
                         [(row.partition, row.value) for row in self.read("in")], "the copy against its source")
        until(lambda: len(followed) >= RECORDS, SECONDS_MAX, "the follower's last record")
        self.read_as_followed("out", followed)
        # What is neither a committed record nor the marker of a commit belongs to an aborted transaction.
        offsets = sum({row.partition: row.offset + 1 for row in copied}.values())
        self.assertGreater(offsets, RECORDS * 1.2, "hardly anything was aborted")
        self.report(f"{RECORDS} records in {offsets} offsets")

    def progress(self):
        """The copier prints a line before each transaction, and others."""
        return [fields for fields in map(json.loads, self.copier.lines.all()) if fields.get("stage") == "ProcessLoop"]

    def until_some_transactions_later(self):
        moment = len(self.progress()) + self.random.randrange(3, 15)
        self.copier.until(lambda: len(self.progress()) >= moment, f"transaction {moment}")

    def kill_at_random(self):
        for victim in self.random.sample(["broker", "copier", "both"], 3):
            self.until_some_transactions_later()
            if victim == "broker":
                self.kill_broker()
            else:
                self.kill_within_a_transaction(self.copier, "out", with_broker=victim == "both")
                self.copier.start(*self.arguments)


if __name__ == "__main__":
    unittest.main()
