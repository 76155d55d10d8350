"""The base class of tests in which something happens to a cluster of three zones, on an S3 server as slow as S3, under load."""
import concurrent.futures
import os
import subprocess
import sys
import time

from harness import installs
from harness.broker import ROOT, binary
from harness.case import BrokerCase
from harness.scrape import Metrics
from harness.stores import S3Store
from harness.wait import until
from loads import Load

sys.path.append(str(ROOT / "tools/bench"))
from slowstore import SlowVersitygw  # noqa: E402

ZONES = "abc"
SMALL = ("--lanes", "1", "--memory", "256MiB")
# These limits tell a cluster that has stopped from one on a busy machine. `./dev bench` measures speed.
SERVE_SECONDS_MAX = 90
COMMAND_SECONDS_MAX = 300


def seconds(variable, default):
    return float(os.environ.get(variable, default))


def now_ms():
    return time.time() * 1000


def metric(broker, name):
    return Metrics(broker.admin).total(name)


def side_by_side(function, items):
    with concurrent.futures.ThreadPoolExecutor(len(items)) as pool:
        return list(pool.map(function, items))


class ClusterCase(BrokerCase):
    """A test calls `start`, does its harm with calls of `served` in between, and ends with `finish`."""

    needs = (installs.java, installs.python, installs.node_modules, installs.kcat)

    def setUp(self):
        self.server = SlowVersitygw()
        self.addCleanup(self.server.stop)
        self.server.start()
        self.store = S3Store(self.server, "cluster")
        # The brokers are set up last and so end first, while the store can be reached.
        super().setUp()
        self.loads = []
        self.waits = []

    def new_broker(self, *options, store=None):
        """A broker of the next zone, not started."""
        zone = ZONES[len(self.fleet.brokers) % len(ZONES)]
        return self.fleet.broker(store or self.store, [*SMALL, "--zone", zone, *options], start=False)

    def start(self, brokers, clients=("java", "librdkafka", "kafkajs")):
        """Starts the brokers, the first one first, and each client in a zone of its own."""
        self.brokers = brokers
        self.bootstrap = ",".join(broker.address for broker in brokers)
        brokers[0].start()
        side_by_side(lambda broker: broker.start(), brokers[1:])
        self.members(brokers)
        drawn = self.random.sample(clients, len(clients))
        for client, zone, reading_zone in zip(drawn, ZONES, ZONES[1:] + ZONES[0], strict=False):
            self.loads.append(Load(client, self.bootstrap, zone, reading_zone, self.fleet.work))
            self.addCleanup(self.loads[-1].close)
        self.served("the start")
        self.waits.clear()

    def members(self, brokers):
        """Waits until each of these brokers knows as many live ones as they are."""
        until(lambda: all(metric(broker, "weir_live_brokers") == len(brokers) for broker in brokers), SERVE_SECONDS_MAX,
              f"{len(brokers)} live brokers")

    def sequencer(self, brokers):
        """Waits until exactly one of these brokers takes itself for the sequencer, and gives it."""
        def only_one():
            found = [broker for broker in brokers if metric(broker, "weir_sequencer") == 1]
            return len(found) == 1 and found[0]
        return until(only_one, SERVE_SECONDS_MAX, "one sequencer")

    def served(self, after):
        """Waits until each partition has acknowledged a record that is sent from now on, and the consumers have read it."""
        moment = now_ms()
        for load in self.loads:
            waited = load.journal.served_after(moment, SERVE_SECONDS_MAX)
            self.assertEqual(load.journal.failures, [], f"{load.client} after {after}")
            self.assertIsNotNone(waited, f"{load.client} cannot write in zone {load.zone} after {after}")
            self.assertTrue(load.journal.caught_up(SERVE_SECONDS_MAX),
                            f"{load.client} cannot read in zone {load.reading_zone} after {after}")
            self.waits.append(waited)

    def keep_serving(self, duration, while_):
        end = time.monotonic() + duration
        self.served(while_)
        while (left := end - time.monotonic()) > 0:
            time.sleep(min(left, 5))
            self.served(while_)

    def weir(self, *words):
        """The exit status and the output of a command."""
        done = subprocess.run([binary(), *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=COMMAND_SECONDS_MAX, env={**os.environ, **self.store.environment})
        return done.returncode, done.stdout

    def finish(self, what):
        """No produce may have failed, no record is lost, duplicated or reordered, and the bucket is sound."""
        for load in self.loads:
            load.stop()
        self.assertEqual(sum(side_by_side(Load.faults, self.loads), []), [])
        side_by_side(lambda broker: broker.stop(), self.fleet.brokers)
        # The audit reads every entry of the log, so it goes around the delay.
        direct = self.store.url.replace(self.server.endpoint, f"http://{self.server.host}:{self.server.port}")
        status, report = self.weir("verify", "--store", direct)
        self.assertEqual(status, 0, report)
        print(f"{sum(load.journal.ack_count() for load in self.loads)} records, {what}, "
              f"served again after {max(self.waits):.1f} s at most ... ", end="", flush=True)

    def kill_and_restart(self, victim):
        """The others must take over its zone's clients before it is back."""
        victim.kill()
        self.served(f"the kill of {victim.name}")
        victim.start()
        self.members(self.brokers)

    def restart_in_turn(self, brokers, program=None):
        """As an operator does it: SIGTERM, perhaps another program, and a start."""
        for broker in brokers:
            broker.stop()
            broker.program = program or broker.program
            broker.start()
            self.served(f"the restart of {broker.name}")
        self.members(self.brokers)
