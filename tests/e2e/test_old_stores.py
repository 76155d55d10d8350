"""Stores of an earlier program (old_stores.py) open whole."""
import json
import shutil

from harness.broker import Broker
from harness.case import BrokerCase
from harness.raw import Connection
from harness.stores import DirectoryStore
from old_stores import ARCHIVES, COMMITTED, ORDERS, ask, send_order, weir

# The stores grow older with every day.
NOTHING_EXPIRES = ["--set", "offsets.retention.minutes=50000000"]


class OldStores(BrokerCase):
    def start_on(self, name):
        store = DirectoryStore(self.fleet.work / "store")
        shutil.unpack_archive(ARCHIVES / f"store-{name}.tar.gz", store.path)
        self.broker = Broker(self.fleet.work, store, options=NOTHING_EXPIRES)
        self.fleet.brokers.append(self.broker)
        self.broker.start()

    def values(self, topic, *words):
        return ask(self.broker, "consume", topic, *words).splitlines()

    def stop_and_verify(self):
        """Gives the feature level of the last entry."""
        self.broker.stop()
        weir("verify", "--store", self.broker.store.url)
        entries = weir("inspect", "log", "--store", self.broker.store.url, "--output", "json")
        return json.loads(entries.splitlines()[-1])["level"]

    def test_a_healthy_store_opens_whole_and_stays_at_level_1(self):
        self.start_on("healthy")
        self.assertEqual(self.values("orders"), ORDERS)
        self.assertEqual(self.values("prices"), ["only", "new"])
        self.assertRegex(ask(self.broker, "topic", "describe", "orders"), r"retention\.ms\W+-1")
        with Connection(self.broker.address) as connection:
            last = len(ORDERS) - 1
            self.assertEqual(send_order(connection, last, ORDERS[last]), (0, last), "a repeated batch")
            self.assertEqual(send_order(connection, last + 1, "next"), (0, last + 1))
        self.assertEqual(self.values("orders", "--group", "billing"), [*ORDERS[COMMITTED:], "next"])
        self.assertEqual(self.stop_and_verify(), 1)

    def test_a_healthy_store_works_after_the_raise(self):
        self.start_on("healthy")
        ask(self.broker, "feature", "raise", "2")
        with Connection(self.broker.address) as connection:
            self.assertEqual(send_order(connection, len(ORDERS), "next"), (0, len(ORDERS)))
        self.broker.kill()
        self.broker.start()
        self.assertEqual(self.values("orders"), [*ORDERS, "next"])
        self.assertEqual(self.values("orders", "--group", "billing"), [*ORDERS[COMMITTED:], "next"])
        self.assertEqual(self.stop_and_verify(), 2)

    def test_a_store_whose_snapshots_did_not_load_starts(self):
        self.start_on("unloadable")
        self.assertEqual(self.values("prices"), ["only", "new"])
        self.assertEqual(self.stop_and_verify(), 1)
