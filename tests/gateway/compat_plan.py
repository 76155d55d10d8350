"""Which tests of tests/compat do not run against a gateway, and why. All the others do."""
import importlib
import unittest

from harness.broker import ROOT

# By the words with which docs/nats.md names what a gateway lacks. Each entry is a module, a class or a test.
LEFT_OUT = {
    "transactions": (
        "test_transactions",
        "test_transaction_tools",
        "test_admin_tools.AdminTools.test_the_second_protocol_of_transactions_is_a_feature",
        "test_tools.Tools.test_api_versions_of_transactions_are_those_of_kafka",
    ),
    "compacted topics": (
        "test_admin.Admin.test_records_of_a_compacted_topic_are_not_deleted",
        "test_admin.Admin.test_the_cleanup_policy_is_changed_as_a_list",
        "test_errors.Errors.test_a_record_without_key_on_a_compacted_topic",
        "test_tools.Tools.test_a_topic_config_that_is_a_list_is_set_and_shown",
    ),
}
# These start `weir broker` on a store of their own, so they would pass without meeting a gateway.
OF_BROKERS_ALONE = ("test_outage", "test_security_page")
# These ask for three replicas.
ON_THREE_SERVERS = ("test_admin", "test_tools")


def classes():
    """(module, class, names of its tests) for all of tests/compat/test_*.py."""
    for path in sorted(ROOT.glob("tests/compat/test_*.py")):
        module = importlib.import_module(f"compat.{path.stem}")
        for kind in vars(module).values():
            if isinstance(kind, type) and issubclass(kind, unittest.TestCase) and kind.__module__ == module.__name__:
                yield path.stem, kind, unittest.TestLoader().getTestCaseNames(kind)


def is_left_out(name):
    entries = (*OF_BROKERS_ALONE, *(entry for entries in LEFT_OUT.values() for entry in entries))
    return any(f"{name}.".startswith(f"{entry}.") for entry in entries)
