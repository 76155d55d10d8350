"""An exactly-once source of Kafka Connect writes each line of a file once, although its worker and the broker are killed."""
import threading
import unittest

from exactly_once import ExactlyOnce
from harness import connect, installs

SECONDS_PER_LINE = 0.01
KILLS_MAX = 8
SETTINGS = {**connect.DISTRIBUTED, "exactly.once.source.support": "enabled", "scheduled.rebalance.max.delay.ms": 0,
            "session.timeout.ms": 4000, "heartbeat.interval.ms": 1000,
            # A worker starts by reading its offsets to their end, so it may have to wait for this time-out.
            "producer.transaction.timeout.ms": 15_000}
# A transaction for each poll, which is the default, would be open for too short a time to be hit.
CONNECTOR = {"exactly.once.support": "required", "transaction.boundary": "interval", "transaction.boundary.interval.ms": "1500"}


class Source(ExactlyOnce):
    needs = (installs.kafka_connect, installs.kcat)

    def grow(self, path, enough):
        with open(path, "a", buffering=1) as file:
            while not enough.wait(SECONDS_PER_LINE):
                self.lines.append(f"line {len(self.lines)}")
                print(self.lines[-1], file=file)

    def start_file(self, path):
        """The file grows until the function that this gives is called."""
        self.lines = []
        enough = threading.Event()
        writer = threading.Thread(target=self.grow, args=(path, enough))
        writer.start()

        def stop():
            enough.set()
            writer.join()
        self.addCleanup(stop)
        return stop

    def until_within_a_transaction(self):
        """Waits for a commit, and for the records of a later transaction."""
        before = len(self.followed)
        self.worker.until(lambda: len(self.followed) > before, "a commit")
        self.worker.until(lambda: self.has_open_transaction("lines"), "an open transaction")

    def kill_worker_within_a_transaction(self, with_broker):
        for kills in range(1, KILLS_MAX + 1):
            self.until_within_a_transaction()
            if with_broker:
                self.kill_broker(self.worker)
            self.worker.kill()
            hit = self.has_open_transaction("lines")
            self.worker.start()
            if hit:
                return kills
        self.fail(f"none of {KILLS_MAX} kills fell into a transaction")

    def test_each_line_arrives_once(self):
        self.start_brokers(1, "lines")
        path = self.fleet.work / "in.txt"
        stop_file = self.start_file(path)
        self.followed = self.follow("lines")
        self.worker = connect.Worker(self, "ConnectDistributed", self.bootstrap, SETTINGS).start()
        self.worker.add("from-file", connect.source(path, "lines") | CONNECTOR)
        kills = sum(self.kill_worker_within_a_transaction(with_broker) for with_broker in self.random.sample([False, True], 2))
        self.until_within_a_transaction()
        self.kill_broker()
        stop_file()
        self.worker.until(lambda: {row.value for row in self.followed} >= set(self.lines), "all lines")
        self.worker.stop()
        rows = self.read_as_followed("lines", self.followed)
        self.assert_same(sorted(row.value for row in rows), sorted(self.lines), "the topic against the file")
        self.report(f"{len(self.lines)} lines, {kills} kills of the worker")


if __name__ == "__main__":
    unittest.main()
