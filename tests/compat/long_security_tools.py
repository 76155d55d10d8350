"""Kafka's tools for ACLs, users, quotas and delegation tokens do the same on weir as on a node of Apache Kafka.

Each command runs on both over SASL_SSL. Its exit status, its lines in any order, and the exceptions that it names are
compared; the wording of an error is not. Every step also says what must come of it, so two equal failures do not pass.
"""
import re
import shlex
import subprocess
import time
import unittest

from harness import agents, apache, installs
from harness.broker import binary
from harness.case import Fleet, failed
from harness.secure import Door, SecureBroker, write_properties
from harness.tools import TOOLS
from harness.wait import until

MAINS = {"acls": "AclCommand", "configs": "ConfigCommand", "tokens": "DelegationTokenCommand", "topics": "TopicCommand"}
SETTINGS = {"delegation.token.secret.key": "for-this-test"}
SETTLE_SECONDS_MAX = 20
TOKEN = re.compile(r"([\w-]{22}) +([\w+/]{86}==)")
DATE = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d")
EXCEPTION = re.compile(r"org\.apache\.kafka\.common\.errors\.(\w+)")


class Side:
    """One of the two brokers, with the client.properties of those who use it."""

    def __init__(self, work, door, java):
        self.work, self.door, self.java = work, door, java
        self.token = ("", "")  # The id and the HMAC of the last one that was created.

    def run(self, who, line):
        token_id, hmac = self.token
        login = {"admin": {}, "token": {"username": token_id, "password": hmac, "tokenauth": "true"}}.get(
            who, {"username": who, "password": f"{who}-password"})
        tool, *words = shlex.split(line.replace("HMAC", hmac))
        done = self.java.call("tool", main=TOOLS + MAINS[tool], args=[
            "--bootstrap-server", self.door.address, *words,
            "--command-config", write_properties(self.work / "client.properties", self.door.java(**login))])
        if "--create" in words and (made := TOKEN.search(done["out"])):
            self.token = made.groups()
        if done["status"] != 0:
            return ["failed", *sorted(set(EXCEPTION.findall(done["out"] + done["err"])))]
        text = DATE.sub("DATE", done["out"])
        for value, word in zip(self.token, ("ID", "HMAC"), strict=True):
            text = text.replace(value, word) if value else text
        # kafka-configs prints the values of an entity in the order of the answer.
        return sorted(" ".join(sorted(row.replace(",", " ").split())) if " are " in row else " ".join(row.split())
                      for row in text.splitlines() if row.strip())


class SecurityTools(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        installs.kafka_server()
        cls.fleet = Fleet(cls.__name__)
        cls.keep = False
        cls.addClassCleanup(lambda: cls().assertEqual(cls.fleet.close(cls.keep), []))
        java = agents.java(cls.fleet.work)
        cls.addClassCleanup(java.close)
        cls.weir = Side(cls.fleet.work, SecureBroker(cls.fleet, SETTINGS), java)
        work = cls.fleet.work / "apache"
        work.mkdir()
        cls.kafka = Side(work, Door(work), java)
        cls.enterClassContext(apache.Kafka(work, SETTINGS, cls.kafka.door))

    def tearDown(self):
        type(self).keep |= failed(self)

    def same(self, line, part="", who="admin"):
        """Without `part` the command must succeed; with it, the outcome must hold that text."""
        with self.subTest(line, who=who):
            ours, theirs = self.weir.run(who, line), self.kafka.run(who, line)
            # Kafka's broker learns of a change a moment after its controller has confirmed it.
            deadline = time.monotonic() + (SETTLE_SECONDS_MAX if re.search("--list|--describe", line) else 0)
            while ours != theirs and time.monotonic() < deadline:
                theirs = self.kafka.run(who, line)
            self.assertEqual(ours, theirs)
            if part:
                self.assertIn(part, "\n".join(ours))
            else:
                self.assertNotIn("failed", ours)

    def user(self, name):
        self.same(f"configs --alter --user {name} --add-config SCRAM-SHA-256=[password={name}-password]")
        self.same("topics --list", who=name)

    def test_acls(self):
        self.same("acls --add --allow-principal User:a --producer --topic orders --transactional-id t --idempotent")
        self.same("acls --add --allow-principal User:b --consumer --topic ord --group g --resource-pattern-type prefixed")
        self.same("acls --add --deny-principal User:* --deny-host 10.0.0.1 --operation Read --topic *")
        self.same("acls --add --allow-principal User:c --operation Alter --operation DescribeConfigs --cluster")
        self.same("acls --add --allow-principal User:c --operation CreateTokens --user-principal User:a")
        self.same("acls --add --allow-principal User:c --operation Describe --delegation-token *")
        self.same("acls --list", "resourceType=DELEGATION_TOKEN")
        self.same("acls --add --allow-principal User:a --producer --topic orders", "already exists")
        self.same("acls --list --topic orders", "operation=WRITE")
        self.same("acls --list --topic orders --resource-pattern-type match", "host=10.0.0.1")
        self.same("acls --list --topic ord --resource-pattern-type any", "PREFIXED")
        self.same("acls --list --principal User:c", "kafka-cluster")
        self.same("acls --remove --force --allow-principal User:a --operation Write --topic orders")
        self.same("acls --list --topic orders", "operation=CREATE")
        self.same("acls --remove --force --topic orders --resource-pattern-type match")
        self.same("acls --remove --force --cluster")
        self.same("acls --list", "resourceType=GROUP")

    def test_a_user_without_rights(self):
        self.user("nobody")
        for line in ("acls --list", "acls --remove --force --topic t", "configs --describe --user admin",
                     "configs --alter --user nobody --add-config producer_byte_rate=1",
                     "configs --alter --user other --add-config SCRAM-SHA-256=[password=x]"):
            self.same(line, "ClusterAuthorizationException", who="nobody")

    def test_scram(self):
        self.user("erin")
        self.same("configs --alter --user erin --add-config SCRAM-SHA-512=[iterations=8192,password=x]")
        self.same("configs --describe --user erin", "SCRAM-SHA-512=iterations=8192")
        self.same("configs --describe --entity-type users", "erin")
        self.same("configs --alter --user erin --add-config SCRAM-SHA-256=[iterations=20000,password=x]",
                  "UnacceptableCredentialException")
        self.same("configs --alter --user erin --add-config SCRAM-SHA-256=[password=x],SCRAM-SHA-512=[password=x]",
                  "DuplicateResourceException")
        self.same("configs --alter --user erin --delete-config SCRAM-SHA-256")
        self.same("acls --list", "SaslAuthenticationException", who="erin")
        self.same("configs --alter --user erin --delete-config SCRAM-SHA-256", "ResourceNotFoundException")
        self.same("configs --describe --user unknown")

    def test_quotas(self):
        for who, values in [("--user q", "producer_byte_rate=1024,consumer_byte_rate=2048,request_percentage=12.5"),
                            ("--user q --client c", "controller_mutation_rate=0.5"),
                            ("--user q --client-defaults", "producer_byte_rate=1"),
                            ("--client 'odd name/%'", "consumer_byte_rate=3"),
                            ("--user-defaults", "producer_byte_rate=1000000000"),
                            ("--client-defaults", "consumer_byte_rate=1000000000"),
                            ("--ip 10.0.0.1", "connection_creation_rate=10"),
                            ("--ip-defaults", "connection_creation_rate=1000")]:
            self.same(f"configs --alter {who} --add-config {values}")
            self.same(f"configs --describe {who}", values.partition("=")[0])
        for types in ("users", "clients", "ips", "users --entity-type clients"):
            self.same(f"configs --describe --entity-type {types}", "_rate=")
        for value in ("0", "-1", "1.5"):
            self.same(f"configs --alter --user q --add-config producer_byte_rate={value}", "InvalidRequestException")
        self.same("configs --alter --user q --delete-config producer_byte_rate,request_percentage")
        self.same("configs --describe --user q", "consumer_byte_rate")

    def test_weirs_own_commands(self):
        def output(side, line):
            client = write_properties(side.work / "client.properties", side.door.java())
            return subprocess.check_output([binary(), *line.split(), "-b", side.door.address, "--command-config", client])

        def both_come_to(line, text):
            for side in (self.weir, self.kafka):
                until(lambda side=side: text in output(side, line), SETTLE_SECONDS_MAX, line)

        for line, listing, text in [("acl create own --producer --topic own", "acl list own", b"write"),
                                    ("quota set user/own --producer-byte-rate 1MiB", "quota list user/own", b"1MiB")]:
            self.assertEqual(output(self.weir, line), output(self.kafka, line))
            both_come_to(listing, text)
        for line in ("acl delete own --yes", "quota delete user/own"):
            self.assertEqual(output(self.weir, line), output(self.kafka, line))
        without_tls = subprocess.run([binary(), "topic", "list", "-b", self.kafka.door.address], capture_output=True, text=True)
        self.assertIn("expects TLS; give --tls", without_tls.stderr)

    def test_tokens(self):
        self.user("owner")
        self.user("renewer")
        self.user("stranger")
        self.same("tokens --create --max-life-time-period -1 --renewer-principal User:renewer", "ID HMAC", who="owner")
        for who, count in (("owner", 1), ("renewer", 1), ("admin", 1), ("stranger", 0)):
            self.same("tokens --describe --owner-principal User:owner", f"tokens : {count}", who=who)
        self.same("topics --list", who="token")
        self.same("tokens --create --max-life-time-period -1", "UnsupportedByAuthenticationException", who="token")
        self.same("tokens --renew --renew-time-period -1 --hmac HMAC", "DATE", who="renewer")
        self.same("tokens --renew --renew-time-period -1 --hmac HMAC", "DelegationTokenOwnerMismatchException", who="stranger")
        self.same("tokens --expire --expiry-time-period -1 --hmac HMAC", "DATE", who="owner")
        self.same("tokens --describe --owner-principal User:owner", "tokens : 0")
        self.same("acls --list", "SaslAuthenticationException", who="token")
        self.same("tokens --renew --renew-time-period -1 --hmac HMAC", "DelegationTokenNotFoundException", who="owner")
        for_owner = "tokens --create --max-life-time-period 600000 --owner-principal User:owner"
        self.same(for_owner, "DelegationTokenAuthorizationException", who="stranger")
        self.same(for_owner, "User:owner User:admin")


if __name__ == "__main__":
    unittest.main()
