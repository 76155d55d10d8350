"""A producer that the cluster has forgotten goes on. The client is aiokafka, which UNKNOWN_PRODUCER_ID ends for good."""
import subprocess

from harness import installs
from harness.broker import binary
from harness.case import BrokerCase
from harness.raw import Connection
from harness.raw_produce import count_producers
from harness.wait import Lines, until


class ForgottenProducers(BrokerCase):
    def start(self, *options):
        command = [installs.aiokafka("0.14.0"), installs.HERE / "agents/aiokafka_producer.py"]
        self.broker = self.fleet.broker(options=options)
        self.weir("topic", "create", "t", "--partitions", "1")
        self.producer = self.enterContext(subprocess.Popen([*command, self.broker.address, "t"], text=True,
                                                           stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(self.producer.kill)
        self.answers = Lines(self.producer.stdout)

    def weir(self, *words):
        return subprocess.check_output([binary(), *words, "--bootstrap", self.broker.address], text=True, timeout=60)

    def send(self, value):
        index = len(self.answers.all())
        print(value, file=self.producer.stdin, flush=True)
        return self.answers.at(index, 60, f"the answer to {value}")

    def test_a_producer_goes_on_in_a_topic_that_was_made_again(self):
        self.start()
        self.assertEqual(self.send("a"), "0")
        self.weir("topic", "delete", "t")
        self.weir("topic", "create", "t", "--partitions", "1")
        self.assertEqual([self.send("b"), self.send("c")], ["0", "1"])
        self.assertEqual(self.weir("consume", "t").split(), ["b", "c"])

    def test_an_idle_producer_goes_on_after_it_has_expired(self):
        self.start("--set", "producer.id.expiration.ms=1000", "--set", "log.retention.check.interval.ms=1000")
        self.assertEqual(self.send("a"), "0")
        with Connection(self.broker.address) as connection:
            until(lambda: count_producers(connection, "t") == 0, 90, "the expiry of the producer")
        self.assertEqual([self.send("b"), self.send("c")], ["1", "2"])
        self.assertEqual(self.weir("consume", "t").split(), ["a", "b", "c"])
