"""Sign-in on the real program, with librdkafka as the client. tests/compat has the other libraries."""
import base64
import functools
import http.server
import json
import ssl
import struct
import subprocess
import threading
import time

from harness import installs
from harness.broker import BAD_LOG, free_port
from harness.case import BrokerCase
from harness.certificates import Authority
from harness.kcat import Kcat, KcatError
from harness.process import SECONDS_MAX, Process
from harness.raw import Connection, text
from harness.stores import DirectoryStore, store_of

SASL_HANDSHAKE, SASL_AUTHENTICATE, ALTER_CREDENTIALS = 17, 36, 51
# SASLprep would change this password, and librdkafka sends it as it is.
PASSWORD = "cafe\u0301,=\u2168"


class SignInCase(BrokerCase):
    needs = (installs.kcat,)

    def launch(self, *options, store=None, **environment):
        """A broker whose `sasl` is the address of a second listener."""
        address = f"127.0.0.1:{free_port()}"
        store = store or store_of(self.fleet.work, "store")
        broker = Process(self, store.url, "--listen", f"sasl_plaintext://{address}", *store.options, *options,
                         environment=store.environment | environment)
        broker.sasl = address
        return broker

    def start(self, *options, **environment):
        return self.launch(*options, **environment).until_readyz()

    def end(self, broker):
        self.assertEqual(broker.end(), 0)
        self.assertNotRegex(broker.log(), BAD_LOG)
        self.assertNotIn(PASSWORD, broker.log())

    def kcat(self, broker, *words, mechanism="SCRAM-SHA-256", password=PASSWORD, data=b""):
        return Kcat().run("-b", broker.sasl, "-X", "security.protocol=SASL_PLAINTEXT", "-X", f"sasl.mechanism={mechanism}",
                          "-X", "sasl.username=admin", "-X", f"sasl.password={password}", *words, data=data)

    def send_token(self, broker, mechanism, token):
        connection = self.enterContext(Connection(broker.sasl))
        connection.post(SASL_HANDSHAKE, 1, text(mechanism))
        self.assertEqual(connection.answer()[:2], b"\0\0")
        connection.post(SASL_AUTHENTICATE, 1, struct.pack(">i", len(token.encode())) + token.encode())
        return connection

    def offer(self, broker, mechanism, token):
        """A new connection, and the error code with which its one token was answered."""
        connection = self.send_token(broker, mechanism, token)
        return connection, struct.unpack_from(">h", connection.answer())[0]


class Passwords(SignInCase):
    def test_the_first_user_signs_in_with_each_mechanism_and_may_do_everything(self):
        broker = self.start(WEIR_ADMIN_PASSWORD=PASSWORD)
        for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"):
            self.kcat(broker, "-P", "-t", "t", "-p", "0", mechanism=mechanism, data=mechanism.encode())
        self.assertEqual(self.kcat(broker, "-C", "-t", "t", "-p", "0", "-c", "3", "-q"), b"SCRAM-SHA-256\nSCRAM-SHA-512\nPLAIN\n")
        with self.assertRaisesRegex(KcatError, "invalid credentials"):
            self.kcat(broker, "-L", "-m", "1", password="wrong")
        self.assertIn("AUTHORIZATION_FAILED", broker.weir("topic", "create", "anonymous", check=False))
        self.assertNotIn("Z warn ", broker.log())
        self.end(broker)

    def test_the_password_counts_once_and_may_come_from_a_file(self):
        path = self.fleet.work / "password"
        path.write_text(PASSWORD + "\n")
        self.end(self.start(WEIR_ADMIN_PASSWORD_FILE=str(path)))
        broker = self.start(WEIR_ADMIN_PASSWORD="another")
        self.assertEqual(self.offer(broker, "PLAIN", f"\0admin\0{PASSWORD}")[1], 0)
        self.assertEqual(self.offer(broker, "PLAIN", "\0admin\0another")[1], 58)

    def test_a_deleted_user_is_cut_off_on_another_broker(self):
        one, other = self.start(WEIR_ADMIN_PASSWORD=PASSWORD), self.start()
        admin, _ = self.offer(one, "PLAIN", f"\0admin\0{PASSWORD}")
        idle, error = self.offer(other, "PLAIN", f"\0admin\0{PASSWORD}")
        self.assertEqual(error, 0)
        # The request deletes the credential for SCRAM-SHA-256, which PLAIN tries first.
        admin.post(ALTER_CREDENTIALS, 0, b"\0" + b"\2\6admin\1\0" + b"\1\0")
        self.assertTrue(idle.closed_by_peer())
        self.assertIn("its credential was deleted", other.log())

    def test_a_broker_without_a_way_in_says_so(self):
        self.assertRegex(self.start().log(), "nobody_can_sign_in listener=SASL_PLAINTEXT .*WEIR_ADMIN_PASSWORD")

    def test_a_jaas_list_of_users_is_refused_before_the_store_is_touched(self):
        store = DirectoryStore(self.fleet.work / "store")
        broker = self.launch("--set", 'sasl.jaas.config=PlainLoginModule required user_al="hunter2";', store=store)
        self.assertEqual(broker.child.wait(SECONDS_MAX), 2)
        self.assertIn("weir user create al", broker.log())
        self.assertNotIn("hunter2", broker.log())
        self.assertEqual(list(store.path.iterdir()), [])


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def openssl(*words, data=b""):
    return subprocess.run(["openssl", *words], input=data, capture_output=True, check=True).stdout


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class OAuth(SignInCase):
    def publish(self, key_id):
        """Replaces the issuer's key, and returns a client's message with a token that the new one has signed."""
        key = self.fleet.work / f"{key_id}.pem"
        key.write_bytes(openssl("genrsa", "2048"))
        modulus = bytes.fromhex(openssl("rsa", "-in", key, "-noout", "-modulus").decode().split("=")[1])
        keys = [{"kty": "RSA", "kid": key_id, "n": base64url(modulus), "e": "AQAB"}]
        (self.fleet.work / "keys.json").write_text(json.dumps({"keys": keys}))
        parts = ({"alg": "RS256", "kid": key_id}, {"iss": "me", "aud": "weir", "sub": "al", "exp": time.time() + 600})
        signed = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        return f"n,,\1auth=Bearer {signed}.{base64url(openssl('dgst', '-sha256', '-sign', key, data=signed.encode()))}\1\1"

    def start_with_keys_at(self, url, **environment):
        return self.start("--set", f"sasl.oauthbearer.jwks.endpoint.url={url}", "--set", "sasl.oauthbearer.expected.issuer=me",
                          "--set", "sasl.oauthbearer.expected.audience=weir", no_proxy="127.0.0.1", **environment)

    def follows_a_rotation(self, url, **environment):
        old = self.publish("old")
        broker = self.start_with_keys_at(url, **environment)
        self.assertEqual(self.offer(broker, "OAUTHBEARER", old)[1], 0)
        self.assertEqual(self.offer(broker, "OAUTHBEARER", self.publish("new"))[1], 0)
        self.end(broker)

    def test_keys_come_from_a_file(self):
        self.follows_a_rotation(f"file://{self.fleet.work}/keys.json")

    def serve_keys(self, authority=None):
        """Returns their URL, which is one of https if an authority is there to sign a certificate."""
        files = functools.partial(QuietFiles, directory=self.fleet.work)
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), files))
        if authority:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(*authority.issue("issuer"))
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"{'https' if authority else 'http'}://127.0.0.1:{server.server_port}/keys.json"

    def test_keys_come_from_a_web_server(self):
        self.follows_a_rotation(self.serve_keys())

    def test_keys_come_over_https(self):
        authority = Authority(self.fleet.work)
        self.follows_a_rotation(self.serve_keys(authority), SSL_CERT_FILE=str(authority.pem))

    def test_keys_of_a_server_with_a_foreign_certificate_let_nobody_in(self):
        token = self.publish("key")
        url = self.serve_keys(Authority(self.fleet.work, "foreign"))
        broker = self.start_with_keys_at(url, SSL_CERT_FILE=str(Authority(self.fleet.work).pem))
        self.assertTrue(self.send_token(broker, "OAUTHBEARER", token).closed_by_peer())
        self.assertRegex(broker.log(), "jwks_unavailable .*not trusted.*SSL_CERT_FILE")
