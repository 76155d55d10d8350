"""The mirror and the comparison take 10,000 partitions, and more records than their memory would hold."""
import json
import os
import unittest

from page import PageCase

MEMORY_KIB_MAX = 400 << 10


class Scale(PageCase):
    def setUp(self):
        super().setUp()
        self.old, self.new = (self.fleet.broker(store).address for store in ("old", "new"))

    def within_memory(self, command):
        """The last line of a command that must succeed."""
        process = self.start(command)
        _, status, usage = os.wait4(process.pid, 0)
        process.lines.join(10)
        self.assertEqual(status, 0, process.lines.all())
        print(f"[{command.split()[1]}: {usage.ru_utime + usage.ru_stime:.1f} s of CPU, {usage.ru_maxrss >> 10} MiB] ", end="")
        self.assertLess(usage.ru_maxrss, MEMORY_KIB_MAX)
        return json.loads(process.lines.all()[-1])

    def check_copy(self, partitions):
        copied = self.within_memory(f"weir mirror {self.old} {self.new} --until-caught-up -o json")
        compared = self.within_memory(f"weir diff {self.old} {self.new} -o json")
        self.assertEqual((compared["partitions"], compared["equal"]), (partitions, copied["records"]))
        return copied

    def test_many_partitions(self):
        self.weir("topic", "create", "wide", "-b", self.old, "--partitions", 10_000)
        self.weir("produce", "wide", "-b", self.old, "-K", ":", stdin="".join(f"{number}:v\n" for number in range(100_000)))
        self.assertEqual(self.check_copy(10_000)["records"], 100_000)

    def test_many_bytes(self):
        self.weir("perf", "produce", "load", "-b", self.old, "--partitions", 8, "--bytes", "1GiB")
        self.assertGreater(self.check_copy(8)["bytes"], 1 << 30)


if __name__ == "__main__":
    unittest.main()
