"""The load of tests/kill while gateways or brokers and their NATS server are killed, and an old gateway beside it."""
import contextlib
import itertools
import signal
import threading
import time

from gateway_case import SECONDS_MAX, NatsCase
from harness.nats_client import NatsError
from harness.old_gateway import OldGateway
from harness.stores import DirectoryStore, Streams
from kill.killing import PARTITIONS, Killing, now_ms

TOPIC = "killed"
FIRST_OLD = 10**9  # The old writer numbers its records from here.
OLD_PAUSE_SECONDS = 0.01


class OldWriter(threading.Thread):
    """Writes records that KillClient can read to all partitions in turn. It never repeats one that got no answer."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self._server = server
        self._numbers = itertools.count(FIRST_OLD)
        self.ended = threading.Event()
        self.acknowledged = {partition: [] for partition in range(PARTITIONS)}

    def run(self):
        while not self.ended.wait(OLD_PAUSE_SECONDS):
            with contextlib.suppress(OSError, NatsError), self._server.client(timeout=5) as client:
                self._write(OldGateway(client))

    def _write(self, old):
        while not self.ended.wait(OLD_PAUSE_SECONDS):
            number = next(self._numbers)
            partition = number % PARTITIONS
            value = f"{partition} {number} " + f"{number * 7919}." * (number % 97 + 1)
            old.append(TOPIC, [value.encode()], partition=partition)
            self.acknowledged[partition].append(number)


def old_writer_faults(partition, acknowledged, stored):
    numbers = [number for _, number in stored if number >= FIRST_OLD]
    if lost := sorted(set(acknowledged) - set(numbers)):
        yield f"partition {partition}: {len(lost)} records of the old writer are lost, first {lost[:5]}"
    if wrong := [pair for pair in itertools.pairwise(numbers) if pair[0] >= pair[1]]:
        yield f"partition {partition}: {len(wrong)} records of the old writer are doubled or out of order, first {wrong[:3]}"


def faults_beside(journal, acknowledged, stored):
    """Judges the old writer's records, and then lets the journal judge the others as if there were no more."""
    found, own = [], {}
    for partition, records in stored.items():
        found += old_writer_faults(partition, acknowledged[partition], records)
        if any(before[0] >= after[0] for before, after in itertools.pairwise(records)):
            found.append(f"partition {partition}: offsets do not rise")
        # The consumer of KillClient ends by a count of its own records, so it may miss the last ones.
        reads = [(offset, number) for number, offset in journal.reads[partition]]
        if reads != records[:len(reads)]:
            found.append(f"partition {partition}: the following consumer did not read what is stored")
        kept = [record for record in records if record[1] < FIRST_OLD]
        rank = {offset: index for index, (offset, _) in enumerate(kept)}
        own[partition] = [(rank[offset], number) for offset, number in kept]
        journal.acks[partition] = [(number, rank.get(offset, -1), *times) for number, offset, *times in journal.acks[partition]]
        journal.reads[partition] = [(number, offset) for offset, number in own[partition]]
    return found + journal.faults(own)


class UnderLoad(NatsCase, Killing):
    records_per_second = 1000
    serve_seconds_max = SECONDS_MAX
    options = ()

    def new_broker(self):
        return self.fleet.broker(Streams(self.server.url), self.options)

    def strike(self, kills, pause):
        """Kills the two brokers in turn, and restarts the server twice in between. Returns the seconds of each recovery."""
        restarts = {kills // 3: signal.SIGKILL, kills * 2 // 3: signal.SIGTERM}
        served = []
        for turn in range(kills):
            due = time.monotonic() + pause
            if turn in restarts:
                time.sleep(self.random.uniform(0, pause / 2))
                self.server.restart(restarts[turn])
                served.append(self.served(now_ms(), "the restarted server"))
            time.sleep(max(0, due - time.monotonic()))
            victim = self.brokers[turn % 2]
            self.kill_after_acknowledgement(victim)
            victim.kill()
            victim.start()
            served.append(self.served(now_ms(), "the successor"))
        return served

    def run_alone(self, kills, pause):
        self.start_nats()
        self.start(brokers=2)
        self.finish(f"{kills} kills, 2 restarts of the server", self.strike(kills, pause))

    def run_beside_old_writer(self, kills, pause):
        self.start_nats()
        self.start(brokers=2)
        writer = OldWriter(self.server)
        self.addCleanup(writer.ended.set)
        writer.start()
        served = self.strike(kills, pause)
        writer.ended.set()
        writer.join()
        self.served(now_ms(), "a gateway")
        self.stop_client()
        stored = self.read_back()
        self.connect()
        copies = sum("Weir-Copy-Of" in message.headers for message in self.bus.messages(f"kafka-{TOPIC}-0"))
        print(f"{self.journal.ack_count()} records and {sum(map(len, writer.acknowledged.values()))} of the old writer, "
              f"{copies} copies in partition 0, served again after {max(served):.1f} s at most ... ", end="", flush=True)
        self.assertEqual(faults_beside(self.journal, writer.acknowledged, stored), [])
        self.assertGreater(copies, 0, "the writers never met")


class LogUnderLoad(UnderLoad):
    """Brokers on a directory, with their commit log in NATS."""

    def new_broker(self):
        return self.fleet.broker(DirectoryStore(self.fleet.work / "store"), ["--log", self.log_url()])

    def log_url(self):
        return f"{self.server.url}/tests"
