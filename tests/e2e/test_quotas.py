"""A real client under a quota: it is told to wait, cannot be done sooner than the quota allows, and loses nothing."""
import struct
import subprocess
import time

from harness import installs
from harness.case import BrokerCase
from harness.raw import Connection, text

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

    def limit(self, broker, key):
        """Sets a quota of RATE for the client id "slow"."""
        entity = struct.pack(">i", 1) + text("client-id") + text("slow")
        change = struct.pack(">i", 1) + text(key) + struct.pack(">d?", RATE, False)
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
