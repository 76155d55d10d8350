"""Objects that no longer have the checksum that the store keeps for them are damage like any other."""
import os
import subprocess
import unittest

from bent_store import SECONDS_MAX, BentStoreCase
from harness.broker import binary
from harness.memory_s3 import MemoryS3

ROTTEN = b"rotten"


class KeepsOldChecksums(MemoryS3):
    def answer(self, request):
        status, body, fields = super().answer(request)
        if status == 200 and ROTTEN in body:
            fields["x-amz-checksum-crc32c"] = "AAAAAA=="
        return status, body, fields


class RottenObjects(BentStoreCase):
    def test_a_broker_starts_without_its_newest_snapshot(self):
        server = KeepsOldChecksums()
        broker = self.broker_on(server)
        server.objects[f"snapshot/{2:020}-{1:032x}-1"] = ROTTEN
        self.assert_keeps_a_record(broker)
        broker.stop()
        self.fleet.brokers.remove(broker)  # Its one complaint is expected.
        [complaint] = broker.complaints()
        self.assertIn("snapshot_unusable", complaint)

    def test_verify_names_every_damaged_segment(self):
        server = KeepsOldChecksums()
        broker = self.broker_on(server, options=["--inline-bytes", "0"])
        for _ in range(2):
            self.weir(broker, "produce", "t", text="intact\n")
        broker.stop()
        segments = [name for name in server.objects if name.startswith("data/")]
        self.assertEqual(len(segments), 2)
        for name in segments:
            server.objects[name] = server.objects[name].replace(b"intact", ROTTEN)
        done = subprocess.run([binary(), "verify", "--store", broker.store.url], capture_output=True, text=True,
                              timeout=SECONDS_MAX, env={**os.environ, **broker.store.environment}, check=False)
        for name in segments:
            self.assertIn(name, done.stdout, done.stderr)


if __name__ == "__main__":
    unittest.main()
