"""franz-go's own test of transactions, which speaks the second protocol.

TestTxnEtl copies records through three topics, with groups whose members come and go and abort, once for each of six
kinds of group. WEIR_RECORDS sets the number of records; franz-go's own default is 500,000.
"""
import os
import re
import subprocess
import unittest

from harness import installs
from harness.case import BrokerCase

RECORDS = os.environ.get("WEIR_RECORDS", "50000")
KINDS = ["range", "cooperative-sticky", "range/848", "sticky/848", "cooperative-sticky/static", "sticky/848/static"]


class FranzGo(BrokerCase):
    needs = (installs.franz_go_tests,)

    def test_txn_etl_on_two_brokers(self):
        seeds = ",".join(self.fleet.broker().address for _ in range(2))
        with open(self.fleet.work / "franz-go.log", "w") as log:
            done = subprocess.run([installs.franz_go_tests(), "-test.run=^TestTxnEtl$", "-test.v", "-test.timeout=15m"],
                                  env={**os.environ, "KGO_SEEDS": seeds, "KGO_TEST_RF": "1", "KGO_TEST_RECORDS": RECORDS},
                                  stdout=subprocess.PIPE, stderr=log, text=True)
        self.assertEqual(done.returncode, 0, done.stdout)
        # It skips what a broker does not offer, and after some errors it passes without having checked the records.
        self.assertCountEqual(re.findall(r"--- PASS: TestTxnEtl/(\S+)", done.stdout), KINDS, done.stdout)
        self.assertNotIn("skipping validation", done.stdout)


if __name__ == "__main__":
    unittest.main()
