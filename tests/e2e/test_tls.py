"""Listeners and admin pages with TLS, met by kcat and by Python's own TLS."""

import base64
import contextlib
import http.client
import socket
import ssl
import struct
import subprocess

from harness import installs
from harness.broker import binary, free_port
from harness.case import BrokerCase
from harness.certificates import Authority, openssl
from harness.kcat import Kcat, KcatError
from harness.process import Process
from harness.wait import until

API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)


class TlsCase(BrokerCase):
    needs = (installs.kcat,)

    def setUp(self):
        super().setUp()
        self.authority = Authority(self.fleet.work)
        self.pem, self.key = self.authority.issue("broker")
        self.port = free_port()
        self.files = ("--tls-cert", self.pem, "--tls-key", self.key)
        self.trusting = ssl.create_default_context(cafile=self.authority.pem)

    def start(self, *options):
        return Process(self, "memory://", "--listen", f"ssl://127.0.0.1:{self.port}", *options).until_readyz()

    def kcat_words(self, client=None):
        settings = ["security.protocol=ssl", f"ssl.ca.location={self.authority.pem}", "message.timeout.ms=20000"]
        if client:
            settings += [f"ssl.certificate.location={client[0]}", f"ssl.key.location={client[1]}"]
        return ["-b", f"127.0.0.1:{self.port}", *(word for setting in settings for word in ("-X", setting))]

    def assert_round_trip(self, client=None):
        data = b"".join(self.random.randbytes(size).hex().encode() + b"\n" for size in (1, 8_192, 400_000, 3))
        Kcat().run(*self.kcat_words(client), "-P", "-t", "t", data=data)
        self.assertTrue(Kcat().run(*self.kcat_words(client), "-C", "-t", "t", "-e", "-q") == data)

    def assert_logs(self, broker, text):
        until(lambda: text in broker.log(), 30, f"{text!r} in the log")

    def connect(self):
        plain = socket.create_connection(("127.0.0.1", self.port), timeout=30)
        return self.enterContext(self.trusting.wrap_socket(plain, server_hostname="localhost"))


class Listeners(TlsCase):
    def test_records_pass_with_pem_files(self):
        self.start(*self.files)
        self.assert_round_trip()

    def test_a_file_of_kafka_with_pkcs12_and_inline_pem_names_the_client(self):
        ca = self.authority.pem.read_text().strip().replace("\n", " \\\r\n  ")
        settings = self.fleet.work / "server.properties"
        settings.write_text(
            f"listener.name.ssl.ssl.keystore.location={self.authority.pkcs12('broker', 'pass-word')}\r\n"
            "listener.name.ssl.ssl.keystore.password=pass-word\r\nssl.keystore.type=PKCS12\r\n"
            f"ssl.truststore.certificates={ca}\r\nssl.client.auth=required\r\n"
            "ssl.principal.mapping.rules=RULE:^CN=(.*),O=shop$/$1/L\r\n"
        )
        broker = self.start("--config-file", settings)
        self.assert_round_trip(self.authority.issue("alice", "/O=shop/CN=Alice"))
        self.assert_logs(broker, "changed principal=User:alice ")
        for client, reason in ((None, "did not return a certificate"), (self.authority.issue("bob"), "'CN=bob'")):
            with self.assertRaises(KcatError):
                Kcat().run(*self.kcat_words(client), "-L", "-m", "1")
            self.assert_logs(broker, reason)
        self.assertNotIn("pass-word", broker.log())

    def test_a_client_on_the_wrong_kind_of_port_leaves_a_clear_line(self):
        broker = self.start(*self.files)
        with socket.create_connection(("127.0.0.1", self.port)) as plain:
            plain.sendall(API_VERSIONS)
            self.assert_logs(broker, "this port needs TLS")
        self.port = int(broker.address.split(":")[1])
        with self.assertRaises(OSError):
            self.connect()
        self.assert_logs(broker, "TLS on a plaintext listener")

    def test_a_silent_peer_does_not_hold_up_the_end(self):
        broker = self.start(*self.files)
        with socket.create_connection(("127.0.0.1", self.port)):
            self.connect()
            self.assertEqual(broker.end(), 0)
        self.assertNotIn("drain_incomplete", broker.log())

    def test_a_wrong_set_up_ends_the_start_with_the_remedy(self):
        jks = self.fleet.work / "broker.jks"
        jks.write_bytes(b"\xfe\xed\xfe\xed\0\0\0\2")
        for options, advice in (
            ((), "--tls-cert FILE"),
            (("--tls-cert", "absent.pem"), "cannot read absent.pem"),
            (("--set", f"ssl.keystore.location={jks}"), "keytool -importkeystore"),
            ((*self.files, "--set", "listener.name.sll.ssl.client.auth=required"), "names no listener"),
        ):
            command = [binary(), "--store", "memory://", "--listen", "ssl://127.0.0.1:0", "--admin", "off", *options]
            done = subprocess.run(command, capture_output=True, text=True, timeout=30, check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(advice, done.stderr)


class Swap(TlsCase):
    def name_shown(self):
        return self.connect().getpeercert()["subject"][0][0][1]

    def test_certificates_change_under_load_and_no_connection_breaks(self):
        broker = self.start(*self.files)
        self.assertRegex(broker.page("/metrics"), r'weir_tls_certificate_days_left\{listener="SSL"\} (89|90)')
        words = [installs.kcat(), *self.kcat_words(), "-P", "-t", "t"]
        producer = self.enterContext(subprocess.Popen(words, stdin=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(producer.kill)
        held, sent = self.connect(), []

        def under_load(condition):
            sent.append(b"%d %s\n" % (len(sent), b"x" * 50_000))
            producer.stdin.write(sent[-1])
            return condition()

        new_pem, new_key = self.authority.issue("renewed", days=5)
        new_pem.replace(self.pem)
        until(lambda: under_load(lambda: "does not belong" in broker.log()), 30, "a warning of the old key")
        self.assertEqual(self.name_shown(), "broker")
        new_key.replace(self.key)
        until(lambda: under_load(lambda: self.name_shown() == "renewed"), 30, "the new certificate")
        self.assertEqual(producer.communicate(timeout=60)[1], b"")
        held.sendall(API_VERSIONS)
        self.assertEqual(held.recv(8)[4:], b"\0\0\0\1")
        self.assertTrue(Kcat().run(*self.kcat_words(), "-C", "-t", "t", "-e", "-q") == b"".join(sent))
        self.assert_logs(broker, "warn certificate_expires listener=SSL days_left=")

    def test_an_expired_certificate_does_not_replace_a_valid_one(self):
        broker = self.start(*self.files)
        stale = self.fleet.work / "stale.pem"
        openssl("x509", "-in", self.pem, "-signkey", self.key, "-days", "-1", "-out", stale)
        stale.replace(self.pem)
        self.assert_logs(broker, "has expired")
        self.assertEqual(self.name_shown(), "broker")


class AdminPages(TlsCase):
    def start_pages(self, address, *options):
        broker = Process(self, "memory://", "--admin", f"{address}:{self.port}", *options)
        self.assert_logs(broker, "weir ready")
        return broker

    def get(self, path, headers=None, context=None):
        kind = {"context": context} if context else {}
        make = http.client.HTTPSConnection if context else http.client.HTTPConnection
        with contextlib.closing(make("127.0.0.1", self.port, timeout=30, **kind)) as connection:
            connection.request("GET", path, headers=headers or {})
            answer = connection.getresponse()
            return f"{answer.status} {answer.read().decode()}"

    def test_they_are_served_over_tls_to_their_own_names(self):
        self.start_pages("https://127.0.0.1", *self.files, "--admin-host", "pages.example")
        self.assertRegex(self.get("/debug/state", {"Host": "pages.example"}, self.trusting), r"^200 \{")
        self.assertRegex(self.get("/debug/state", {"Host": "other.example"}, self.trusting), "^403 .*--admin-host")

    def test_on_the_default_address_all_pages_are_open(self):
        self.start_pages("localhost")
        for path in ("/", "/debug/state", "/debug/decisions", "/debug/transactions"):
            self.assertRegex(self.get(path), "^200 ")

    def test_on_all_addresses_only_health_and_metrics_are_open(self):
        self.start_pages("*")
        for path in ("/healthz", "/readyz", "/metrics"):
            self.assertRegex(self.get(path, {"Host": "any.example"}), "^200 ")
        self.assertRegex(self.get("/debug/state"), "^403 .*--admin-auth users")

    def test_users_sign_in_with_their_password(self):
        def as_admin(password):
            credentials = base64.b64encode(f"admin:{password}".encode()).decode()
            return self.get("/debug/state", {"Authorization": f"Basic {credentials}"}, self.trusting)

        sasl = ("--listen", "sasl_ssl://127.0.0.1:0", "--admin-password", "right")
        broker = self.start_pages("https://127.0.0.1", *self.files, *sasl, "--admin-auth", "users")
        self.assertRegex(as_admin("right"), r"^200 \{")
        self.assertRegex(as_admin("wrong"), "^401 ")
        self.assert_logs(broker, "sign_in_failed user=admin ")
        self.assertRegex(self.get("/debug/state", context=self.trusting), "^401 ")
