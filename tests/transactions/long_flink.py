"""A Flink job with an exactly-once sink is killed between pre-commit and commit, and restored from its checkpoint.

The checkpoint says that the records of the open transaction are done, so the restored job does not write them again. It
has to commit that very transaction, from a new process, with the producer id and epoch that the checkpoint holds.
"""
import unittest

from exactly_once import PARTITIONS, ExactlyOnce
from harness import installs
from harness.application import Application
from harness.secure import write_properties

RECORDS = 6000
SETTINGS = {"execution.checkpointing.interval": "300 ms", "restart-strategy.type": "none",
            "execution.checkpointing.externalized-checkpoint-retention": "RETAIN_ON_CANCELLATION",
            **{f"{part}.bind-host": "127.0.0.1" for part in ("jobmanager", "taskmanager")}, "rest.bind-address": "127.0.0.1"}


class Sink(ExactlyOnce):
    needs = (installs.flink, installs.kcat)

    def test_with_a_new_transactional_id_for_each_checkpoint(self):
        self.check_restore("INCREMENTING")

    def test_with_a_pool_of_transactional_ids(self):
        self.check_restore("POOLING")

    def start_job(self, naming, stop_after, more):
        self.job.start(write_properties(self.fleet.work / "flink.properties", {
            **SETTINGS, "execution.checkpointing.dir": self.checkpoints.as_uri(), "copy.bootstrap": self.bootstrap,
            "copy.naming": naming, "copy.stop-after": stop_after, **more}))

    def check_restore(self, naming):
        self.start_brokers(1, "in", "out")
        for partition in range(PARTITIONS):
            self.write("in", partition, map(str, range(partition, RECORDS, PARTITIONS)))
        followed = self.follow("out")
        self.checkpoints = self.fleet.work / "checkpoints"
        self.job = Application(self, "flink", installs.flink(), "FlinkCopy")
        self.start_job(naming, stop_after=self.random.randrange(50, 400), more={})

        [stopped] = self.job.until(self.job.lines.all, "the stop after a checkpoint")
        checkpoint, committed, checkpointed, written = map(int, stopped.split()[1:])
        self.job.until(lambda: f"Completed checkpoint {checkpoint} " in self.job.log(), "the checkpoint's completion")
        self.job.until(lambda: len(self.read("out", "read_uncommitted")) == written, "the records after the checkpoint")
        self.kill_broker(self.job)

        # The kill fell between the phases: the checkpoint is complete, and its records are stored but not committed.
        before = self.read("out", "read_uncommitted")
        self.assertEqual((len(self.read("out")), len(before)), (committed, written))
        self.assertTrue(0 < committed < checkpointed < written, stopped)
        [saved] = self.checkpoints.glob(f"*/chk-{checkpoint}")
        self.start_job(naming, stop_after=0, more={"execution.state-recovery.path": saved.as_uri()})
        self.job.until(lambda: len({row.value for row in followed}) == RECORDS, "all records")
        self.job.kill()

        after = self.read_as_followed("out", followed)
        self.assert_same(sorted(int(row.value) for row in after), range(RECORDS), "the copy against its source")
        # The records of the checkpoint were committed where they lay, and those after it were aborted.
        self.assertEqual(len(set(before) & set(after)), checkpointed)
        self.report(f"killed with {committed} records committed, {checkpointed - committed} pre-committed "
                    f"and {written - checkpointed} in the next transaction")


if __name__ == "__main__":
    unittest.main()
