"""What crosses between three zones of two brokers each, counted at network interfaces (`network.py`).

Each zone has a producer, and consumers of all three producers' records, so two thirds of what is read were written in
another zone. WEIR_STEP_SECONDS is how long a load lasts.
"""
import collections
import json
import subprocess
import time

import network
from cluster_case import COMMAND_SECONDS_MAX, SERVE_SECONDS_MAX, SMALL, ZONES, seconds
from harness import s3
from harness.broker import binary
from harness.case import BrokerCase
from harness.scrape import Metrics
from harness.stores import S3Store
from harness.wait import until

STEP_SECONDS = seconds("WEIR_STEP_SECONDS", 20)
# The beat needs a moment to adapt to a load.
SETTLE_SECONDS = 3
# Ethernet, IP and TCP with timestamps.
PACKET_HEADER_BYTES = 66
TLS_RECORD_BYTES = 22
# Interfaces and brokers are not read at the same moment, and a client asks for metadata now and then.
TOLERANCE = 0.15

# `across` and `within` are the bytes that brokers say they sent to other zones and to their own, by kind.
Count = collections.namedtuple("Count", "produced wire packets across within")


class ThreeZones(BrokerCase):
    def setUp(self):
        self.hub, self.zones = network.build(self, ZONES)
        # It keeps objects in memory. A store that stalls on a disk would make the brokers change their sequencer.
        server = s3.Gofakes3()
        server.host = self.hub.host
        s3.Gofakes3.program()  # It is installed from outside the namespace.
        self.addCleanup(server.stop)
        with self.hub.entered():
            server.start()
        super().setUp()
        store = S3Store(server, "zones")
        store.url += "&proxy=none"
        self.homes = {}
        for name in ZONES * 2:
            broker = self.fleet.broker(store, [*SMALL, "--zone", name], start=False)
            zone = self.homes[broker] = self.zones[name]
            broker.host = zone.host
            with zone.entered():
                broker.start()
        until(lambda: all(found.total("weir_live_brokers") == 6 for found in self.metrics()), SERVE_SECONDS_MAX, "six brokers")

    def metrics(self):
        found = []
        for broker, zone in self.homes.items():
            with zone.entered():
                found.append(Metrics(broker.admin))
        return found

    def client(self, name, *words):
        """Starts a command of weir in a zone. All begin at a broker of the first zone, and only name their own."""
        settings = self.fleet.work / f"{name}.properties"
        if not settings.exists():
            settings.write_text(f"client.id=zone={name}\n")
        with self.zones[name].entered():
            process = subprocess.Popen([binary(), *words, "--bootstrap", self.fleet.brokers[0].address, "--command-config",
                                        settings, "--output", "json"], stdout=subprocess.PIPE, text=True)
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def result(self, process):
        out, _ = process.communicate(timeout=STEP_SECONDS + COMMAND_SECONDS_MAX)
        self.assertEqual(process.returncode, 0, process.args)
        return json.loads(out.splitlines()[-1])

    def count(self):
        metrics = self.metrics()
        across, within = collections.Counter(), collections.Counter()
        for found in metrics:
            across.update(found.by_label("weir_peer_sent_bytes_total", "kind", 'other_zone="true"'))
            within.update(found.by_label("weir_peer_sent_bytes_total", "kind", 'other_zone="false"'))
        wire, packets = map(sum, zip(*(zone.sent_across() for zone in self.zones.values()), strict=True))
        return Count(sum(found.total("weir_flush_bytes_total") for found in metrics), wire, packets, across, within)

    def measure(self, bytes_per_second):
        """What was counted in the middle of a load whose records every zone has read in full."""
        self.result(self.client(ZONES[0], "topic", "create", "load", "--partitions", "24"))
        volume = int(bytes_per_second * (STEP_SECONDS + 2 * SETTLE_SECONDS))
        consumers = [self.client(name, "perf", "consume", "load", "--bytes", str(volume), "--duration", "1h") for name in ZONES]
        producers = [self.client(name, "perf", "produce", "load", "--rate", f"{bytes_per_second // 3}B", "--payload", "random",
                                 "--bytes", str(volume // 3), "--linger", "50ms", "--window", "20") for name in ZONES]
        time.sleep(SETTLE_SECONDS)
        before = self.count()
        time.sleep(STEP_SECONDS)
        after = self.count()
        for producer in producers:
            self.result(producer)
        for consumer in consumers:
            self.assertGreaterEqual(self.result(consumer)["batch_bytes"], volume)
        count = Count(*(now - then for now, then in zip(after, before, strict=True)))
        print(f"{count.produced:.0f} bytes produced, {count.wire} across zones ({count.wire / count.produced:.2%}) in "
              f"{count.packets} packets; the brokers count {dict(count.across)}, and {dict(count.within)} within zones ... ",
              end="", flush=True)
        return count

    def assert_that_the_brokers_counted_it(self, count):
        self.assertEqual(set(count.across) - {"hello", "alive", "tail"}, {"entry", "offer", "beat"})
        counted = count.across.total()
        carried = count.wire - count.packets * PACKET_HEADER_BYTES
        self.assertGreaterEqual(carried, counted * (1 - TOLERANCE), "the brokers count what does not cross")
        self.assertLessEqual(carried, counted * (1 + TOLERANCE) + count.packets * TLS_RECORD_BYTES, "something else crosses")

    def test_at_a_high_load_no_records_cross(self):
        count = self.measure(9_000_000)
        self.assertLess(count.wire, count.produced * 0.02)
        self.assertGreater(count.within["pack"], count.produced / 10, "neighbours share their uploads")
        self.assertGreater(count.within["region"], count.produced / 10, "neighbours share their reads")
        self.assert_that_the_brokers_counted_it(count)

    def test_at_a_low_load_records_cross_once_on_their_way_to_the_sequencer(self):
        count = self.measure(600_000)
        # Two of three zones are not the sequencer's.
        self.assertAlmostEqual(count.wire / count.produced, 0.75, delta=0.2)
        self.assertGreater(count.across["offer"], count.produced / 2)
        self.assertLess(count.across["entry"], count.produced / 4, "pushed entries carry no records")
        self.assert_that_the_brokers_counted_it(count)
