"""Writes and reads JetStream as the gateway does that `weir gateway` replaces; docs/nats.md describes the layout.

Like that gateway, it takes the next offset from the last message, and then publishes without a condition.
"""
import struct
import time

from harness import raw_produce
from harness.nats_client import NO_STREAM, NatsError

BUCKET = "kafka-consumer-offsets"
PRODUCER_ID = 1  # It gives this one to everybody.
HEAD_BYTES = 61
WEEK_NS = 7 * 86_400 * 10**9


def stream_of(topic, partition=0):
    return f"kafka-{topic}-{partition}"


def spans(body):
    """(first offset, end offset) of each batch in a message; none if it is no chain of batches."""
    found, at = [], 0
    while at < len(body):
        if len(body) - at < HEAD_BYTES:
            return []
        base, size, _, magic, _, _, last = struct.unpack_from(">qiibIhi", body, at)
        if magic != 2 or not HEAD_BYTES <= 12 + size <= len(body) - at:
            return []
        found.append((base, base + last + 1))
        at += 12 + size
    return found


def stamped(batch, offset):
    return struct.pack(">q", offset) + batch[8:]


def batch_of(values, time_ms=None):
    """Every batch has sequence 0, as the first of each of its producers does."""
    return raw_produce.batch([(b"", value) for value in values], time_ms or int(time.time() * 1000), producer=PRODUCER_ID,
                             sequence=0)


class OldGateway:
    """`client` is a Client of harness.nats_client."""

    def __init__(self, client):
        self.client = client

    def create(self, topic, partitions=1, older=False, **config):
        """`older` streams have the first spelling of the subject. `config` overrides fields of their configuration."""
        for partition in range(partitions):
            name = stream_of(topic, partition)
            subject = f"kafka.{topic}.{partition}" if older else f"{name}.data"
            self.client.api(f"STREAM.CREATE.{name}", **{
                "name": name, "subjects": [subject], "storage": "file", "num_replicas": 1, "discard": "old",
                "max_age": WEEK_NS, "max_bytes": 256 << 20, **config})

    def subject(self, topic, partition=0):
        return self.client.stream(stream_of(topic, partition))["config"]["subjects"][0]

    def end(self, topic, partition=0):
        name = stream_of(topic, partition)
        state = self.client.stream(name)["state"]
        for sequence in range(state["last_seq"], max(state["first_seq"], 1) - 1, -1):
            if (message := self.client.get(name, seq=sequence)) and (found := spans(message.body)):
                return found[-1][1]
        return 0

    def append(self, topic, *batches, partition=0, offset=None, time_ms=None):
        """One message with a batch for each list of values; returns its sequence. `offset` replaces the partition's end."""
        subject = self.subject(topic, partition)
        unstamped = [batch_of(values, time_ms) for values in batches]
        offset = self.end(topic, partition) if offset is None else offset
        body = b""
        for batch, values in zip(unstamped, batches, strict=True):
            body += stamped(batch, offset)
            offset += len(values)
        sequence = self.client.publish(subject, body)
        self.client.send(f"_kafka.tail.{stream_of(topic, partition)}")
        return sequence

    def stored(self, topic, partition=0):
        """The spans of all batches that it would serve."""
        return [span for message in self.client.messages(stream_of(topic, partition)) for span in spans(message.body)]

    def create_bucket(self):
        try:
            self.client.stream(f"KV_{BUCKET}")
        except NatsError as error:
            if error.code != NO_STREAM:
                raise
            self.client.api(f"STREAM.CREATE.KV_{BUCKET}", name=f"KV_{BUCKET}", subjects=[f"$KV.{BUCKET}.>"], discard="new",
                            max_msgs_per_subject=1, allow_rollup_hdrs=True, deny_delete=True, allow_direct=True)

    def commit(self, group, topic, offset, partition=0):
        self.create_bucket()
        self.client.publish(f"$KV.{BUCKET}.{group}.{topic}.{partition}", str(offset).encode())

    def committed(self, group, topic, partition=0):
        """-1 if there is none."""
        found = self.client.get(f"KV_{BUCKET}", last_by_subj=f"$KV.{BUCKET}.{group}.{topic}.{partition}")
        return int(found.body) if found and "KV-Operation" not in found.headers else -1
