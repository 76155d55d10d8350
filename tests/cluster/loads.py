"""A light, steady load by one real client: an idempotent producer in one zone, and a consumer that follows in another."""
import os
import pathlib
import subprocess

from harness import installs
from harness.journal import Journal
from harness.kcat import Kcat
from harness.wait import Lines

CLIENTS = pathlib.Path(__file__).resolve().parent / "clients"
PARTITIONS = 4
RECORDS_PER_SECOND = 100
END_SECONDS_MAX = 120


def _command(client, arguments, producer_id, consumer_id):
    if client == "java":
        return [*installs.java_command("KillClient", "-Xmx256m", "-XX:TieredStopAtLevel=1", f"-Dproducer.id={producer_id}",
                                       f"-Dconsumer.id={consumer_id}", "-Dorg.slf4j.simpleLogger.showDateTime=true"), *arguments]
    script = {"librdkafka": [installs.python(), "-u", CLIENTS / "librdkafka.py"], "kafkajs": ["node", CLIENTS / "kafkajs.js"]}
    return [*script[client], *arguments, producer_id, consumer_id]


class Load:
    """Runs from its making until `stop`. `client` is java, librdkafka or kafkajs; its topic and its log have that name too."""

    def __init__(self, client, bootstrap, zone, reading_zone, work):
        self.client = client
        self.zone = zone
        self.reading_zone = reading_zone
        self.journal = Journal(PARTITIONS)
        self._bootstrap = bootstrap
        arguments = [bootstrap, client, str(PARTITIONS), str(RECORDS_PER_SECOND)]
        environment = {**os.environ, "NODE_PATH": str(installs.node_modules()), "KAFKAJS_NO_PARTITIONER_WARNING": "1"}
        with open(work / f"{client}.log", "ab") as log:
            self._process = subprocess.Popen(_command(client, arguments, f"zone={zone}", f"zone={reading_zone}"), text=True,
                                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, env=environment)
        self._lines = Lines(self._process.stdout, self.journal.note)

    def stop(self):
        self._process.stdin.close()

    def faults(self):
        """After `stop`: waits for the client's end, reads the topic back, and gives all that is wrong."""
        status = self._process.wait(END_SECONDS_MAX)
        self._lines.join(END_SECONDS_MAX)
        found = self.journal.faults(self._stored()) + ([f"the client ended with status {status}"] if status else [])
        return [f"{self.client}: {text}" for text in found]

    def close(self):
        self._process.kill()
        self._process.wait()
        self._lines.join(END_SECONDS_MAX)
        self._process.stdin.close()
        self._process.stdout.close()

    def _stored(self):
        out = Kcat().run("-C", "-b", self._bootstrap, "-t", self.client, "-o", "beginning", "-e", "-q", "-f", "%p %o %s\n",
                         timeout=END_SECONDS_MAX)
        stored = {partition: [] for partition in range(PARTITIONS)}
        for line in out.decode().splitlines():
            partition, offset, home, number, _ = line.split(" ", 4)
            assert partition == home, line
            stored[int(partition)].append((int(offset), int(number)))
        return stored
