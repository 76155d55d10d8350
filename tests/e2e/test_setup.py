"""A broker and the limits, ports and options that it is started with."""
import re
import socket

from harness.case import BrokerCase
from harness.process import SECONDS_MAX, Process
from harness.raw import Connection
from harness.wait import until

API_VERSIONS = 18


class Connections(BrokerCase):
    def served(self, broker, count):
        """Those of `count` new connections that get an answer; they stay open."""
        kept = []
        for _ in range(count):
            connection = Connection(broker.address)
            try:
                connection.post(API_VERSIONS, 0, b"")
                connection.answer()
                kept.append(self.enterContext(connection))
            except ConnectionError:
                connection.close()
        return kept

    def start(self, files, *options):
        return Process(self, f"file://{self.fleet.work}/store", "--lanes", "2", *options,
                       under=["prlimit", f"--nofile={files}"]).until_readyz()

    def test_the_soft_limit_of_open_files_is_raised(self):
        self.assertEqual(len(self.served(self.start("64:1024"), 150)), 150)

    def test_clients_cannot_take_the_descriptors_of_the_admin_pages(self):
        broker = self.start("128:128")
        connections = self.served(broker, 150)
        self.assertEqual(len(connections), 64)
        self.assertEqual(broker.page("/readyz"), "200 ready")
        self.assertIn("ulimit -n", broker.log())
        connections[0].close()
        until(lambda: self.served(broker, 1), SECONDS_MAX, "the place that was left")

    def test_descriptors_are_kept_for_the_links_to_a_hundred_brokers(self):
        def connections_max(*options):
            broker = self.start("2048:2048", *options)
            self.assertEqual(broker.end(), 0)
            return int(re.search(r"connections_max=(\d+)", broker.log()).group(1))
        self.assertGreaterEqual(connections_max("--peer", "off") - connections_max(), 2 * 100)

    def test_a_limit_set_at_run_time_counts_at_once_and_after_a_restart(self):
        broker = self.start("1024")
        broker.weir("config", "alter", "brokers", "--config", "max.connections.per.ip=3")
        until(lambda: not self.served(broker, 1), 10, "a refusal")
        self.assertEqual(broker.end(), 0)
        self.assertEqual(len(self.served(self.start("1024"), 5)), 3)


class DrainDelay(BrokerCase):
    def test_new_clients_are_served_while_the_probe_says_draining_until_a_second_signal(self):
        broker = Process(self, "memory://", "--drain-delay", "1h").until_readyz()
        broker.child.terminate()
        broker.until_readyz("503 draining")
        broker.weir("topic", "create", "late")
        self.assertIn("late", broker.weir("topic", "list"))
        self.assertEqual(broker.end(), 143)

    def test_the_broker_stops_cleanly_after_the_delay(self):
        self.assertEqual(Process(self, "memory://", "--drain-delay", "200ms").until_readyz().end(), 0)


class Options(BrokerCase):
    def test_a_taken_admin_port_leaves_no_store_behind(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            broker = Process(self, f"file://{self.fleet.work}/store", "--admin", f"127.0.0.1:{taken.getsockname()[1]}")
            self.assertEqual(broker.child.wait(SECONDS_MAX), 1)
        self.assertIn("--admin localhost:0", broker.log())
        self.assertFalse((self.fleet.work / "store").exists())

    def test_a_path_is_a_store(self):
        Process(self, "./my data?").until_readyz()
        self.assertTrue((self.fleet.work / "my data?/log").is_dir())

    def test_a_mistaken_kafka_option_gets_a_suggestion(self):
        for name, advice in [("num.partition", "did you mean num.partitions?"),
                             ("retention.ms", "did you mean log.retention.ms?"), ("zzz", "check its spelling")]:
            broker = Process(self, "memory://", "--set", f"{name}=3")
            self.assertEqual(broker.child.wait(SECONDS_MAX), 2)
            self.assertIn(advice, broker.log())

    def test_more_inline_bytes_than_an_entry_holds_are_lowered(self):
        broker = Process(self, "memory://", "--inline-bytes", "32MiB").until_readyz()
        self.assertIn("warn inline_bytes_lowered to=15MiB", broker.log())
