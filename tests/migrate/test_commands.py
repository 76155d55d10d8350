"""What `weir mirror` and `weir diff` print and refuse, and a target that can do less than the source."""
import json
import re
import unittest

from harness.broker import free_port
from harness.stores import Streams
from page import SECONDS_MAX, PageCase, blocks


class BetweenBrokers(PageCase):
    def setUp(self):
        super().setUp()
        self.old, self.new = (self.fleet.broker(store).address for store in ("old", "new"))

    def fill(self, address, *values, timestamp=1_767_225_600_000):
        self.weir("topic", "create", "t", "-b", address, "--if-not-exists", "--config", "retention.ms=-1")
        self.weir("produce", "t", "-b", address, "--input", "json", stdin="\n".join(
            json.dumps({"key": value[0], "value": value, "timestamp": timestamp}) for value in values))

    def diff(self, *options, status):
        return self.weir("diff", self.old, self.new, "--wait", "0", *options, status=status)

    def test_diff_says_what_differs_and_where_and_spells_out_control_characters(self):
        self.fill(self.old, "a", "b\x1b[2J\n\"", "c", "d1", "e")
        self.fill(self.new, "a", "c", "d2", "e", "f" * 50)
        self.assertEqual(self.diff(status=1).stdout, """\
t partition 0: missing
  source offset 1, timestamp 1767225600000, key "b", value "b\\x1b[2J\\x0a\\""
t partition 0: different value
  source offset 3, timestamp 1767225600000, key "d", value "d1"
  target offset 2, timestamp 1767225600000, key "d", value "d2"
t partition 0: extra at the end
  target offset 4, timestamp 1767225600000, key "f", value "ffffffffffffffffffffffffffffffffffffffff"… (50 bytes)
different: 1 topic, 1 partition, 3 equal records, 1 missing, 1 extra, 1 different
""")
        lines = [json.loads(line) for line in self.diff("-o", "json", "--limit", 1, status=1).stdout.splitlines()]
        self.assertEqual([(line["kind"], line.get("extra")) for line in lines], [("missing", None), ("summary", 1)])

    def test_diff_accepts_on_request_other_starts_lag_and_other_timestamps(self):
        self.fill(self.old, "a", "b", "c", "d")
        self.fill(self.new, "a", "b", "c", timestamp=1_767_225_600_001)
        self.weir("topic", "trim", "t", "-b", self.new, "--before", 1)
        self.assertIn("--ignore-timestamps", self.diff(status=1).stderr)
        self.assertIn("missing at the end", self.diff("--ignore-timestamps", status=1).stdout)
        lenient = ("--ignore-timestamps", "--allow-behind")
        self.assertIn("--allow-deleted target", self.diff(*lenient, status=1).stderr)
        self.assertIn("t partition 0: the target has deleted 1 record that the source still holds\ndifferent: ",
                      self.diff(*lenient, "--allow-deleted", "source", status=1).stdout)
        for side in ("target", "both"):
            self.assertEqual(self.diff(*lenient, "--allow-deleted", side, status=0).stdout,
                             "same: 1 topic, 1 partition, 2 equal records, 1 deleted in the target, 1 not yet on both sides\n")

    def test_trouble_is_told_from_differences(self):
        self.assertIn("neither cluster has a topic typo", self.diff("--topic", "typo", status=2).stderr)
        self.assertIn("no topic typo",
                      self.weir("mirror", self.old, self.new, "--topic", "typo", "--until-caught-up", status=1).stderr)
        self.assertIn("--name", self.weir("mirror", self.old, self.new, "--name", "a/b", status=2).stderr)
        self.assertIn("--source-user", self.diff("--source-sasl-mechanism", "PLAIN", status=2).stderr)
        self.new = f"127.0.0.1:{free_port()}"
        self.assertRegex(self.diff(status=2).stderr, "the target: no broker answers.*TARGET names another")

    def test_a_cluster_is_neither_mirrored_into_itself_nor_compared_with_itself(self):
        self.fill(self.old, "a")
        self.assertIn("the same cluster",
                      self.weir("mirror", self.old, self.old, "--until-caught-up", "--append", status=1).stderr)
        self.assertNotIn("_weir-mirror", self.weir("topic", "list", "-b", self.old).stdout)
        self.new = self.old.replace("127.0.0.1", "localhost")
        self.assertIn("the same cluster", self.diff(status=2).stderr)

    def test_mistakes_on_the_command_line_are_named(self):
        self.assertIn("it needs TARGET,", self.weir("mirror", self.old, status=2).stderr)
        said = self.weir("mirror", "nats://me:secret@127.0.0.1:4222", self.new, status=2).stderr
        self.assertRegex(said, "SOURCE: .*Kafka address.*weir gateway")
        self.assertNotIn("secret", said)
        self.assertNotIn("for addresses", self.weir("mirror", "--help").stdout)
        (self.fleet.work / "sasl").write_text("security.protocol=SASL_PLAINTEXT\nsasl.username=u\nsasl.password=p\n")
        self.assertRegex(self.diff("--source-command-config", "sasl", status=2).stderr,
                         "take SASL out of .* --source-command-config")
        self.assertIn("take SASL out", self.weir("topic", "list", "-b", self.old, "--command-config", "sasl", status=1).stderr)
        (self.fleet.work / "wide").write_text("password", encoding="utf-16")
        self.assertIn("UTF-16", self.diff("--target-user", "u", "--target-password-file", "wide", status=2).stderr)

    def test_a_second_mirror_ends_the_first_and_a_foreign_record_stops_the_partition(self):
        self.fill(self.old, "a")
        first = self.start(f"weir mirror {self.old} {self.new}")
        first.lines.find(lambda line: "1 topic" in line, SECONDS_MAX, "the first line of progress")
        self.weir("mirror", self.old, self.new, "--until-caught-up")
        self.fill(self.old, "b")
        first.lines.find(lambda line: "another mirror" in line, SECONDS_MAX, "the end of the first mirror")
        self.assertEqual(first.wait(SECONDS_MAX), 1)
        self.fill(self.new, "foreign")
        done = self.weir("mirror", self.old, self.new, "--until-caught-up", status=1)
        self.assertIn("t partition 0 is stopped: somebody else has written", done.stderr)
        self.assertNotIn("no lag", done.stdout)
        self.weir("mirror", self.old, self.new, "--until-caught-up", "--append")
        self.assertEqual([record["value"] for record in self.read(self.new, topic="t")], ["a", "foreign", "b"])

    def test_large_records(self):
        self.weir("topic", "create", "t", "-b", self.old, "--partitions", 2, "--config", "max.message.bytes=8MiB")
        for partition in (0, 1):
            self.weir("produce", "t", "-b", self.old, "-p", partition,
                      stdin=f"small\n{self.random.randbytes(3 << 20).hex()}\nsmall\n")
        self.weir("mirror", self.old, self.new, "--until-caught-up")
        self.assertIn("6 equal records", self.diff(status=0).stdout)


class IntoAGateway(PageCase):
    def test_refused_configs_are_named_and_a_compacted_topic_keeps_everything(self):
        server = self.nats_server()
        self.old, self.new = self.fleet.broker("old").address, self.fleet.broker(Streams(server.url)).address
        self.weir("topic", "create", "shop.users", "-b", self.old, "--config", "cleanup.policy=compact",
                  "--config", "message.timestamp.after.max.ms=7000")
        self.weir("produce", "shop.users", "-b", self.old, "-K", ":", "--tombstones", stdin="a:1\nb:2\na:\n")
        self.assertIn("the target refuses cleanup.policy=compact",
                      self.weir("mirror", self.old, self.new, "--until-caught-up").stderr)
        self.assertLessEqual({"retention.ms": "-1", "retention.bytes": "-1", "message.timestamp.after.max.ms": "7000"}.items(),
                             self.configs(self.new, "shop.users").items())
        self.assertEqual(self.read(self.new, topic="shop.users"), self.read(self.old, topic="shop.users"))

    def test_the_switch_fails_if_retention_has_taken_records_and_the_remedies_work(self):
        server = self.nats_server()
        self.old = self.fleet.broker("old").address
        self.new = self.fleet.broker(Streams(server.url), ["--retention-bytes", "100KiB"]).address
        self.weir("topic", "create", "orders", "-b", self.old, "--partitions", 1)
        self.weir("produce", "orders", "-b", self.old, stdin="\n".join(self.random.randbytes(250).hex() for _ in range(1000)))
        mirror, diff = self.here(blocks("Switch")[0]).splitlines()
        notes = self.run_program("bash", "-ec", mirror, status=1).stderr
        self.assertIn("the target has deleted copied records", notes)
        self.assertRegex(self.run_program("bash", "-ec", diff, status=1).stdout, "different: .* deleted in the target")
        self.run_program("bash", "-ec", f"{mirror} --allow-deleted target")

        self.run_program("bash", "-ec", f"{re.search('`(weir topic alter .*)`', notes)[1]} -b {self.new}")
        self.assertEqual(self.configs(self.new, "orders")["retention.bytes"], "-1")
        self.weir("topic", "delete", "orders", "-b", self.new)
        self.weir("topic", "create", "orders", "-b", self.new, "--partitions", 1, "--config", "retention.bytes=-1")
        self.assertIn("same: 1 topic, 1 partition, 1000 equal records\n", self.follow("Switch").stdout)

    def test_a_record_that_is_too_large_for_nats_gets_one_remedy(self):
        server = self.nats_server()
        self.old, self.new = self.fleet.broker("old").address, self.fleet.broker(Streams(server.url)).address
        self.weir("topic", "create", "t", "-b", self.old, "--config", "max.message.bytes=8MiB")
        self.weir("produce", "t", "-b", self.old, stdin=self.random.randbytes(3 << 20).hex())
        stopped = re.search("is stopped: .*", self.weir("mirror", self.old, self.new, "--until-caught-up", status=1).stderr)[0]
        self.assertIn("max_payload", stopped)
        self.assertEqual((stopped.count("raise"), stopped.count(".;")), (1, 0), stopped)

    def test_two_gateways_on_one_account_are_one_cluster_without_transactions(self):
        server = self.nats_server()
        self.old, self.new = (self.fleet.broker(Streams(server.url)).address for _ in range(2))
        self.weir("topic", "create", "t", "-b", self.old)
        self.assertIn("the same cluster", self.weir("diff", self.old, self.new, status=2).stderr)
        for words in (["list"], ["describe", "id"], ["abort", "id"]):
            self.assertIn("no transactions", self.weir("txn", *words, "-b", self.old, status=1).stderr)


if __name__ == "__main__":
    unittest.main()
