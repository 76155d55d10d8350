"""Kafka's options with the largest values that their types allow."""
import re
import subprocess
import time
import urllib.request

from harness.broker import binary
from harness.case import BrokerCase

SECONDS_MAX = 20


class ExtremeOptions(BrokerCase):
    def test_a_default_replication_factor_that_no_topic_can_have_is_refused(self):
        ended = subprocess.run([binary(), "--store", "memory://", "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0",
                                "--set", "default.replication.factor=40000"],
                               capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
        self.assertNotEqual(ended.returncode, 0)
        self.assertRegex(ended.stderr, "default.replication.factor.*32767")

    def test_the_longest_interval_means_never(self):
        broker = self.fleet.broker(options=["--set", f"log.retention.check.interval.ms={2**63 - 1}"])
        time.sleep(0.5)
        with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=SECONDS_MAX) as page:
            self.assertRegex(re.search(r'rounds_total{job="retention"} (\d+)', page.read().decode())[1], "^[01]$")
