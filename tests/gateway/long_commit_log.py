"""The main job and the kills of the other suites, with the commit log in NATS."""
import under_load
from e2e import main_job
from e2e.data import write_csv
from gateway_case import NatsCase, on_both_servers, on_newest_server
from harness import nats
from harness.stores import DirectoryStore
from kill.killing import now_ms

CSV_BYTES = 64 << 20


@on_both_servers
class Job(NatsCase, main_job.MainJob):
    def test_a_file_comes_out_as_it_went_in(self):
        self.start_nats()
        store, path = DirectoryStore(self.fleet.work / "store"), self.fleet.work / "rows.csv"
        store.options = ("--log", f"{self.server.url}/tests")
        self.run_job("kcat", "kcat", path, write_csv(path, CSV_BYTES, seed=1) + 1, brokers=2, store=store)


@on_both_servers
class OneReplica(under_load.LogUnderLoad):
    def test_brokers_and_the_server_are_killed(self):
        self.run_alone(kills=9, pause=2)


@on_newest_server  # weir refuses a log with replicas on 2.9.
class ThreeReplicas(under_load.LogUnderLoad):
    def log_url(self):
        return f"{self.server.url}/tests?replicas=3"

    def test_brokers_and_the_leader_of_the_log_are_killed(self):
        self.start_nats(nats.Cluster)
        self.start(brokers=2)
        self.assertEqual(self.bus.stream("weir-log-tests")["config"]["num_replicas"], 3)
        self.assertNotRegex(self.brokers[0].log(), "(?i)warn.*one.replica")
        served = []
        for _ in range(4):
            self.server.leader("weir-log-tests").kill()
            served += [self.served(now_ms(), "the next leader"), self.one_kill()]
            self.server.start()
        self.finish("4 kills of the leader and of brokers", served)
