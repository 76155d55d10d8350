"""The mirror and the comparison take 10,000 partitions, and more records than their memory would hold."""
import json
import os
import struct
import time
import unittest

from harness import raw, raw_produce
from harness.wait import until
from page import SECONDS_MAX, PageCase

MEMORY_KIB_MAX = 400 << 10


class Scale(PageCase):
    def setUp(self):
        super().setUp()
        self.old, self.new = (self.fleet.broker(store).address for store in ("old", "new"))

    def within_memory(self, command, meanwhile=lambda: None):
        """The last line of a command that must succeed."""
        process = self.start(command)
        meanwhile()
        _, status, usage = os.wait4(process.pid, 0)
        process.lines.join(10)
        self.assertEqual(status, 0, process.lines.all())
        print(f"[{command.split()[1]}: {usage.ru_utime + usage.ru_stime:.1f} s of CPU, {usage.ru_maxrss >> 10} MiB] ", end="")
        self.assertLess(usage.ru_maxrss, MEMORY_KIB_MAX)
        return json.loads(process.lines.all()[-1])

    def check_same(self, partitions, records):
        compared = self.within_memory(f"weir diff {self.old} {self.new} -o json")
        self.assertEqual((compared["partitions"], compared["equal"]), (partitions, records))

    def test_many_partitions(self):
        self.weir("topic", "create", "wide", "-b", self.old, "--partitions", 10_000)
        batch = raw_produce.batch([(b"k", b"v")] * 10, int(time.time() * 1000))
        request = b"\xff\xff" + struct.pack(">hii", -1, 60_000, 1) + raw.text("wide") + struct.pack(">i", 10_000) + b"".join(
            struct.pack(">ii", partition, len(batch)) + batch for partition in range(10_000))
        for _ in range(6):
            with raw.Connection(self.old, SECONDS_MAX) as connection:
                connection.post(raw_produce.PRODUCE, 3, request)
                connection.answer()
            copied = self.within_memory(f"weir mirror {self.old} {self.new} --until-caught-up -o json")
            self.assertEqual(copied["records"], 100_000)
        self.check_same(10_000, 600_000)
        journal = json.loads(self.weir("topic", "describe", "_weir-mirror-main", "-b", self.new, "-o", "json").stdout)
        self.assertGreater(journal["partitions"][0]["start"], 0, "the journal was never trimmed")

    def test_many_bytes_while_brokers_are_killed(self):
        self.weir("perf", "produce", "load", "-b", self.old, "--partitions", 8, "--bytes", "1GiB")

        def records(address):
            topics = map(json.loads, self.weir("topic", "list", "-b", address, "-o", "json").stdout.splitlines())
            return sum(topic["records"] for topic in topics if topic["topic"] == "load")

        def kill_brokers():
            for step, broker in enumerate(self.fleet.brokers * 2, 1):
                until(lambda step=step: records(self.new) > total * step // 6, SECONDS_MAX, "more records on the target")
                broker.kill()
                broker.start()

        total = records(self.old)
        self.within_memory(f"weir mirror {self.old} {self.new} --until-caught-up -o json", kill_brokers)
        self.check_same(8, total)


if __name__ == "__main__":
    unittest.main()
