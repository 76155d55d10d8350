"""An upload that lost against its hedge ends after the commit, on a store that verifies no checksum, and does no harm."""
import collections
import contextlib
import socket
import sys
import threading
import time
import unittest
import zlib

from bent_store import SECONDS_MAX, BentStoreCase
from harness.broker import ROOT
from harness.memory_s3 import MemoryS3
from harness.wait import until

sys.path.insert(0, str(ROOT / "tools/bench"))
import rawwire  # noqa: E402

# A broker hedges once it has seen 32 uploads of a size. That size must exceed what sockets buffer.
UPLOADS_TO_LEARN = 36
PARTITIONS, BATCH_BYTES = 70, 100_000


class SlowOnce(MemoryS3):
    """After `hold.release()`, the next segment is not read until `go_on` is set."""

    def __init__(self):
        self.hold = threading.Semaphore(0)
        self.go_on = threading.Event()
        self.held = None
        self.sums = collections.defaultdict(list)
        super().__init__()
        self._server.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)

    def receive(self, key, stream, size):
        if key.startswith("data/") and key not in self.sums and self.hold.acquire(blocking=False):
            self.held = key
            self.go_on.wait(SECONDS_MAX)
        return stream.read(size)

    def answer(self, request):
        if request.method == "PUT":
            self.sums[request.key].append(zlib.crc32(request.body))
        return super().answer(request)


class HedgedUpload(BentStoreCase):
    def test_the_attempt_that_lost_stores_the_same_bytes(self):
        server = SlowOnce()
        self.addCleanup(server.go_on.set)
        broker = self.broker_on(server, options=["--memory", "512MiB"], partitions=PARTITIONS)
        records, _ = rawwire.batch(BATCH_BYTES, BATCH_BYTES, int(time.time() * 1000), self.random)
        request = rawwire.produce_request("t", range(PARTITIONS), records)
        with contextlib.closing(rawwire.Connection(broker.address)) as connection:
            for _ in range(UPLOADS_TO_LEARN):
                rawwire.check_produced(connection.call(request), "t")
            server.hold.release()
            rawwire.check_produced(connection.call(request), "t")
        server.go_on.set()
        until(lambda: len(server.sums[server.held]) > 1, SECONDS_MAX, "the end of the attempt that lost")
        self.assertEqual(len(set(server.sums[server.held])), 1, "the segment was replaced by other bytes")
        broker.kill()
        self.weir(broker, "verify")


if __name__ == "__main__":
    unittest.main()
