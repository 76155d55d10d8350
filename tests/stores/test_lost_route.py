"""A proxy in front of the store answers 404 for a while. A broker concludes nothing from that."""
import contextlib
import struct
import sys
import time
import unittest

from bent_store import SECONDS_MAX, BentStoreCase
from harness import raw
from harness.broker import ROOT
from harness.fault_proxy import FaultProxy
from harness.memory_s3 import MemoryS3
from harness.stores import S3Store
from harness.wait import until

sys.path.insert(0, str(ROOT / "tools/bench"))
import rawwire  # noqa: E402

OFFSET_OUT_OF_RANGE = 1


class LostRoute(BentStoreCase):
    def test_a_broker_that_is_cut_off_does_not_deny_what_another_has_acknowledged(self):
        server = MemoryS3()
        direct = self.broker_on(server)
        proxy = FaultProxy(server.port, seed=0)
        self.addClassCleanup(proxy.close)
        self.addCleanup(proxy.restore)
        store = S3Store(server, "")
        store.url = store.url.replace(server.endpoint, proxy.endpoint)
        behind = self.fleet.broker(store)
        proxy.lose_route()
        records = rawwire.batch_of([rawwire.keyed_record(i, b"", b"kept") for i in range(2)], int(time.time() * 1000))
        with contextlib.closing(rawwire.Connection(direct.address)) as connection:
            rawwire.check_produced(connection.call(rawwire.produce_request("t", [0], records)), "t")
        with raw.Connection(behind.address, SECONDS_MAX) as connection:
            before = proxy.met["no_route"]
            raw.post_fetch(connection, "t", 0, offset=1)
            until(lambda: proxy.met["no_route"] > before + 1, SECONDS_MAX, "a look at the log")
            proxy.restore()
            *_, error = struct.unpack_from(">ii3siih", connection.answer())  # Throttle, one topic, one partition.
        self.assertNotEqual(error, OFFSET_OUT_OF_RANGE)
        self.assertEqual(self.weir(behind, "consume", "t"), "kept\n" * 2)


if __name__ == "__main__":
    unittest.main()
