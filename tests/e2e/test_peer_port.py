"""The port for other brokers, with real processes: who gets in, who hears of it, and what it shows of a death."""
import contextlib
import re
import socket
import ssl
import struct
import urllib.request

from commands import Commands, run
from harness.broker import free_port
from harness.case import BrokerCase
from harness.certificates import Authority
from harness.stores import ProxiedStore
from harness.wait import until

SECONDS_MAX = 30
REFUSAL = 2


def hello(version=1):
    """A hello whose cluster and brokers are all zeros (docs/formats/peer-link.md)."""
    body = struct.pack(">HH", version, version) + bytes(48)
    return struct.pack(">IIBB", len(body), 0, 0, 0) + body


def rest_of(connection):
    data = b""
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        while part := connection.recv(4096):
            data += part
    return data


def metric(broker, series):
    with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=SECONDS_MAX) as page:
        return int(re.search(rf"^{re.escape(series)} (\d+)$", page.read().decode(), re.MULTILINE)[1])


class BadInput(BrokerCase, Commands):
    def setUp(self):
        super().setUp()
        self.port = free_port()
        self.broker = self.fleet.broker(options=["--peer", f"127.0.0.1:{self.port}"])

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.port), timeout=SECONDS_MAX)

    def tls(self, with_key=True):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        if with_key:
            context.load_cert_chain(*Authority(self.fleet.work).issue("stranger"))
        return context

    def assert_rejected(self, messages, reason, context=None):
        """Each message has a connection of its own; all are counted, and one line is logged. Gives the last answer."""
        for message in messages:
            with context.wrap_socket(self.connect()) if context else self.connect() as connection:
                with contextlib.suppress(ConnectionError, ssl.SSLError):
                    connection.sendall(message)
                answer = rest_of(connection)
        self.assert_logged(len(messages), reason)
        return answer

    def assert_logged(self, count, reason):
        until(lambda: metric(self.broker, "weir_peer_connections_rejected_total") == count, SECONDS_MAX, "rejections")
        self.create()
        self.broker.stop()
        [line] = [line for line in self.broker.log().splitlines() if " peer_rejected " in line]
        self.assertIn(reason, line)

    def test_an_http_client(self):
        self.assert_rejected([b"GET /metrics HTTP/1.1\r\n\r\n", b"POST / HTTP/1.1\r\n\r\n"], "an HTTP client")

    def test_a_kafka_client(self):
        self.assert_rejected([struct.pack(">ihhih", 10, 18, 0, 1, 0)] * 3, "a Kafka client")

    def test_tls_without_a_key(self):
        self.assert_rejected([hello()] * 3, "certificate", self.tls(with_key=False))

    def test_a_broker_of_another_cluster(self):
        answer = self.assert_rejected([hello()] * 3, "another cluster", self.tls())
        self.assertEqual(answer[9], REFUSAL)
        self.assertIn(b"another cluster", answer)

    def test_another_version(self):
        self.assertIn(b"version 1", self.assert_rejected([hello(2)] * 3, "does not speak version 1", self.tls()))

    def test_a_huge_frame_before_the_hello(self):
        self.assert_rejected([struct.pack(">IIBB", 1 << 20, 0, 0, 0)] * 3, "too large", self.tls())

    def test_a_frame_that_is_cut_anywhere(self):
        context = self.tls()
        for size in range(len(hello())):
            with context.wrap_socket(self.connect()) as connection:
                connection.sendall(hello()[:size])
        self.assert_logged(len(hello()) - 1, "in the middle of a frame")

    def test_a_port_that_is_taken_ends_the_start(self):
        _, said = run("broker", "--store", "memory://", "--listen", "127.0.0.1:0", "--admin", "off",
                      "--peer", f"127.0.0.1:{self.port}", status=1)
        self.assertIn("choose another with --peer", said)


class Cluster(BrokerCase, Commands):
    def test_the_list_shows_peer_addresses_and_who_has_none(self):
        first = self.fleet.broker()
        self.broker = self.fleet.broker(options=["--peer", "off"])
        rows = self.rows("broker", "list")
        self.assertEqual([row["port"] for row in rows], [first.port, self.broker.port])
        self.assertRegex(rows[0]["peer"], r"^127\.0\.0\.1:\d+$")
        self.assertIsNone(rows[1]["peer"])
        self.assertIn("broker 2 has no peer address", self.weir("broker", "list")[1])

    def test_a_second_broker_with_the_same_peer_address_does_without(self):
        options = ["--peer", "127.0.0.1:0", "--advertise", f"peer=127.0.0.1:{free_port()}"]
        self.fleet.broker(options=options)
        self.broker = self.fleet.broker(options=options)
        self.assertEqual([row["peer"] is None for row in self.rows("broker", "list")], [False, True])
        self.assertIn("broker 1 has the same address", self.broker.log())

    def test_a_killed_broker_is_noticed_by_its_link(self):
        store = ProxiedStore()
        self.addCleanup(store.close)
        # With one identity nobody watches the address for clients, and no test waits for this session.
        options = ["--identity", "shared", "--set", "broker.session.timeout.ms=600000"]
        first, second = (self.fleet.broker(store, options) for _ in range(2))
        self.addCleanup(second.stop)
        links = 'weir_peer_links{direction="out"}'
        until(lambda: metric(second, links) == 1, SECONDS_MAX, "a link")
        # When it opens the next link, it has also seen that the first one works.
        self.addCleanup(self.fleet.broker(store, options).stop)
        until(lambda: metric(second, links) == 2, SECONDS_MAX, "another link")
        first.kill()
        until(lambda: metric(second, "weir_live_brokers") == 2, SECONDS_MAX, "the expiry")
        self.assertIn("its address refuses", "".join(broker.log() for broker in self.fleet.brokers))
