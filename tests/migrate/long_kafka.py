"""docs/migrating.md works as it is written from Apache Kafka and back, also with transactions, compaction and ACLs."""
import unittest

from harness import agents, apache, installs, transactions
from harness.wait import until
from page import PARTITIONS, SECONDS_MAX, PageCase

NO_DELAY = "group.initial.rebalance.delay.ms"
SETTINGS = apache.AUTHORIZER | {"super.users": "User:ANONYMOUS", NO_DELAY: 0, "log.cleaner.backoff.ms": 200,
                                "transaction.state.log.num.partitions": 1, "offsets.topic.num.partitions": 1}


class FromKafka(PageCase):
    needs = (installs.kafka_server, installs.python)

    def setUp(self):
        super().setUp()
        self.old = self.enterContext(apache.Kafka(self.fleet.work, SETTINGS)).bootstrap
        self.new = self.fleet.broker(options=["--set", f"{NO_DELAY}=0"]).address

    def fill_with_gaps(self):
        self.weir("topic", "create", "payments", "-b", self.old)
        agent = agents.python(self.fleet.work)
        self.addCleanup(agent.close)
        producer = transactions.Producer(self, agent, self.old, "payer")
        for number in range(10):
            producer.send("payments", str(number))
            (producer.abort if number % 3 == 0 else producer.commit)()
        self.weir("topic", "create", "users", "-b", self.old, "--config", "cleanup.policy=compact", "--config", "segment.ms=100",
                  "--config", "min.cleanable.dirty.ratio=0.01")

        def is_compacted():
            self.weir("produce", "users", "-b", self.old, "-K", ":", stdin=f"same:x\n{self.random.random()}:y\n")
            values = [record["value"] for record in self.read(self.old, topic="users")]
            return values.count("y") > values.count("x") + 3
        until(is_compacted, SECONDS_MAX, "compaction")

    def test_there_and_back(self):
        def audit(address, count):
            return self.weir("consume", "payments", "-b", address, "--isolation", "committed", "--group", "audit",
                             "--count", count).stdout.split()

        self.weir("topic", "create", "orders", "-b", self.old, "--partitions", PARTITIONS, "--config", "retention.ms=30d")
        self.weir("acl", "create", "alice", "-b", self.old, "--consumer", "--topic", "orders", "--group", "billing")
        self.assertIn("weir acl enable", self.weir("mirror", self.old, self.new, "--until-caught-up", status=1).stderr)
        self.weir("acl", "enable", "-b", self.new, "--super-user", "ANONYMOUS")
        self.fill_with_gaps()
        self.assertEqual(audit(self.old, 3), ["1", "2", "4"])
        self.move_there_and_back()
        self.assertEqual([record["value"] for record in self.read(self.new, topic="payments")], list("124578"))
        self.assertEqual(audit(self.new, 2), ["5", "7"])
        self.follow("Go back")
        self.assertEqual(audit(self.old, 1), ["8"])
        self.assertLessEqual({"cleanup.policy": "compact", "segment.ms": "100"}.items(), self.configs(self.new, "users").items())
        self.assertEqual(*(self.weir("acl", "list", "-b", address, "-o", "json").stdout for address in (self.old, self.new)))

        mirror = self.start(f"weir mirror {self.old} {self.new}")
        for verb, words in (("create", "copied 1 of"), ("delete", "deleted on the target")):
            self.weir("acl", verb, "bob", "-b", self.old, "--operation", "read", "--topic", "users")
            mirror.lines.find(lambda line, words=words: words in line, SECONDS_MAX, words)
            self.assertEqual("bob" in self.weir("acl", "list", "-b", self.new).stdout, verb == "create")


if __name__ == "__main__":
    unittest.main()
