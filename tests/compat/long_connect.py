"""Kafka Connect with its file connectors: a file goes through a topic into another file, standalone and distributed."""
import unittest

from harness import connect, installs
from harness.case import BrokerCase
from harness.secure import write_properties
from harness.wait import until

FLOW_SECONDS_MAX = 60


class Connect(BrokerCase):
    needs = (installs.kafka_connect,)

    def setUp(self):
        super().setUp()
        self.broker = self.fleet.broker()
        self.input = self.fleet.work / "in.txt"
        self.output = self.fleet.work / "out.txt"
        self.input.touch()
        self.connectors = {"from-file": connect.source(self.input, "lines"), "to-file": connect.sink(self.output, "lines")}

    def write(self, lines):
        with open(self.input, "a") as file:
            file.write("".join(line + "\n" for line in lines))

    def read(self):
        return self.output.read_text().splitlines() if self.output.exists() else []

    def arrived(self, lines):
        """Waits until the sink has written `lines`, and nothing else."""
        until(lambda: len(self.read()) >= len(lines), FLOW_SECONDS_MAX, f"{len(lines)} lines at the sink")
        self.assertEqual(self.read(), lines)

    def test_standalone_goes_on_where_it_was(self):
        files = [write_properties(self.fleet.work / f"{name}.properties", {"name": name, **values})
                 for name, values in self.connectors.items()]
        first = [f"line {i}" for i in range(100)]
        self.write(first)
        worker = connect.Worker(self, "ConnectStandalone", self.broker.address,
                                {"offset.storage.file.filename": self.fleet.work / "offsets"}).start(*files)
        worker.until_running(*self.connectors)
        self.arrived(first)
        worker.stop()
        more = ["after the restart"]
        self.write(more)
        worker.start(*files)
        self.arrived(first + more)

    def test_distributed_workers_share_the_work_and_outlive_each_other(self):
        worker = connect.Worker(self, "ConnectDistributed", self.broker.address, connect.DISTRIBUTED).start()
        for name, values in self.connectors.items():
            worker.add(name, values)
        worker.until_running(*self.connectors)
        first = [f"line {i}" for i in range(100)]
        self.write(first)
        self.arrived(first)
        other = connect.Worker(self, "ConnectDistributed", self.broker.address, connect.DISTRIBUTED).start()
        other.until(lambda: other.rest("/connectors"), "the second worker")
        worker.stop()
        other.until_running(*self.connectors)
        self.write(["from the worker that is left"])
        self.arrived(first + ["from the worker that is left"])


if __name__ == "__main__":
    unittest.main()
