"""The two brokers that the suite can run against: one process each, empty, with the options of a scenario.

With `secure`, the tests sign in over TLS as an ordinary user. Then, and for those that make ACLs, the broker checks
rights and leaves open what no ACL names.
"""
import contextlib
import subprocess

from harness import apache
from harness.broker import binary
from harness.case import Fleet
from harness.secure import Door, SecureBroker, set_options, write_properties

import suite

USER, PASSWORD = "tester", "tester-password"
MAKE_ACLS = ("0081", "0109", "0115", "0119")
OPEN_RIGHTS = {"allow.everyone.if.no.acl.found": "true"}
OTHER_NEEDS = {"0142": {"connections.max.reauth.ms": 10_000}}


def _settings(number, scenario, secure):
    return suite.BROKER_OPTIONS[scenario] | OTHER_NEEDS.get(number, {}) | (OPEN_RIGHTS if secure or number in MAKE_ACLS else {})


def _client(door, work):
    admin = write_properties(work / suite.TOOL_SETTINGS, door.java())
    subprocess.check_output([binary(), "user", "create", USER, "-b", door.address, "--command-config", admin],
                            input=PASSWORD, text=True)
    return {"bootstrap.servers": door.address, **door.librdkafka(user=USER, password=PASSWORD)}


@contextlib.contextmanager
def weir(number, scenario, secure):
    """Gives the client's settings, the directory for files, and a function that says that these are to be kept."""
    fleet = Fleet(f"librdkafka-{number}")
    keep = []
    try:
        if secure:
            client = _client(SecureBroker(fleet, _settings(number, scenario, secure)), fleet.work)
        else:
            address = fleet.broker(options=set_options(_settings(number, scenario, secure))).address
            client = {"bootstrap.servers": address}
            if number in MAKE_ACLS:
                subprocess.check_output([binary(), "acl", "enable", "--super-user", "absent", "-b", address])
        yield client, fleet.work, lambda: keep.append(True)
    finally:
        complaints = fleet.close(bool(keep))
    if complaints:
        raise AssertionError("; ".join(complaints))


@contextlib.contextmanager
def kafka(number, scenario, secure):
    """The same with a node of Apache Kafka."""
    fleet = Fleet(f"librdkafka-{number}-kafka")
    keep = []
    try:
        door = Door(fleet.work) if secure else None
        settings = _settings(number, scenario, secure) | (apache.AUTHORIZER if number in MAKE_ACLS else {})
        with apache.Kafka(fleet.work, settings, door) as server:
            client = _client(door, fleet.work) if door else {"bootstrap.servers": server.bootstrap}
            yield client, fleet.work, lambda: keep.append(True)
    finally:
        fleet.close(bool(keep))


def attempt(tests, name, start, protocol="classic", keep_files=True, secure=False):
    """The outcome of one run against a broker of its own; a broker that misbehaved makes it a failure.

    `keep_files`: those of a run that fails.
    """
    outcome = suite.Outcome("failed", 0.0)
    number, scenario, _ = suite.split(name)
    try:
        with start(number, scenario, secure) as (client, work, keep):
            outcome = suite.run(tests, name, client, work / "test.log", protocol)
            if outcome.state == "failed" and keep_files:
                keep()
    except (AssertionError, RuntimeError) as error:
        return suite.Outcome("failed", outcome.seconds, f"the broker: {error}")
    return outcome
