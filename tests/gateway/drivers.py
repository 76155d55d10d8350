"""Runs the cases of the C++ test programs that need a real server."""
import os
import re
import subprocess

from gateway_case import NatsCase
from harness.broker import ROOT

BUILD = ROOT / "build" / os.environ.get("WEIR_PRESET", "release")
SECONDS_MAX = 600
CLIENT = ("weir_nats_test", "Nats/Contract.*/server")
LOG = ("weir_commitlog_nats_test", "Real*")
STORE = ("weir_objstore_nats_test", "Real*")


class Drivers(NatsCase):
    def check(self, program, cases, **settings):
        variables = {f"WEIR_TEST_NATS_{name}": str(value) for name, value in {"URL": self.server.url, **settings}.items()}
        done = subprocess.run([BUILD / program, f"--gtest_filter={cases}"], capture_output=True, text=True, errors="replace",
                              timeout=SECONDS_MAX, env=os.environ | variables)
        self.assertEqual(done.returncode, 0, done.stdout[-6000:] + done.stderr[-2000:])
        passed = int(re.search(r"\[  PASSED  \] (\d+) test", done.stdout)[1])
        self.assertGreater(passed, 5, "the cases for a server did not run")
        print(f"{passed} cases ... ", end="", flush=True)
