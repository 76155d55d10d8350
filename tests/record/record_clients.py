#!/usr/bin/env python3
"""Records the batches that real clients send, into src/record/testdata/clients.txt.

Every client writes RECORDS as one batch, once with each of its codecs, through a tap to a broker. A line of the file is
the client, its version, the codec, the version of its Produce request, and the batch as it was on the wire, in hexadecimal.
What the file has is kept, so a run after adding a client to CLIENTS records that one alone.
"""
import contextlib
import functools
import pathlib
import struct
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import agents, raw  # noqa: E402
from harness.broker import ROOT, binary  # noqa: E402
from harness.case import Fleet  # noqa: E402
from harness.records import Record  # noqa: E402
from harness.tap import Tap  # noqa: E402

FILE = ROOT / "src/record/testdata/clients.txt"
TIME = 1_600_000_000_000
# src/broker/handlers/client_batches_test.cc expects these. A key comes twice, there are a tombstone and an empty value,
# the first record is not the oldest and the last is not the newest.
RECORDS = [Record(key=key, value=value, timestamp=TIME + later) for key, value, later in (
    (b"a", b"x" * 120, 10), (b"b", b"second", 0), (b"a", b"third", 90), (b"c", None, 20), (b"d", b"", 40))]
LINGER = {"java": {"linger.ms": 5000}, "librdkafka": {"linger.ms": 5000}}


def go_clients(sarama, kafka_go, franz_go):
    modules = [f"github.com/IBM/sarama@v{sarama}", f"github.com/segmentio/kafka-go@v{kafka_go}",
               f"github.com/twmb/franz-go@v{franz_go}"]
    versions = {"sarama": sarama, "kafka-go": kafka_go, "kafka-go-conn": kafka_go, "franz-go": franz_go}
    return [(name, version, functools.partial(agents.go, client=name, modules=modules)) for name, version in versions.items()]


def releases(name, agent, *versions):
    return [(name, version, functools.partial(agent, version=version)) for version in versions]


CLIENTS = [
    *releases("aiokafka", agents.aiokafka, "0.12.0", "0.14.0"),
    *releases("librdkafka", agents.python, "2.0.2", "2.16.1"),
    *releases("kafkajs", agents.node, "1.16.0", "2.2.4"),
    *releases("java", agents.java, "2.8.2", "3.8.1", "4.4.0"),
    *go_clients(sarama="1.43.3", kafka_go="0.4.42", franz_go="1.15.4"),
    *go_clients(sarama="1.62.0", kafka_go="0.4.51", franz_go="1.22.3"),
]


def batch_in(frame):
    """The batch of a Produce request of any version: it ends the request, but for up to three empty lists of tags."""
    for at in range(len(frame) - 61):
        end = at + 12 + struct.unpack_from(">I", frame, at + 8)[0]
        if frame[at + 16] == 2 and 0 <= len(frame) - end <= 3:
            return frame[at:end]
    raise AssertionError(f"no batch in {frame.hex()}")


def record(tap, name, agent, codec):
    tap.answered.clear()
    agent.produce(tap.address, "t", RECORDS, codec, config=LINGER.get(name, {}))
    [frame] = [request.frame for request in tap.answered if request.key == raw.PRODUCE]
    batch = batch_in(frame)
    found = [(count, used) for _, count, used in raw.batches(batch)]
    assert found == [(len(RECORDS), codec)], f"{name} sent {found} for {codec}"
    return f"{int.from_bytes(frame[6:8], 'big')} {batch.hex()}"


def main():
    known = {tuple(line.split()[:2]) for line in FILE.read_text().splitlines()} if FILE.exists() else set()
    fleet, tap = Fleet("record_clients"), Tap()
    try:
        tap.broker_port = fleet.broker(options=["--advertise", tap.address]).port
        subprocess.run([binary(), "topic", "create", "t", "--bootstrap", tap.address], check=True)
        for name, version, start in CLIENTS:
            if (name, version) in known:
                continue
            with contextlib.closing(start(fleet.work)) as agent, FILE.open("a") as out:
                out.writelines([f"{name} {version} {codec} {record(tap, name, agent, codec)}\n" for codec in agent.codecs])
            print(name, version, flush=True)
    finally:
        tap.close()
        fleet.close(keep=False)


if __name__ == "__main__":
    main()
