"""Zones as network namespaces, with an interface at which the bytes that leave a zone for another one are counted.

Each zone has one address and two interfaces. `across` leads to a bridge that joins the zones, and `store` leads to the
store, whose bytes cost nothing. Bridge and store are in a namespace too, so the machine's own network is not changed.
"""
import contextlib
import ctypes
import json
import os
import subprocess
import unittest

from harness import installs

STORE_HOST = "10.77.1.1"
CLONE_NEWNET = 0x40000000


def _enter(file):
    if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


class Namespace:
    """`test` removes it at its end, or is skipped where namespaces cannot be made."""

    def __init__(self, test, name, host):
        self.name = f"weir-{os.getpid()}-{name}"
        self.host = host
        made = subprocess.run([installs.need("ip", "iproute2"), "netns", "add", self.name], capture_output=True, text=True)
        if made.returncode != 0:
            raise unittest.SkipTest(f"network namespaces are not permitted here; they need root: {made.stderr.strip()}")
        test.addCleanup(subprocess.run, ["ip", "netns", "delete", self.name], check=True)
        self.ip("link set lo up")

    def ip(self, command):
        return subprocess.run(["ip", "-n", self.name, *command.split()], stdout=subprocess.PIPE, check=True).stdout

    @contextlib.contextmanager
    def entered(self):
        """The sockets and processes that this thread makes meanwhile belong to the namespace."""
        with open("/proc/thread-self/ns/net") as home, open(f"/run/netns/{self.name}") as away:
            _enter(away)
            try:
                yield
            finally:
                _enter(home)

    def sent_across(self):
        """Bytes and packets so far, headers included."""
        sent = json.loads(self.ip("-json -statistics link show across"))[0]["stats64"]["tx"]
        return sent["bytes"], sent["packets"]


def build(test, names):
    """The namespace of the store, and {name: namespace} of the zones."""
    hub = Namespace(test, "store", STORE_HOST)
    hub.ip(f"address add {STORE_HOST}/32 dev lo")
    hub.ip("link add zones type bridge")
    hub.ip("link set zones up")
    zones = {}
    for number, name in enumerate(names, 1):
        zone = zones[name] = Namespace(test, name, f"10.77.0.{number}")
        for interface in ("across", "store"):
            hub.ip(f"link add {interface}-{name} type veth peer name {interface} netns {zone.name}")
            hub.ip(f"link set {interface}-{name} up")
            zone.ip(f"link set {interface} up")
        hub.ip(f"link set across-{name} master zones")
        hub.ip(f"route add {zone.host}/32 dev store-{name} src {STORE_HOST}")
        zone.ip(f"address add {zone.host}/24 dev across")
        zone.ip(f"route add {STORE_HOST}/32 dev store src {zone.host}")
    return hub, zones
