"""Yesterday's commit log, restored beside today's data, deletes nothing that today's log would need."""
import shutil
import time

import by_hand
from commands import Commands
from harness.case import BrokerCase
from harness.raw_produce import batch
from harness.stores import DirectoryStore

# On a directory the horizon moves every ten seconds, and orphans go once it has passed them.
WATCH_SECONDS = 45


class RestoredLog(Commands, BrokerCase):
    def write(self, topic, numbers):
        for number in numbers:
            by_hand.produce(self.broker, topic, batch([(b"k", b"%d" % number)], by_hand.now_ms()))

    def test_the_newer_log_can_be_put_back(self):
        log, older, newer = (self.fleet.work / name for name in ("log", "older", "newer"))
        store = DirectoryStore(self.fleet.work / "store")
        self.broker = self.fleet.broker(store, ["--log", f"file://{log}", "--inline-bytes", "0"])
        topic = self.create("--partitions", "1")
        self.write(topic, range(5))
        self.broker.kill()
        shutil.copytree(log, older)
        self.broker.start()
        self.write(topic, range(5, 50))
        self.broker.kill()
        segments = [path for path in (store.path / "data").rglob("*") if path.is_file()]
        log.rename(newer)
        older.rename(log)

        self.broker.start()
        self.assertEqual(self.numbers(topic), list(range(5)))
        # No event says that nothing will be deleted. Meanwhile this log grows past the end of the other.
        for _ in range(WATCH_SECONDS):
            time.sleep(1)
            self.write(topic, [-1] * 4)
            self.assertEqual(sum(not path.exists() for path in segments), 0, "segments were deleted")
        self.broker.kill()
        log.rename(older)
        newer.rename(log)
        self.broker.start()
        self.assertEqual(self.numbers(topic), list(range(50)))
