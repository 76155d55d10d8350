"""Real clients are led to the brokers of their zone, and `--zone auto` reads the zone from a stand-in for each cloud."""
import http.server
import json
import subprocess
import threading

from harness import agents, installs
from harness.balancer import Balancer
from harness.broker import binary
from harness.case import BrokerCase
from harness.metrics import metric
from harness.records import Record

PARTITIONS = 12
RECORDS = [Record(b"v" * 100, partition=p) for p in range(PARTITIONS)]


def weir(broker, *words):
    return subprocess.run([binary(), *words, "--bootstrap", broker.address], check=True, capture_output=True, text=True).stdout


class ClientsInZones(BrokerCase):
    needs = (installs.java, installs.python)

    def start(self, options=lambda zone: ()):
        self.brokers = {zone: self.fleet.broker(options=["--zone", zone, *options(zone)]) for zone in "abc"}
        self.bootstrap = self.brokers["a"].address

    def client(self, start):
        agent = start(self.fleet.work)
        self.addCleanup(agent.close)
        return agent

    def zones_that_serve(self, direction, action):
        def counts():
            return {zone: metric(broker, "weir_zone_bytes_total", direction=direction) for zone, broker in self.brokers.items()}
        before = counts()
        action()
        return "".join(zone for zone, count in counts().items() if count > before[zone])

    def writes_to(self, agent, config):
        return self.zones_that_serve("produced", lambda: agent.produce(self.bootstrap, "t", RECORDS, config=config))

    def reads_from(self, agent, config):
        ends = dict.fromkeys(range(PARTITIONS), 1)
        return self.zones_that_serve("fetched", lambda: agent.consume(self.bootstrap, "t", ends, config=config))

    def create_topic(self):
        weir(self.brokers["a"], "topic", "create", "t", "--partitions", str(PARTITIONS))

    def crossed(self):
        return sum(metric(broker, "weir_zone_crossed_bytes_total") for broker in self.brokers.values())

    def test_by_client_id_and_by_rack(self):
        self.start()
        self.create_topic()
        for agent in (self.client(agents.java), self.client(agents.python)):
            with self.subTest(agent.name):
                self.assertEqual(self.writes_to(agent, {"client.id": "app,ws_az=b"}), "b")
                self.assertEqual(self.reads_from(agent, {"client.id": "app,zone=b"}), "b")
                self.assertEqual(self.reads_from(agent, {"client.rack": "c"}), "c")
        self.assertEqual(self.crossed(), 0)

    def test_by_address_unless_the_client_knows_better(self):
        self.start(lambda zone: ["--zone-of", "127.0.0.0/8=b", "--zone-of", "127.0.0.0/24=c", "--zone-of", "::/0=a"])
        self.create_topic()
        agent = self.client(agents.python)
        self.assertEqual(self.writes_to(agent, {}), "c")
        self.assertEqual(self.reads_from(agent, {}), "c")
        self.assertEqual(self.writes_to(agent, {"client.id": "zone=a"}), "a")
        self.assertEqual(self.reads_from(agent, {"client.rack": "b"}), "b")

    def test_to_the_balancer_of_their_zone(self):
        balancers = {zone: Balancer() for zone in "abc"}
        for balancer in balancers.values():
            self.addCleanup(balancer.close)
        self.start(lambda zone: ["--identity", "shared", "--advertise", balancers[zone].address])
        for zone, balancer in balancers.items():
            balancer.ports = [self.brokers[zone].port]
        self.create_topic()
        self.assertEqual(self.writes_to(self.client(agents.python), {"client.id": "zone=c"}), "c")

    def test_wrong_and_missing_names_are_served_and_reported(self):
        self.start()
        self.create_topic()
        serving = self.writes_to(self.client(agents.python), {"client.id": "zone=A"})
        self.assertGreater(self.crossed(), 100 * PARTITIONS)
        self.assertRegex(self.brokers[serving[0]].log(),
                         "warn client_zone_unknown zone=A from=client.id .*zones_of_brokers=a,b,c")
        self.assertNotIn("broker_without_zone", self.brokers["c"].log())
        self.assertIn("warn broker_without_zone", self.fleet.broker().log())


class MetadataPages(http.server.BaseHTTPRequestHandler):
    """Serves `server.pages`, which maps method and path to the header that is required and to the answer."""

    def serve(self):
        self.server.asked.append((self.command, self.path))
        (name, value), text = self.server.pages.get((self.command, self.path), (("None", ""), ""))
        self.send_response_only(200 if self.headers.get(name) == value else 404)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = serve


CLOUDS = {
    "eu-west-1b": {("PUT", "/latest/api/token"): (("X-aws-ec2-metadata-token-ttl-seconds", "60"), "t0ken"),
                   ("GET", "/latest/meta-data/placement/availability-zone"):
                   (("X-aws-ec2-metadata-token", "t0ken"), "eu-west-1b")},
    "us-east1-c": {("GET", "/computeMetadata/v1/instance/zone"): (("Metadata-Flavor", "Google"), "projects/7/zones/us-east1-c")},
    "westeurope-2": {("GET", "/metadata/instance/compute?api-version=2021-02-01"):
                     (("Metadata", "true"), json.dumps({"location": "WestEurope", "zone": "2"}))},
}


class ZoneAuto(BrokerCase):
    def setUp(self):
        super().setUp()
        self.service = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), MetadataPages))
        self.service.pages, self.service.asked = {}, []
        threading.Thread(target=self.service.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(self.service.shutdown)
        # No test may ask the default address.
        self.auto = ["--zone", "auto", "--zone-metadata", f"http://127.0.0.1:{self.service.server_port}"]

    def test_finds_the_zone_in_each_cloud_and_asks_once(self):
        for zone, pages in CLOUDS.items():
            with self.subTest(zone):
                self.service.pages, self.service.asked = pages, []
                broker = self.fleet.broker(options=self.auto)
                self.assertIn(f"zone_found zone={zone} cloud=", broker.log())
                self.assertIn(zone, weir(broker, "broker", "list"))
                broker.stop()
                self.assertEqual(len(self.service.asked), len(set(self.service.asked)))

    def test_does_not_start_without_an_answer(self):
        options = ["--store", "memory://", "--listen", "127.0.0.1:0", "--admin", "off", *self.auto]
        done = subprocess.run([binary(), "broker", *options], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 1)
        self.assertIn("(AWS: status 404; Google Cloud: status 404; Azure: status 404); write --zone NAME", done.stderr)
