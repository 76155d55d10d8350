"""docs/migrating.md works as it is written, from weir and from the streams of the old gateway."""
import re
import unittest

from harness import secure
from harness.broker import READY, free_port
from harness.old_gateway import OldGateway
from harness.stores import Streams
from page import PARTITIONS, SECONDS_MAX, PageCase, blocks

NO_DELAY = ["--set", "group.initial.rebalance.delay.ms=0"]


class FromWeir(PageCase):
    def test_there_and_back(self):
        self.old, self.new = (self.fleet.broker(store, NO_DELAY).address for store in ("old", "new"))
        self.weir("topic", "create", "orders", "-b", self.old, "--partitions", PARTITIONS, "--config", "retention.ms=30d")
        self.move_there_and_back()
        self.assertEqual(self.configs(self.new, "orders"), self.configs(self.old, "orders"))

    def test_the_line_of_progress_has_the_form_on_the_page(self):
        self.old, self.new = (self.fleet.broker(store).address for store in ("old", "new"))
        self.weir("topic", "create", "orders", "-b", self.old, "--partitions", PARTITIONS)
        self.write(self.old, 100)
        mirror = self.start(self.here(blocks("Copy")[0]))
        form = re.compile(r"\d+ topics?, \d+ partitions, \d+ groups?: copied \d+ records \(\d+ \w*B\), lag \d+, most in orders "
                          r"partition \d+$")
        self.assertRegex(blocks("Copy", "text")[0], form)
        mirror.lines.find(form.match, SECONDS_MAX, "a line with a lag")

    def secure_brokers(self):
        sides = []
        for name in ("old", "new"):
            fleet = type(self.fleet)(name)
            self.addCleanup(lambda fleet=fleet: self.assertEqual(fleet.close(keep=False), []))
            sides.append(secure.SecureBroker(fleet))
        self.old, self.new = (side.address for side in sides)
        return sides

    def test_the_rights_on_the_page_are_enough(self):
        old, new = self.secure_brokers()
        rights = [(old, "--topic", "read describe-configs"), (old, "--group", "describe"), (old, "--cluster", "describe"),
                  (new, "--topic", "create read write alter alter-configs"), (new, "--group", "read"),
                  (new, "--cluster", "alter")]
        for side, resource, operations in rights:
            side.weir("acl", "create", "mover", resource, *([] if resource == "--cluster" else ["*"]),
                      *(f"--operation={each}" for each in operations.split()))
        for side, name in ((old, "SOURCE"), (new, "TARGET")):
            side.weir("user", "create", "mover", stdin=f"password of {name}")
            self.variables |= {f"WEIR_{name}_TLS_CA": str(side.authority.pem), f"WEIR_{name}_USER": "mover",
                               f"WEIR_{name}_PASSWORD": f"password of {name}"}
        new.weir("topic", "create", "orders")
        old.weir("topic", "create", "orders", "--partitions", "2", "--config", "retention.ms=30d")
        old.weir("produce", "orders", stdin="a\n")
        old.weir("group", "reset", "billing", "--topic", "orders", "--to", "end")
        done = self.follow("Switch")
        self.assertIn("2 partitions, 1 group: copied 1 record", done.stdout)
        self.assertEqual(done.stderr, "weir mirror: copied 3 of the source's ACLs\n")

    def test_each_side_signs_in_by_itself_and_rights_are_copied(self):
        old, new = self.secure_brokers()
        secure.write_properties(self.fleet.work / "old.properties", old.java())
        (self.fleet.work / "ca.pem").write_text(new.authority.pem.read_text())
        (self.fleet.work / "admin.password").write_text(secure.ADMIN_PASSWORD + "\r\n", encoding="utf-8-sig")
        old.weir("topic", "create", "orders", "other")
        old.weir("produce", "orders", stdin="secret\n")
        old.weir("acl", "create", "alice", "--producer", "--topic", "orders")
        old.weir("acl", "create", "bob", "--producer", "--topic", "other")

        script = self.here(blocks("TLS and sign-in")[0]).rstrip()
        self.run_program("bash", "-ec", f"{script} --topic 'ord*'")
        self.assertIn("alice", new.weir("acl", "list"))
        self.assertNotIn("bob", new.weir("acl", "list"))
        self.follow("TLS and sign-in")
        self.assertEqual(new.weir("acl", "list"), old.weir("acl", "list"))
        self.assertEqual(new.weir("consume", "orders"), "secret\n")

        (self.fleet.work / "admin.password").write_text("wrong\n")
        self.assertRegex(self.run_program("bash", "-ec", script, status=1).stderr, "the target: .*check --target-user")


class FromTheOldGateway(PageCase):
    def setUp(self):
        super().setUp()
        self.server = self.nats_server()
        self.streams = OldGateway(self.enterContext(self.server.client()))

    def test_in_place(self):
        self.streams.create("orders", older=True)
        self.streams.append("orders", [b"a", b"b", b"c"])
        self.streams.commit("billing", "orders", 1)
        port = free_port()
        self.new = f"127.0.0.1:{port}"
        gateway = self.start(blocks("In place")[0].replace("nats://nats:4222", self.server.url)
                             .replace("--host new --port 9092", f"--host 127.0.0.1 --port {port}"))
        gateway.lines.find(READY.match, SECONDS_MAX, "the ready line")
        self.assertRegex(self.follow("In place", 1).stdout, r"(?s)orders +1 +3 .*orders +0 +1 +3 +2\b")
        self.assertEqual(self.weir("consume", "orders", "-b", self.new, "--group", "billing", "--count", 2).stdout, "b\nc\n")
        self.weir("produce", "orders", "-b", self.new, stdin="d\n")
        self.assertEqual((self.streams.committed("billing", "orders"), self.streams.end("orders")), (3, 4))

    def test_into_a_bucket_and_back(self):
        self.streams.create("orders", PARTITIONS)
        self.old = self.fleet.broker(Streams(self.server.url), NO_DELAY).address
        self.new = self.fleet.broker("new", NO_DELAY).address
        self.move_there_and_back()

    def test_groups_by_name_and_offsets_with_gaps(self):
        self.streams.create("orders")
        self.streams.append("orders", [b"a", b"b"], offset=8_800_000_000_000_000_000)
        self.streams.append("orders", [b"c", b"d"], offset=8_800_000_000_000_000_010)
        self.streams.commit("billing", "orders", 8_800_000_000_000_000_011)
        self.old = self.fleet.broker(Streams(self.server.url)).address
        self.new = self.fleet.broker("new", NO_DELAY).address
        done = self.run_program("bash", "-ec", self.here(blocks("Into a bucket")[0]), status=1)
        self.assertIn("1 group: copied 4 records", done.stdout)
        self.assertIn("no group audit", done.stderr)
        self.streams.commit("audit", "orders", 8_800_000_000_000_000_001)
        self.assertIn("2 groups", self.follow("Into a bucket").stdout)
        self.assertEqual(self.weir("consume", "orders", "-b", self.new, "--group", "billing", "--count", 1).stdout, "d\n")


if __name__ == "__main__":
    unittest.main()
