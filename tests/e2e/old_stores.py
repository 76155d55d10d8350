"""Stores that the program of commit e1b1bcf wrote, at feature level 1: what they hold, and how they were made.

    WEIR_BINARY=path/to/that/weir PYTHONPATH=tests python3 tests/e2e/old_stores.py healthy|unloadable

writes one of them anew, which takes some minutes because that program writes a snapshot once a minute at most.
"""
import os
import subprocess
import sys
import tarfile
import time

from harness.broker import ROOT, binary
from harness.case import Fleet
from harness.raw import Connection
from harness.raw_produce import batch, new_producer_id, produce
from harness.wait import until

ARCHIVES = ROOT / "tests/golden-logs/level-1"
FIRST_MS = 1_700_000_000_000
PRODUCER = 0
# Of the topic `orders`. The long ones travel in segments; the second half is younger than the snapshot.
ORDERS = [f"order {number} " + "x" * (5_000 if number % 3 == 0 else 5) for number in range(24)]
COMMITTED = 7


def weir(*words):
    """What a command of the program prints."""
    done = subprocess.run([binary(), *words], capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
    return done.stdout


def ask(broker, *words):
    return weir(*words, "--bootstrap", broker.address)


def send_order(connection, number, value):
    data = batch([(b"k", value.encode())], FIRST_MS + number, producer=PRODUCER, sequence=number)
    return produce(connection, "orders", data)


def _lengthen_log(broker, connection, value_bytes=1):
    """Enough entries for a snapshot, which leave no records behind."""
    ask(broker, "topic", "create", "noise", "--partitions", "1")
    data = batch([(b"", bytes(value_bytes))], FIRST_MS)
    for _ in range(1_000):
        assert produce(connection, "noise", data)[0] == 0
    ask(broker, "topic", "delete", "noise")


def _wait_for_next_snapshot(broker, connection):
    known = set(broker.store.path.glob("snapshot/0*"))
    _lengthen_log(broker, connection)
    until(lambda: set(broker.store.path.glob("snapshot/0*")) - known, 180, "a snapshot")


def _write_compacted(broker, connection, max_ms):
    ask(broker, "topic", "create", "prices", "--partitions", "1", "--config", "cleanup.policy=compact",
        "--config", "max.compaction.lag.ms=1000")
    pairs = [(b"a", b"old"), (b"b", b"only"), (b"a", b"new")]
    assert produce(connection, "prices", batch(pairs, FIRST_MS, max_ms)) == (0, 0)
    until(lambda: time.sleep(2) or "old" not in ask(broker, "consume", "prices"), 180, "compaction")


def _write_healthy(broker, connection):
    ask(broker, "topic", "create", "orders", "--partitions", "3", "--config", "retention.ms=-1")
    _write_compacted(broker, connection, max_ms=None)
    assert new_producer_id(connection) == PRODUCER
    for number, value in enumerate(ORDERS):
        if number == len(ORDERS) // 2:
            ask(broker, "consume", "orders", "--group", "billing", "--count", str(COMMITTED))
            _wait_for_next_snapshot(broker, connection)
        assert send_order(connection, number, value) == (0, number)


def _write_unloadable(broker, connection):
    """Older versions of Sarama leave the greatest timestamp out. Compaction then made snapshots that did not load."""
    _write_compacted(broker, connection, max_ms=-1)
    _lengthen_log(broker, connection, value_bytes=67_000)
    while (broker.store.path / f"log/0/{0:020}.wlog").exists():
        _wait_for_next_snapshot(broker, connection)
        time.sleep(35)  # The log is truncated twice a minute.


def _anonymous(member):
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return member


def main(name):
    write, inline_bytes = {"healthy": (_write_healthy, "4KiB"), "unloadable": (_write_unloadable, "1MiB")}[name]
    assert "WEIR_BINARY" in os.environ, __doc__
    fleet = Fleet(name)
    try:
        broker = fleet.broker(options=["--inline-bytes", inline_bytes, "--set", "log.cleaner.backoff.ms=1000"])
        with Connection(broker.address) as connection:
            write(broker, connection)
        broker.stop()
        with tarfile.open(ARCHIVES / f"store-{name}.tar.gz", "w:gz") as archive:
            archive.add(broker.store.path, ".", filter=_anonymous)
    finally:
        fleet.close(keep=False)


if __name__ == "__main__":
    main(sys.argv[1])
