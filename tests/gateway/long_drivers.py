"""What test_drivers.py runs, with three replicas; and the client's contract over TLS with credentials."""
import drivers
from gateway_case import on_both_servers, on_newest_server
from harness import nats
from harness.certificates import Authority
from harness.nats_keys import Operator


@on_newest_server  # weir purges no stream with replicas on 2.9.
class ThreeReplicas(drivers.Drivers):
    def setUp(self):
        super().setUp()
        self.start_nats(nats.Cluster)

    def test_the_client(self):
        self.check(*drivers.CLIENT, REPLICAS=3)

    def test_the_commit_log(self):
        self.check(*drivers.LOG, REPLICAS=3)

    def test_the_store(self):
        self.check(*drivers.STORE, REPLICAS=3)


@on_both_servers
class Secured(drivers.Drivers):
    def test_the_client(self):
        operator, authority = Operator(self.fleet.work), Authority(self.fleet.work)
        self.start_nats(sign_in={"user": operator.user(), "ca": authority.pem}, tls=nats.tls_settings(authority),
                        **operator.settings())
        self.check(*drivers.CLIENT, CA=authority.pem, CREDS=operator.user().write(self.fleet.work / "user.creds"))
