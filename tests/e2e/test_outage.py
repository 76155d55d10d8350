"""What a supervisor sees of a broker whose store is away: it lives, it is not ready, and it says why."""
import signal
import time
from unittest import mock

from harness.case import BrokerCase
from harness.memory_s3 import refusal
from harness.process import SECONDS_MAX, Process
from harness.stores import ProxiedStore
from harness.wait import until


class OutageCase(BrokerCase):
    def setUp(self):
        super().setUp()
        self.store = ProxiedStore()
        self.addCleanup(self.store.close)

    def start(self, *options):
        return Process(self, self.store.url, *options, environment=self.store.environment)

    def start_with_a_record(self):
        broker = self.start().until_readyz()
        broker.weir("topic", "create", "t", "--partitions", "1")
        broker.weir("produce", "t", text="before\n")
        return broker

    def check_it_waits_and_then_serves(self, begin_outage, end_outage):
        self.assertEqual(self.start_with_a_record().end(), 0)
        begin_outage()
        broker = self.start().until_readyz("503 starting: ")
        self.assertEqual(broker.page("/healthz"), "200 ok")
        self.assertIn("\nweir_ready 0\n", broker.page("/metrics"))
        end_outage()
        broker.until_readyz().weir("produce", "t", text="after\n")
        self.assertEqual(broker.weir("consume", "t"), "before\nafter\n")
        self.assertEqual(broker.end(), 0)


class StartInAnOutage(OutageCase):
    def test_waits_for_a_store_that_refuses_everything(self):
        self.check_it_waits_and_then_serves(self.store.proxy.refuse_all, self.store.proxy.restore)

    def test_waits_for_a_store_that_cuts_connections(self):
        self.check_it_waits_and_then_serves(lambda: self.store.proxy.refuse_all("reset"), self.store.proxy.restore)

    def test_says_why_again_and_again_and_ends_on_sigterm(self):
        self.store.proxy.refuse_all()
        broker = self.start().until_readyz("SlowDown")
        until(lambda: broker.log().count("warn waiting_for_the_store") >= 2, SECONDS_MAX, "a second warning")
        self.assertEqual(broker.end(), 128 + signal.SIGTERM)


class StartInAPartialOutage(OutageCase):
    def test_waits_for_a_store_that_refuses_writes(self):
        self.check_it_waits_and_then_serves(self.store.proxy.refuse_writes, self.store.proxy.restore)

    def test_waits_for_a_log_that_cannot_be_read(self):
        self.check_it_waits_while_refused(lambda request: "/log/" in request.key, refusal(500, "InternalError"))

    def test_waits_for_a_store_that_refuses_listings(self):
        self.check_it_waits_while_refused(lambda request: "list-type" in request.query, refusal(503, "SlowDown"))

    def check_it_waits_while_refused(self, is_refused, answer):
        healthy = self.store.server.answer
        outage = mock.patch.object(self.store.server, "answer",
                                   lambda request: answer if is_refused(request) else healthy(request))
        self.check_it_waits_and_then_serves(outage.start, outage.stop)


class StoreThatHangs(OutageCase):
    def test_is_not_ready_for_as_long_as_it_lasts(self):
        broker = self.start_with_a_record()
        self.store.proxy.hang()
        broker.weir("produce", "t", "--timeout", "2s", text="during\n", check=False)
        broker.until_readyz("503 cannot commit")
        # Longer than any one request to the store is waited for.
        end = time.monotonic() + 20
        while time.monotonic() < end:
            broker.weir("produce", "t", "--timeout", "1s", text="during\n", check=False)
            self.assertRegex(broker.page("/readyz"), "^503 ")
        self.assertIn("\nweir_ready 0\n", broker.page("/metrics"))
        self.assertRegex(broker.log(), "warn not_ready reason=.cannot commit")
        self.store.proxy.restore()
        until(lambda: "info ready_again" in broker.log(), SECONDS_MAX, "the end of the outage in the log")
        broker.until_readyz().weir("produce", "t", text="after\n")
