"""The contract of the NATS client, and the conformance suites of the commit log and the store, on one server."""
import drivers
from gateway_case import on_both_servers


@on_both_servers
class OneServer(drivers.Drivers):
    def setUp(self):
        super().setUp()
        self.start_nats()

    def test_the_client(self):
        self.check(*drivers.CLIENT)

    def test_the_commit_log(self):
        self.check(*drivers.LOG)

    def test_the_store(self):
        self.check(*drivers.STORE)
