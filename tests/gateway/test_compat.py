"""A quick part of rerun_compat.py, and a check of what that leaves out."""
import unittest

import compat_plan
from compat import test_exchange
from gateway_case import rerun
from harness.broker import ROOT

rerun(test_exchange.Exchange, __name__, versions=["2.9"], store="gateway")


class Plan(unittest.TestCase):
    def test_what_is_left_out_exists_and_the_manual_gives_the_reason(self):
        names = [f"{module}.{kind.__name__}.{test}." for module, kind, tests in compat_plan.classes() for test in tests]
        manual = " ".join((ROOT / "docs/nats.md").read_text().lower().split())
        for reason, entries in compat_plan.LEFT_OUT.items():
            self.assertTrue(reason.lower() in manual, f"docs/nats.md does not mention {reason}")
            for entry in entries:
                self.assertTrue(any(name.startswith(f"{entry}.") for name in names), f"tests/compat has no {entry}")
