"""A gateway signs in at NATS, and asks of its own clients what a broker asks."""
import json
import re
import subprocess
import time

from e2e.commands import run
from gateway_case import SECONDS_MAX, NatsCase, on_both_servers, on_newest_server, page
from harness import installs, nats
from harness.broker import ROOT
from harness.certificates import Authority
from harness.nats_keys import Operator
from harness.old_gateway import batch_of
from harness.secure import SecureBroker
from harness.stores import Streams

SECRET = "s3cr3t-of-nats"


def documented_permissions():
    page = (ROOT / "docs/nats.md").read_text()
    return {verb: json.loads(re.search(rf"{verb}: (\[[^]]*])", page)[1]) for verb in ("publish", "subscribe")}


@on_both_servers
class SignInAtNats(NatsCase):
    def works(self):
        self.weir("topic", "create", "t")
        self.weir("produce", "t", stdin=b"v\n")
        self.assertEqual(self.read("t", "--group", "g"), [(0, b"v")])
        self.assertEqual(self.old.committed("g", "t"), 1)

    def refused(self, url, *options):
        return run("gateway", "--nats", url, "--listen", "127.0.0.1:0", "--admin", "off", "--start-timeout", "2s", *options,
                   status=1)[1]

    def check_secret_in_url(self, right, wrong):
        self.assertRegex(said := self.refused(self.server.url.replace("//", f"//{wrong}@")), "(?i)authorization")
        self.gateway(url=self.server.url.replace("//", f"//{right}@"))
        self.works()
        for text in (said, self.broker.log(), page(self.broker, "/v1/stream/status")):
            self.assertNotIn(SECRET, text)

    def test_a_token(self):
        self.start_nats(sign_in={"connect": {"auth_token": SECRET}}, authorization={"token": SECRET})
        self.check_secret_in_url(SECRET, f"{SECRET}-not")

    def test_a_user(self):
        self.start_nats(sign_in={"connect": {"user": "u", "pass": SECRET}}, authorization={"user": "u", "password": SECRET})
        self.check_secret_in_url(f"u:{SECRET}", f"v:{SECRET}")

    def test_credentials_with_the_permissions_of_the_manual_over_tls(self):
        operator, authority = Operator(self.fleet.work), Authority(self.fleet.work)
        self.start_nats(sign_in={"user": operator.user(), "ca": authority.pem}, tls=nats.tls_settings(authority),
                        **operator.settings())
        creds = operator.user(**documented_permissions()).write(self.fleet.work / "user.creds")
        url = self.server.url.replace("nats://", "tls://")
        other = Authority(self.fleet.work, "other")
        self.assertIn("certificate", self.refused(url, "--nats-creds", str(creds), "--nats-ca", str(other.pem)))
        self.gateway("--nats-creds", creds, "--nats-ca", authority.pem, url=url)
        self.works()
        self.broker.stop()
        self.assertNotIn("Violation", self.server.log())


@on_newest_server
class Expiry(NatsCase):
    def test_credentials_that_expire_are_read_again(self):
        operator, creds = Operator(self.fleet.work), self.fleet.work / "user.creds"
        self.start_nats(sign_in={"user": operator.user()}, **operator.settings())
        self.old.create("t")
        self.gateway("--nats-creds", operator.user(seconds=8).write(creds))
        self.assertEqual(self.try_produce("t", batch_of([b"before"])), (0, 0))
        self.assertRegex(self.await_ready(False) + self.broker.log(), "(?i)expired")
        operator.user().write(creds)
        self.await_ready()
        self.assertEqual(self.try_produce("t", batch_of([b"after"])), (0, 1))


@on_newest_server
class Clients(NatsCase):
    needs = (installs.kcat,)

    def kcat(self, *words, password="right", data=b""):
        settings = self.door.librdkafka(user="app", password=password)
        options = [word for name, value in settings.items() for word in ("-X", f"{name}={value}")]
        done = subprocess.run([installs.kcat(), "-b", self.door.address, "-m", "2", *options, *words], input=data,
                              capture_output=True, timeout=SECONDS_MAX)
        return done.stdout, done.stderr.decode()

    def test_tls_sign_in_rights_and_quotas_hold_and_outlive_the_gateway(self):
        self.start_nats()
        self.door = SecureBroker(self.fleet, {"quota.window.num": 2}, store=Streams(self.server.url))
        self.door.weir("topic", "create", "open", "closed")
        self.door.weir("user", "create", "app", stdin="right")
        self.door.weir("acl", "create", "app", "--producer", "--consumer", "--topic", "open", "--group", "*")
        self.door.weir("quota", "set", "user/app", "--producer-byte-rate", "50000")
        self.door.broker.kill()
        self.door.broker.start()
        self.assertIn("uthentication", self.kcat("-L", password="wrong")[1])
        self.assertIn("authorization failed", self.kcat("-P", "-t", "closed", data=b"v\n")[1])
        self.assertEqual(self.old.stored("closed"), [])
        lines, began = b"".join(b"%0999d\n" % number for number in range(300)), time.monotonic()
        said = self.kcat("-P", "-t", "open", "-X", "batch.size=10000", "-X", "max.in.flight=1", data=lines)[1]
        self.assertIn("throttled", said)
        self.assertGreater(time.monotonic() - began, 2)
        self.assertEqual(self.kcat("-C", "-t", "open", "-e")[0], lines)
