"""What tests share that run the real program on a MemoryS3 with habits of its own."""
import os
import subprocess

from harness.broker import binary
from harness.case import BrokerCase
from harness.stores import S3Store

SECONDS_MAX = 90


class BentStoreCase(BrokerCase):
    def broker_on(self, server, query="", options=(), partitions=1):
        """A running broker that has the topic `t`."""
        self.addClassCleanup(server.stop)
        store = S3Store(server, "")
        store.url += query
        broker = self.fleet.broker(store, options)
        self.weir(broker, "topic", "create", "t", "--partitions", str(partitions))
        return broker

    def weir(self, broker, *words, text=""):
        """The output of a command that must succeed."""
        where = ["--store", broker.store.url] if words[0] == "verify" else ["--bootstrap", broker.address]
        done = subprocess.run([binary(), *words, *where], input=text, capture_output=True, text=True, timeout=SECONDS_MAX,
                              env={**os.environ, **broker.store.environment}, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def assert_keeps_a_record(self, broker):
        self.weir(broker, "produce", "t", text="kept\n")
        broker.kill()
        broker.start()
        self.assertEqual(self.weir(broker, "consume", "t"), "kept\n")
