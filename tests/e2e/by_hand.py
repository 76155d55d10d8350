"""Requests about partition 0 of one topic, written by hand, so that a test does not depend on weir's own commands."""
import re
import struct
import time
import urllib.request

from harness import raw, raw_produce

LIST_OFFSETS, JOIN_GROUP, LEAVE_GROUP, LIST_GROUPS, DELETE_RECORDS = 2, 11, 13, 16, 21
EARLIEST = -2


def now_ms():
    return int(time.time() * 1000)


def call(broker, key, version, body):
    with raw.Connection(broker.address) as connection:
        connection.post(key, version, body)
        return connection.answer()


def _of(topic):
    return struct.pack(">i", 1) + raw.text(topic) + struct.pack(">ii", 1, 0)


def _accepted(answer):
    """For answers that end with their only error code."""
    assert answer[-2:] == b"\0\0", answer


def produce(broker, topic, batch):
    with raw.Connection(broker.address) as connection:
        error, _ = raw_produce.produce(connection, topic, batch)
    assert error == 0, error


def offset_at(broker, topic, time_ms):
    answer = call(broker, LIST_OFFSETS, 1, struct.pack(">i", -1) + _of(topic) + struct.pack(">q", time_ms))
    error, _, offset = struct.unpack(">hqq", answer[-18:])
    assert error == 0, error
    return offset


def delete_records(broker, topic, before):
    _accepted(call(broker, DELETE_RECORDS, 0, _of(topic) + struct.pack(">qi", before, 15_000)))


def commit(broker, group, topic, offset):
    no_member = struct.pack(">i", -1) + raw.text("") + struct.pack(">q", -1)
    _accepted(call(broker, raw.OFFSET_COMMIT, 2,
                   raw.text(group) + no_member + _of(topic) + struct.pack(">q", offset) + raw.text("")))


def committed(broker, group, topic):
    answer = call(broker, raw.OFFSET_FETCH, 1, raw.text(group) + _of(topic))
    _accepted(answer)
    return struct.unpack_from(">q", answer, len(_of(topic)))[0]


def join_and_leave(broker, group):
    """Leaves a group without members and offsets."""
    protocol = raw.text("p")
    answer = call(broker, JOIN_GROUP, 0, raw.text(group) + struct.pack(">i", 30_000) + raw.text("") + protocol
                  + struct.pack(">i", 1) + protocol + struct.pack(">i", 0))
    _accepted(answer[:2])
    leader = answer[6 + len(protocol):]
    _accepted(call(broker, LEAVE_GROUP, 0, raw.text(group) + leader[:2 + struct.unpack_from(">h", leader)[0]]))


def is_listed(broker, group):
    return raw.text(group) in call(broker, LIST_GROUPS, 0, b"")


def metric(broker, name):
    with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=raw.ANSWER_SECONDS_MAX) as page:
        return int(re.search(rf"^{name} (\d+)", page.read().decode(), re.MULTILINE)[1])
