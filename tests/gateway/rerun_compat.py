"""The tests of tests/compat against `weir gateway`, on both servers; compat_plan.py names those that are left out."""
import compat_plan
from gateway_case import rerun


def add_classes():
    for module, kind, tests in compat_plan.classes():
        without = [test for test in tests if compat_plan.is_left_out(f"{module}.{kind.__name__}.{test}")]
        if without != tests:
            store = "gateway-cluster" if module in compat_plan.ON_THREE_SERVERS else "gateway"
            rerun(kind, __name__, store=store, without=without)


add_classes()
