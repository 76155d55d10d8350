"""A real client under a quota: it is told to wait, cannot be done sooner than the quota allows, and loses nothing."""
import re
import struct
import subprocess
import time
import urllib.request

from harness import installs
from harness.case import BrokerCase
from harness.raw import PRODUCE, Connection, text
from harness.wait import until

ALTER_CLIENT_QUOTAS = 49
RUN_SECONDS_MAX = 120
RATE = 50_000
# Windows of two seconds keep the test short.
WINDOW = ("--set", "quota.window.num=2")
LINES = b"".join(b"%04d%s\n" % (number, b"x" * 995) for number in range(300))
# A window's worth passes at once, and Kafka's windows let little more than a second one follow within their length.
SECONDS_MIN = 2


class Quotas(BrokerCase):
    needs = (installs.kcat,)

    def limit(self, broker, key, rate=RATE):
        """Sets a quota for the client id "slow"."""
        entity = struct.pack(">i", 1) + text("client-id") + text("slow")
        change = struct.pack(">i", 1) + text(key) + struct.pack(">d?", rate, False)
        with Connection(broker.address) as connection:
            connection.post(ALTER_CLIENT_QUOTAS, 0, struct.pack(">i", 1) + entity + change + b"\0")
            self.assertEqual(struct.unpack_from(">iih", connection.answer()), (0, 1, 0))

    def kcat(self, broker, client_id, *words, data=b""):
        """What kcat printed, whether a broker told it to wait, and the seconds that it took."""
        began = time.monotonic()
        done = subprocess.run([installs.kcat(), "-b", broker.address, "-t", "t", "-X", f"client.id={client_id}", *words],
                              input=data, capture_output=True, timeout=RUN_SECONDS_MAX, check=True)
        return done.stdout, b"throttled" in done.stderr, time.monotonic() - began

    def produce(self, broker, client_id):
        return self.kcat(broker, client_id, "-P", "-X", "batch.size=10000", "-X", "max.in.flight=1", data=LINES)

    def throttle_of(self, broker, size):
        """The milliseconds that "slow" is told to wait after a Produce of about this size, which names no topic."""
        with Connection(broker.address) as connection:
            header = struct.pack(">hhi", PRODUCE, 3, 0) + text("slow")
            connection.send_bytes(header + text("x" * size) + struct.pack(">hii", 1, 1000, 0), framed=True)
            return struct.unpack(">i", connection.read_frame()[-4:])[0]

    def load_writes(self, broker):
        with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=RUN_SECONDS_MAX) as page:
            return int(re.search(r"^weir_quota_load_writes_total (\d+)", page.read().decode(), re.MULTILINE)[1])

    def test_a_producer_is_slowed_down_and_others_are_not(self):
        broker = self.fleet.broker(options=WINDOW)
        self.limit(broker, "producer_byte_rate")
        self.assertFalse(self.produce(broker, "other")[1])
        _, told, seconds = self.produce(broker, "slow")
        self.assertTrue(told)
        self.assertGreater(seconds, SECONDS_MIN)
        self.assertEqual(self.kcat(broker, "slow", "-C", "-e")[:2], (LINES * 2, False))

    def test_a_consumer_is_slowed_down_and_gets_everything(self):
        broker = self.fleet.broker(options=WINDOW)
        self.limit(broker, "consumer_byte_rate")
        self.produce(broker, "slow")
        out, told, seconds = self.kcat(broker, "slow", "-C", "-e")
        self.assertEqual(out, LINES)
        self.assertTrue(told)
        self.assertGreater(seconds, SECONDS_MIN)

    def test_what_was_used_on_one_broker_is_missing_on_the_other(self):
        # The window is an hour, so nothing is forgotten however slow the machine is. It holds 3,273 bytes at once.
        options = ("--set", "quota.scope=cluster", "--set", "quota.window.size.seconds=3600")
        first, second = self.fleet.broker(options=options), self.fleet.broker(options=options)
        for broker in (first, second):
            self.limit(broker, "producer_byte_rate", 1)
        self.assertEqual(self.throttle_of(second, 1), 0)
        self.assertGreater(self.throttle_of(first, 30_000), 0)
        until(lambda: self.load_writes(first), RUN_SECONDS_MAX, "a report")
        # By themselves, these 30 requests at most would stay within the second broker's even part.
        for _ in range(30):
            if self.throttle_of(second, 1) > 0:
                return
            time.sleep(1)
        self.fail("the second broker grants the quota anew")
