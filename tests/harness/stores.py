"""Where the brokers of a test keep their data.

WEIR_TEST_STORE says what kind of store the whole run uses: `file` (the default, a directory of the test) or `s3` (a
prefix in a bucket of one versitygw, which the first test that needs it starts and which ends with the process). With
`gateway` the brokers are gateways before a NATS server of the test, and with `gateway-cluster` before three of them.
"""
import atexit
import os
import pathlib

from harness import nats, s3
from harness.fault_proxy import FaultProxy
from harness.memory_s3 import MemoryS3


class Store:
    environment = {}
    options = ()

    @property
    def command(self):
        """The first words of the command line that serves it."""
        return "broker", "--store", self.url


class DirectoryStore(Store):
    def __init__(self, path, query=""):
        self._query = query
        self.path = pathlib.Path(path)
        self.path.mkdir(exist_ok=True)

    @property
    def url(self):
        return f"file://{self.path}{self._query}"


class S3Store(Store):
    # Over S3 a dead broker is given minutes, for the price of vouchers; no test waits so long.
    options = ("--set", "broker.session.timeout.ms=9000")

    def __init__(self, server, prefix):
        self.url = server.url(prefix)
        self.environment = server.environment


class ProxiedStore(S3Store):
    """A store for tests of outages: `server` holds it in memory, and `proxy` has the switches. Close it after its brokers."""

    def __init__(self):
        self.server = MemoryS3()
        self.proxy = FaultProxy(self.server.port, seed=0)
        super().__init__(self.server, "cluster")
        self.url = self.url.replace(self.server.endpoint, self.proxy.endpoint)

    def close(self):
        self.proxy.close()
        self.server.stop()


class Streams(Store):
    """The streams of a Server or Cluster of harness.nats, which gateways serve."""

    def __init__(self, url):
        self.url = url

    @property
    def command(self):
        return "gateway", "--nats", self.url


_shared = []
_nats_servers = {}


def _shared_server():
    if not _shared:
        server = s3.Versitygw()
        server.start()
        atexit.register(server.stop)
        _shared.append(server)
    return _shared[0]


def store_of(work, name):
    """The store `name` of the test that works in the directory `work`; the same for the same names.

    A store that the test has made itself may stand in the place of a name.
    """
    if not isinstance(name, str):
        return name
    kind = os.environ.get("WEIR_TEST_STORE") or "file"
    if kind == "file":
        return DirectoryStore(work / name)
    if kind == "s3":
        return S3Store(_shared_server(), f"{work.name}/{name}")
    if kind in ("gateway", "gateway-cluster"):
        servers = _nats_servers.setdefault(work, {})
        if name not in servers:
            servers[name] = nats.Server() if kind == "gateway" else nats.Cluster()
            servers[name].start()
        return Streams(servers[name].url)
    raise AssertionError(f"WEIR_TEST_STORE is file, s3, gateway or gateway-cluster, not {kind!r}")


def release(work):
    """Stops the servers that were started for the stores of that test alone."""
    for server in _nats_servers.pop(work, {}).values():
        server.stop()
