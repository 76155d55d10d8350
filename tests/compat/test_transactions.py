"""Transactions as six clients see them, each with its own producer and consumer. Kills are in tests/transactions."""
import functools
import unittest

from harness import agents, installs, transactions
from harness.agents import AgentError
from harness.case import SharedBrokerCase
from harness.kcat import Kcat
from harness.records import Record


class CommitAndAbort:
    """`start_agent` makes the client from the work directory."""

    options = ("--set", "group.initial.rebalance.delay.ms=0", "--set", "num.partitions=2")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.agent = cls.start_agent(cls.fleet.work)
        cls.addClassCleanup(cls.agent.close)

    def setUp(self):
        self.out = self.topic()
        self.write(self.out, "first", partitions=2)

    def write(self, topic, *values, partitions=1):
        """Outside any transaction. The first records make the topic."""
        Kcat().produce(self.broker.address, topic,
                       [Record(value.encode(), partition=p) for p in range(partitions) for value in values])

    def producer(self, **options):
        return transactions.Producer(self, self.agent, self.broker.address, self.out, **options)

    def read(self, last, partition=0):
        return transactions.read_committed(self.agent, self.broker.address, self.out, last, partition)

    def stable_offsets(self):
        return [transactions.end_offset(self.broker.address, self.out, p, committed=True) for p in range(2)]

    def test_readers_get_what_was_committed_and_not_what_was_aborted(self):
        producer = self.producer()
        for value, end in (("a", producer.commit), ("b", producer.abort), ("c", producer.abort), ("d", producer.commit)):
            producer.send(self.out, value, partitions=2)
            end()
        for partition in range(2):
            self.assertEqual(self.read("d", partition), ["first", "a", "d"])

    def test_an_open_transaction_holds_back_the_records_behind_it(self):
        producer = self.producer()
        producer.send(self.out, "open", partitions=2)
        self.write(self.out, "behind")
        self.assertEqual(self.stable_offsets(), [1, 1])
        producer.commit()
        self.assertEqual(self.read("behind"), ["first", "open", "behind"])


class WholeProtocol(CommitAndAbort):
    """`fenced` and `timed_out` are what a commit then raises, as with Apache Kafka."""

    def test_offsets_count_only_if_their_transaction_commits(self):
        source = self.topic("-source")
        self.write(source, "a", "b", "c")
        producer = self.producer()
        for commit in (True, False, True):
            producer.copy("copiers", source, self.out, commit)
        self.write(self.out, "last")
        self.assertEqual(self.read("last"), ["first", "a", "b", "last"])

    def test_a_new_instance_fences_the_old_one_and_aborts_its_transaction(self):
        old = self.producer()
        old.send(self.out, "old")
        new = self.producer()
        new.send(self.out, "new")
        self.assertRaisesRegex(AgentError, self.fenced, old.commit)
        new.commit()
        self.assertEqual(self.read("new"), ["first", "new"])

    def test_a_transaction_that_times_out_is_aborted_and_frees_the_readers(self):
        producer = self.producer(timeout_ms=2000)
        producer.send(self.out, "late")
        self.write(self.out, "behind")
        self.assertEqual(self.read("behind"), ["first", "behind"])
        self.assertRaisesRegex(AgentError, self.timed_out, producer.commit)


class Java(WholeProtocol, SharedBrokerCase):
    needs = (installs.java, installs.kcat)
    start_agent = staticmethod(agents.java)
    fenced, timed_out = "ProducerFencedException", "InvalidTxnStateException"


class Librdkafka(WholeProtocol, SharedBrokerCase):
    needs = (installs.python, installs.kcat)
    start_agent = staticmethod(agents.python)
    fenced = timed_out = "_FENCED"


class FranzGo(WholeProtocol, SharedBrokerCase):
    needs = (installs.go_agent, installs.kcat)
    start_agent = staticmethod(functools.partial(agents.go, client="franz-go"))
    fenced, timed_out = "PRODUCER_FENCED", "INVALID_TXN_STATE"


class Kafkajs(CommitAndAbort, SharedBrokerCase):
    needs = (installs.node_modules, installs.kcat)
    start_agent = staticmethod(agents.node)


class Sarama(CommitAndAbort, SharedBrokerCase):
    needs = (installs.go_agent, installs.kcat)
    start_agent = staticmethod(functools.partial(agents.go, client="sarama"))


class Aiokafka(CommitAndAbort, SharedBrokerCase):
    needs = (functools.partial(installs.aiokafka, "0.14.0"), installs.kcat)
    start_agent = staticmethod(functools.partial(agents.aiokafka, version="0.14.0"))


if __name__ == "__main__":
    unittest.main()
