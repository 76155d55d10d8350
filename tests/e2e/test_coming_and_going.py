"""Applications notice nothing when brokers are stopped and started, whether they reach them directly or through a balancer."""
import subprocess

from harness import installs, steady
from harness.balancer import Balancer
from harness.broker import binary
from harness.case import BrokerCase

QUICK = ["--set", "group.initial.rebalance.delay.ms=0", "--set", "group.consumer.min.heartbeat.interval.ms=200",
         "--set", "group.consumer.heartbeat.interval.ms=500"]


class ComingAndGoing(BrokerCase):
    needs = (installs.java, installs.python, installs.node_modules)

    def start_applications(self, bootstrap):
        self.applications = []
        for start in (steady.java, steady.python, steady.node):
            subprocess.run([binary(), "topic", "create", start.__name__, "--partitions", "12", "--bootstrap", bootstrap],
                           check=True, capture_output=True)
            self.applications.append(start(self.fleet.work, bootstrap))
            self.addCleanup(self.applications[-1].kill)
        self.await_progress()

    def await_progress(self):
        for application in self.applications:
            application.await_progress()

    def restart_each(self, brokers):
        for broker in brokers:
            broker.stop()
            self.await_progress()
            broker.start()
            self.await_progress()

    def check_that_nothing_was_noticed(self):
        for application in self.applications:
            with self.subTest(application.name):
                self.assertEqual(application.events("error"), [])
                self.assertEqual(application.finish(), 0)
                self.assertEqual(application.events("error"), [])
                acked, read = application.events("acked"), application.events("read")
                self.assertEqual(set(read), set(acked))
                # kafkajs joins its classic group anew when its coordinator stops, and may then read records again.
                if application.name != "node":
                    self.assertEqual(len(read), len(acked))
                    self.assertEqual((len(application.events("assigned")), application.events("revoked")), (1, []))

    def test_a_rolling_restart(self):
        brokers = [self.fleet.broker(options=QUICK) for _ in range(3)]
        self.start_applications(",".join(broker.address for broker in brokers))
        self.restart_each(brokers)
        self.check_that_nothing_was_noticed()

    def test_a_rolling_restart_behind_a_balancer_that_spreads_each_client_over_all_brokers(self):
        balancer = Balancer()
        self.addCleanup(balancer.close)
        options = [*QUICK, "--identity", "shared", "--advertise", balancer.address]
        brokers = [self.fleet.broker(options=options) for _ in range(3)]
        balancer.ports = [broker.port for broker in brokers]
        self.start_applications(balancer.address)
        self.assertEqual(len(balancer.given), 3)
        self.restart_each(brokers)
        self.check_that_nothing_was_noticed()
