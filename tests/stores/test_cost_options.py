"""`weir cost` counts what a bucket bills beside the records that are kept."""
import json
import subprocess
import unittest

from bent_store import SECONDS_MAX, BentStoreCase
from harness.broker import binary
from harness.memory_s3 import MemoryS3


def dollars(*options):
    said = subprocess.check_output([binary(), "cost", "--json", *options], timeout=SECONDS_MAX)
    return json.loads(said)["dollars_per_month"]


class CostOptions(BentStoreCase):
    def test_google_bills_flushes_and_merges_for_a_week_after_their_deletion(self):
        load = ["--store", "gcs", "--load", "50MB", "--retention", "1d"]
        one_day = 0.05 * 86_400 * 0.02
        self.assertAlmostEqual(dollars(*load)["storage"], (7 + 1 + 7) * one_day)
        self.assertAlmostEqual(dollars(*load, "--kept-after-delete", "0s")["storage"], one_day)

    def test_a_call_of_kms_costs_more_than_a_read(self):
        self.assertAlmostEqual(dollars("--kms-per-request")["reads"] / dollars()["reads"], 8.5)

    def test_a_broker_may_be_named_without_a_scheme(self):
        address = self.broker_on(MemoryS3()).admin.removeprefix("http://")
        self.assertEqual(dollars("--admin", address, "--seconds", "1")["storage"], 0)


if __name__ == "__main__":
    unittest.main()
