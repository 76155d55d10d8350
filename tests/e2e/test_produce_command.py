"""weir produce: bad lines, files as people save them, copies of topics, and the death of a broker."""
import json
import os
import pty
import subprocess

from commands import SECONDS_MAX, Commands, numbered
from harness.broker import binary
from harness.case import BrokerCase, SharedBrokerCase
from harness.wait import Lines

KEYED = ("--key-separator", ":")
LONG_LINE = b"long:" + b"x" * 2_000_000 + b"\n"


class Produce(Commands, SharedBrokerCase):
    def pairs(self, topic):
        return [(row["key"], row["value"]) for row in self.rows("consume", topic)]

    def test_a_line_too_long_ends_the_file_at_a_place_from_which_one_can_go_on(self):
        topic = self.create("--partitions", "4")
        lines = numbered(0, 5000) + LONG_LINE + numbered(5000, 10000)
        _, said = self.weir("produce", topic, *KEYED, stdin=lines, status=1)
        self.assertRegex(said, "line 5001: .*max.message.bytes")
        self.assertEqual(self.numbers(topic), list(range(5000)))
        self.weir("produce", topic, *KEYED, "--from-line", "5002", stdin=lines)
        self.assertEqual(self.numbers(topic), list(range(10000)))

    def test_bad_lines_are_named_and_skipped_on_request(self):
        topic = self.create("--config", "cleanup.policy=compact")
        lines = b"1:1\n" + LONG_LINE + b"no key\n2:2\n"
        _, said = self.weir("produce", topic, *KEYED, "--skip-bad-lines", stdin=lines, status=1)
        self.assertRegex(said, "line 2 is skipped.*\n.*line 3 is skipped: the record has no key")
        self.assertEqual(self.numbers(topic), [1, 2])

    def test_everything_that_fits_a_small_limit_is_delivered(self):
        topic = self.create("--config", "max.message.bytes=2000")
        self.weir("produce", topic, stdin=numbered(0, 500))
        self.weir("produce", topic, "--codec", "zstd", stdin=b"x" * 100_000)
        # The batch and the record take 70 bytes besides the value.
        self.weir("produce", topic, stdin=b"x" * 1930)
        self.assertIn("line 1: ", self.weir("produce", topic, stdin=b"x" * 1931, status=1)[1])
        self.assertEqual(len(self.pairs(topic)), 502)

    def test_what_an_editor_adds_is_left_out_of_text(self):
        topic = self.create()
        self.weir("produce", topic, *KEYED, "--input", "text", stdin="a:ä\r\n\r\n \r\nb:2\r\n".encode("utf-8-sig"))
        self.assertIn("iconv", self.weir("produce", topic, "--input", "text", stdin="c\n".encode("utf-16"), status=1)[1])
        self.assertEqual(self.pairs(topic), [("a", "ä"), ("b", "2")])

    def test_what_an_editor_adds_is_otherwise_sent_and_said_once(self):
        topic = self.create()
        said = self.weir("produce", topic, stdin=b"a\r\nb\r\n")[1]
        self.assertRegex(said, r"\A.*line 1 has a carriage return.*--input text.*\n\Z")
        self.assertEqual(self.weir("produce", topic, "--input", "raw", stdin=b"\n")[1], "")
        self.assertEqual(self.weir("consume", topic)[0], "a\r\nb\r\n\n")

    def test_an_empty_value_is_a_tombstone_on_request(self):
        topic = self.create()
        self.weir("produce", topic, *KEYED, stdin=b"a:\n")
        self.weir("produce", topic, *KEYED, "--tombstones", stdin=b"b:\nc:1\n")
        self.assertEqual(self.pairs(topic), [("a", ""), ("b", None), ("c", "1")])

    def test_json_goes_in_as_it_comes_out(self):
        topic = self.create("--partitions", "3", "--config", "retention.ms=-1")
        contents = [
            {"key": "k", "value": None, "headers": [{"key": "h", "value": None}, {"key": "h", "value_base64": "/w=="}]},
            {"key": None, "value": "two\nlines", "headers": []},
            {"key_base64": "/v8=", "value_base64": "gAA=", "headers": []},
        ]
        records = [{"topic": topic, "partition": 2, "offset": n, "timestamp": 1000 + n, **each}
                   for n, each in enumerate(contents)]
        lines = "\n".join(map(json.dumps, records)).encode()
        self.weir("produce", topic, "--input", "json", "--keep-partitions", stdin=lines)
        self.assertEqual(self.rows("consume", topic), records)

    def test_a_person_at_a_terminal_gets_a_hint_and_a_count(self):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        os.write(ours, b"hello\n\x04")
        subprocess.run([binary(), "produce", self.create(), "--bootstrap", self.broker.address],
                       stdin=theirs, stderr=theirs, timeout=SECONDS_MAX, check=True)
        os.write(theirs, b"END")
        screen = b""
        while not screen.endswith(b"END"):
            screen += os.read(ours, 4096)
        self.assertIn(b"Ctrl-D ends the input", screen)
        self.assertIn(b"delivered 1 record\r\n", screen)


class Failover(Commands, BrokerCase):
    def start(self, *words, **streams):
        process = self.enterContext(subprocess.Popen([binary(), *words], **streams))
        self.addCleanup(process.kill)
        return process

    def test_produce_and_consume_outlive_the_broker_that_they_were_started_at(self):
        self.broker, doomed = self.fleet.broker(), self.fleet.broker()
        topic = self.create("--partitions", "4")
        there = ("--bootstrap", doomed.address)
        producer = self.start("produce", topic, *KEYED, *there, stdin=subprocess.PIPE)
        consumer = self.start("consume", topic, "--follow", "--count", "200", *there, stdout=subprocess.PIPE, text=True)
        seen = Lines(consumer.stdout)
        producer.stdin.write(numbered(0, 100))
        producer.stdin.flush()
        seen.at(99, SECONDS_MAX, "the first half")
        doomed.kill()
        producer.communicate(numbered(100, 200), SECONDS_MAX)
        self.assertEqual((producer.returncode, consumer.wait(SECONDS_MAX)), (0, 0))
        seen.join(SECONDS_MAX)
        self.assertEqual(sorted(map(int, seen.all())), list(range(200)))
