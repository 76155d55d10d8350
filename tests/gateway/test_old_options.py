"""A deployment of the old gateway keeps its options, variables and admin pages."""
import json
import os
import subprocess
import types
import urllib.request

from gateway_case import SECONDS_MAX, NatsCase, on_newest_server, page, values
from harness import installs
from harness.broker import READY, binary, free_port
from harness.kcat import Kcat
from harness.nats_keys import Operator
from harness.old_gateway import WEEK_NS, stream_of
from harness.wait import Lines, until

HOUR_NS = 3600 * 10**9


@on_newest_server
class OldOptions(NatsCase):
    needs = (installs.kcat,)

    def as_before(self, *options, **variables):
        port, admin = free_port(), free_port()
        with open(self.fleet.work / "gateway.log", "ab") as log:
            process = self.enterContext(subprocess.Popen(
                [binary(), "gateway", "--pubsub-url", self.server.url, "--port", str(port), "--admin-port", str(admin), *options],
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log, text=True, env=os.environ | variables))
        self.addCleanup(process.kill)
        Lines(process.stdout).find(READY.match, SECONDS_MAX, "the ready line")
        self.broker = types.SimpleNamespace(address=f"127.0.0.1:{port}", admin=f"http://127.0.0.1:{admin}", port=port)

    def config(self, topic, *names):
        config = self.bus.stream(stream_of(topic))["config"]
        return tuple(config[name] for name in names)

    def limits(self, topic):
        return self.config(topic, "max_age", "max_bytes")

    def test_the_command_line_of_the_old_gateway(self):
        operator = Operator(self.fleet.work)
        self.start_nats(sign_in={"user": operator.user()}, **operator.settings())
        self.as_before("--pubsub-creds", operator.user().write(self.fleet.work / "user.creds"), "--host", "localhost",
                       "--node-id", "7", "--replicas", "1", "--storage", "memory", "--retention", "48h0m0s",
                       "--retention-bytes", "1048576")
        self.weir("topic", "create", "t")
        self.assertEqual(self.config("t", "subjects", "storage", "discard", "max_age", "max_bytes"),
                         (["kafka-t-0.data"], "memory", "old", 48 * HOUR_NS, 1 << 20))
        metadata = json.loads(Kcat().run("-L", "-J", "-b", self.broker.address))
        self.assertEqual(metadata["brokers"], [{"id": 7, "name": f"localhost:{self.broker.port}"}])
        self.assertRegex(page(self.broker, "/healthz"), "^200")

    def test_retention_of_zero_is_the_default_and_a_negative_one_no_limit(self):
        self.start_nats()
        for topic, (age, size), expected in (("set", ("2h", "5000000"), (2 * HOUR_NS, 5_000_000)),
                                             ("zero", ("0", "0"), (WEEK_NS, 256 << 20)), ("negative", ("-1s", "-1"), (0, -1))):
            with self.subTest(topic):
                self.as_before("--host", "127.0.0.1", CLOUD_KAFKA_RETENTION=age, CLOUD_KAFKA_RETENTION_BYTES=size)
                self.weir("topic", "create", topic)
                self.assertEqual(self.limits(topic), expected)

    def test_only_streams_without_any_limit_get_the_retention_at_the_start(self):
        self.start_nats()
        self.old.create("free", max_age=0, max_bytes=-1, description="kept")
        self.old.create("bound", max_age=HOUR_NS, max_bytes=-1)
        self.gateway()
        until(lambda: self.limits("free") == (WEEK_NS, 256 << 20), SECONDS_MAX, "the default limits")
        self.assertEqual((self.limits("bound"), self.config("free", "description")), ((HOUR_NS, -1), ("kept",)))
        self.weir("topic", "alter", "bound", "--config", "retention.ms=7200000", "--config", "retention.bytes=9000000")
        self.assertEqual(self.limits("bound"), (2 * HOUR_NS, 9_000_000))

    def test_the_admin_pages_of_the_old_gateway(self):
        self.start_nats()
        self.old.create("orders", 2)
        self.old.append("orders", values(0, 4321))
        self.old.commit("billing", "orders", 1234)
        self.gateway()
        with urllib.request.urlopen(f"{self.broker.admin}/", timeout=SECONDS_MAX) as answer:
            self.assertEqual(answer.url, f"{self.broker.admin}/v1/stream/")
        self.assertRegex(page(self.broker, "/v1/stream/status"), rf"(?s)^200 .*{self.server.port}")
        self.assertRegex(page(self.broker, "/v1/stream/topics"), r'(?s)^200 .*"orders".*\b4321\b')
        self.assertRegex(page(self.broker, "/v1/stream/groups"), r'(?s)^200 .*"billing".*\b1234\b')
