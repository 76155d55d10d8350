"""An exactly-once source of Kafka Connect writes each line of a file once, although its worker and the broker are killed."""
import threading
import unittest

from exactly_once import ExactlyOnce
from harness import connect, installs

SECONDS_PER_LINE = 0.01
SETTINGS = {**connect.DISTRIBUTED, "exactly.once.source.support": "enabled", "scheduled.rebalance.max.delay.ms": 0,
            "session.timeout.ms": 4000, "heartbeat.interval.ms": 1000,
            # A worker starts by reading its offsets to their end, so it may have to wait for this time-out.
            "producer.transaction.timeout.ms": 15_000}
# The default is a transaction for each poll of the file, which is open only for a moment.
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

    def until_a_commit(self):
        before = len(self.read("lines"))
        self.worker.until(lambda: len(self.followed) > before, "a commit")

    def test_each_line_arrives_once(self):
        self.start_brokers(1, "lines")
        path = self.fleet.work / "in.txt"
        stop_file = self.start_file(path)
        self.followed = self.follow("lines")
        self.worker = connect.Worker(self, "ConnectDistributed", self.bootstrap, SETTINGS).start()
        self.worker.add("from-file", connect.source(path, "lines") | CONNECTOR)
        for victim in self.random.sample(["broker", "worker", "both"], 3):
            self.until_a_commit()
            if victim == "broker":
                self.worker.until(lambda: self.has_open_transaction("lines"), "an open transaction")
                self.kill_broker()
            else:
                self.kill_within_a_transaction(self.worker, "lines", with_broker=victim == "both")
                self.worker.start()
        self.until_a_commit()
        stop_file()
        self.worker.until(lambda: {row.value for row in self.followed} >= set(self.lines), "all lines")
        self.worker.stop()
        rows = self.read_as_followed("lines", self.followed)
        self.assert_same(sorted(row.value for row in rows), sorted(self.lines), "the topic against the file")
        self.report(f"{len(self.lines)} lines")


if __name__ == "__main__":
    unittest.main()
