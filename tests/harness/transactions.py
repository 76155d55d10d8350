"""Transactions through any agent, one step at a time, and what a broker shows of them."""
import itertools
import struct

from harness import raw

LIST_OFFSETS = 2
LATEST = -1
_names = itertools.count()


class Producer:
    """A producer within `agent` that has taken the transactional id, and is closed at the end of `test`."""

    def __init__(self, test, agent, bootstrap, transactional_id, timeout_ms=60_000):
        self._agent = agent
        self._always = {"producer": f"producer{next(_names)}", "bootstrap": bootstrap, "id": transactional_id,
                        "timeout_ms": timeout_ms}
        self._step("open")
        test.addCleanup(self._step, "close")

    def _step(self, step, **arguments):
        self._agent.call("transaction", step=step, **self._always, **arguments)

    def send(self, topic, value, partitions=1):
        """Begins a transaction and writes the value to each of so many partitions."""
        self._step("send", topic=topic, value=value, partitions=partitions)

    def commit(self):
        self._step("end", commit=True)

    def abort(self):
        self._step("end", commit=False)

    def copy(self, group, source, topic, commit):
        """A whole transaction: a new member of the group copies the next record to partition 0 and sends its offset."""
        self._step("copy", group=group, source=source, topic=topic, commit=commit)


def read_committed(agent, bootstrap, topic, last, partition=0):
    """The values that the agent's consumer reads from the start of the partition up to the value `last`."""
    return agent.call("read_committed", bootstrap=bootstrap, topic=topic, partition=partition, value=last,
                      group=f"reader-of-{topic}-{partition}")["values"]


def end_offset(address, topic, partition, committed):
    """The end of the partition for a reader of committed records, which is the last stable offset, or for any other."""
    with raw.Connection(address) as connection:
        connection.post(LIST_OFFSETS, 2, struct.pack(">ibi", -1, committed, 1) + raw.text(topic)
                        + struct.pack(">iiq", 1, partition, LATEST))
        error, _, offset = struct.unpack(">hqq", connection.answer()[-18:])
    assert error == 0, f"ListOffsets for {topic}-{partition}: error {error}"
    return offset


def has_open_transaction(address, topic, partitions):
    # In this order a transaction that begins or ends between the two questions is not counted.
    return any(end_offset(address, topic, partition, committed=False) > end_offset(address, topic, partition, committed=True)
               for partition in range(partitions))
