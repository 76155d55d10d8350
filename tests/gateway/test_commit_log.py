"""`weir broker --log nats://…`: a broker whose records lie in a directory, and whose commit log is a stream."""
from e2e.commands import numbered, run
from gateway_case import NatsCase, on_both_servers
from harness.stores import DirectoryStore


@on_both_servers
class CommitLog(NatsCase):
    def test_records_and_offsets_outlive_broker_and_server(self):
        self.start_nats()
        store, log = DirectoryStore(self.fleet.work / "store"), f"{self.server.url}/tests"
        self.broker = self.fleet.broker(store, ["--log", log, "--set", "group.initial.rebalance.delay.ms=0"])
        self.assertRegex(self.broker.log(), "(?i)warn.*replica")
        self.weir("topic", "create", "t")
        self.weir("produce", "t", "-K", ":", stdin=numbered(0, 1000))
        self.assertEqual(self.numbers("t", "--group", "g"), list(range(1000)))
        self.assertGreater(self.bus.stream("weir-log-tests")["state"]["messages"], 2)
        self.server.restart()
        self.weir("produce", "t", "-K", ":", stdin=numbered(1000, 300_000))  # Several times the size of a message.
        self.broker.kill()
        self.server.restart()
        self.broker.start()
        self.assertEqual(self.numbers("t", "--group", "g"), list(range(1000, 300_000)))
        self.broker.stop()
        run("verify", "--store", store.url, "--log", log)
