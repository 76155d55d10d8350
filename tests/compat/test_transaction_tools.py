"""kafka-transactions, on transactions of the Java producer."""
import unittest

from harness import transactions
from harness.agents import AgentError
from harness.records import Record
from harness.tools import ToolCase


class TransactionTools(ToolCase):
    def setUp(self):
        """Opens a transaction at offset 1 of partition 0 and offset 0 of partition 1. Its id is the topic's name."""
        self.name = self.topic()
        self.java.call("create_topic", bootstrap=self.broker.address, topic=self.name, partitions=2)
        self.java.produce(self.broker.address, self.name, [Record(b"before")], idempotent=False)
        self.producer = transactions.Producer(self, self.java, self.broker.address, self.name, timeout_ms=120_000)
        self.producer.send(self.name, "open", partitions=2)

    def table(self, *args):
        """The rows that the tool prints, each by the names of the columns."""
        head, *rows = ([cell.strip() for cell in line.split("\t")]
                       for line in self.tool("TransactionsCommand", *args).splitlines())
        return [dict(zip(head, row, strict=True)) for row in rows]

    def listed(self, *args):
        return [row["TransactionState"] for row in self.table("list", *args) if row["TransactionalId"] == self.name]

    def described(self):
        [row] = self.table("describe", "--transactional-id", self.name)
        return row

    def test_list_shows_the_state_and_filters(self):
        self.assertEqual(self.listed(), ["Ongoing"])
        self.assertEqual(self.listed("--duration-filter", "3600000"), [])
        self.assertEqual(self.listed("--transactional-id-pattern", "test_list.*"), ["Ongoing"])
        self.assertEqual(self.listed("--transactional-id-pattern", "test_list"), [])
        self.producer.commit()
        self.assertEqual(self.listed(), ["CompleteCommit"])

    def test_describe_shows_the_partitions_until_the_end(self):
        row = self.described()
        self.assertEqual((row["TransactionState"], row["TransactionTimeoutMs"]), ("Ongoing", "120000"))
        self.assertEqual(sorted(row["TopicPartitions"].split(",")), [f"{self.name}-0", f"{self.name}-1"])
        self.producer.abort()
        row = self.described()
        self.assertEqual((row["TransactionState"], row["TopicPartitions"]), ("CompleteAbort", ""))

    def test_describe_refuses_an_unknown_id(self):
        shown = self.tool("TransactionsCommand", "describe", "--transactional-id", "unknown", status=1)
        self.assertIn("could not be found", shown + self.complaint)

    def test_describe_producers_shows_where_the_transaction_begins(self):
        described = self.described()
        for partition, first in (("0", "1"), ("1", "0")):
            [row] = self.table("describe-producers", "--topic", self.name, "--partition", partition)
            self.assertEqual((row["ProducerId"], row["ProducerEpoch"], row["CurrentTransactionStartOffset"]),
                             (described["ProducerId"], described["ProducerEpoch"], first))

    def test_find_hanging_does_not_take_an_open_transaction_for_a_hanging_one(self):
        # With a limit of 0 every open transaction is a suspect, which only the answers about its id can clear.
        for where in (("--topic", self.name), ("--broker-id", "1")):
            self.assertEqual(self.table("find-hanging", *where, "--max-transaction-timeout", "0"), [])

    def test_abort_ends_the_transaction_in_all_its_partitions(self):
        self.java.produce(self.broker.address, self.name, [Record(b"behind")])
        self.tool("TransactionsCommand", "abort", "--topic", self.name, "--partition", "0", "--start-offset", "1")
        self.assertEqual(transactions.read_committed(self.java, self.broker.address, self.name, "behind"), ["before", "behind"])
        self.assertFalse(transactions.has_open_transaction(self.broker.address, self.name, partitions=2))
        self.assertRaisesRegex(AgentError, "InvalidTxnStateException", self.producer.commit)

    def test_force_terminate_fences_the_producer(self):
        self.tool("TransactionsCommand", "forceTerminateTransaction", "--transactionalId", self.name)
        self.assertFalse(transactions.has_open_transaction(self.broker.address, self.name, partitions=2))
        self.assertRaisesRegex(AgentError, "ProducerFencedException", self.producer.commit)


if __name__ == "__main__":
    unittest.main()
