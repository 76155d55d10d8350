"""What the tests of this folder share: a class for each release of the NATS server, and a test with such a server."""
import os
import sys
import unittest.mock
import urllib.error
import urllib.request

from e2e.commands import Commands
from harness import nats, raw, raw_produce
from harness.case import BrokerCase, failed
from harness.old_gateway import OldGateway
from harness.stores import Streams
from harness.wait import until

SECONDS_MAX = 90
NO_REBALANCE_DELAY = ("--set", "group.initial.rebalance.delay.ms=0")


def rerun(base, module, versions=nats.VERSIONS, store="file", without=()):
    """Adds to `module` one class with the tests of `base` for each version, as in AdminOn2_9."""
    for version in versions:
        def set_up_class(cls, version=version):
            cls.enterClassContext(unittest.mock.patch.dict(os.environ, WEIR_TEST_NATS=version, WEIR_TEST_STORE=store))
            nats.program()
            super(cls, cls).setUpClass()

        name = f"{base.__name__}On{version.replace('.', '_')}"
        members = {"__module__": module, "setUpClass": classmethod(set_up_class), **dict.fromkeys(without)}
        setattr(sys.modules[module], name, type(name, (base,), members))


def on_both_servers(base):
    """Replaces the class that it decorates."""
    rerun(base, base.__module__)


def on_newest_server(base):
    rerun(base, base.__module__, nats.VERSIONS[-1:])


def page(broker, path):
    """Status and text in one, as in "200 ready"."""
    try:
        answer = urllib.request.urlopen(f"{broker.admin}{path}", timeout=SECONDS_MAX)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    with answer:
        return f"{answer.status} {answer.read().decode().strip()}"


def values(first, end):
    return [b"%d" % number for number in range(first, end)]


class NatsCase(Commands, BrokerCase):
    def setUp(self):
        # Registered first, so that the servers outlive the brokers.
        self._servers = []
        self.addCleanup(self._stop_servers)
        super().setUp()

    def _stop_servers(self):
        for server in self._servers:
            if failed(self) and self.fleet.work.exists():
                for one in getattr(server, "servers", [server]):
                    (self.fleet.work / f"{one.name}.log").write_text(one.log())
            server.stop()

    def start_nats(self, kind=nats.Server, sign_in=None, **settings):
        """Sets `server`, `bus`, which is a client of it, and `old`, which writes as the old gateway does."""
        self.server = kind(**settings)
        self._servers.append(self.server)
        self.server.start()
        self.connect(**sign_in or {})

    def connect(self, **sign_in):
        self.bus = self.enterContext(self.server.client(**sign_in))
        self.old = OldGateway(self.bus)

    def gateway(self, *options, url=None):
        """The newest one is `broker`, which weir's commands ask."""
        self.broker = self.fleet.broker(Streams(url or self.server.url), [*NO_REBALANCE_DELAY, *options])
        return self.broker

    def await_ready(self, ready=True):
        """Returns what /readyz says."""
        return until(lambda: (text := page(self.broker, "/readyz")).startswith("200") == ready and text, SECONDS_MAX,
                     f"a broker that is {'' if ready else 'not '}ready")

    def try_produce(self, topic, batch, broker=None):
        """Error code and base offset."""
        with raw.Connection((broker or self.broker).address, SECONDS_MAX) as connection:
            return raw_produce.produce(connection, topic, batch)

    def read(self, topic, *options):
        """(offset, value) of each record, for values of one line."""
        lines = self.weir("consume", topic, "--print", "offset", *options)[0].splitlines()
        return [(int(offset), value.encode()) for offset, value in (line.split("\t", 1) for line in lines)]
