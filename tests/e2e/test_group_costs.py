"""A request costs a broker about the same in a large group as in a small one: its processor time is the judge."""
import pathlib
import struct

from harness import raw
from harness.case import BrokerCase

CREATE_TOPICS, DELETE_GROUPS, OFFSET_DELETE, CONSUMER_GROUP_HEARTBEAT = 19, 42, 47, 68
MEMBERS = {"small": 8, "large": 2_000}
AT_ONCE = 8
REPEATS = 100_000


def array(items):
    return struct.pack(">i", len(items)) + b"".join(items)


def short_text(value):
    return bytes([len(value) + 1]) + value.encode()


def join(group, member):
    return (b"\0" + short_text(group) + short_text(member) + struct.pack(">i", 0) + b"\0\0" + struct.pack(">i", 60_000)
            + b"\2" + short_text("other") + b"\0\0\1\0")


class GroupCosts(BrokerCase):
    def call(self, key, version, body):
        with raw.Connection(self.broker.address, 120) as connection:
            connection.post(key, version, body)
            return connection.answer()

    def ticks(self):
        return sum(map(int, pathlib.Path(f"/proc/{self.broker.pid}/stat").read_text().split()[13:15]))

    def cost(self, key, body):
        before = self.ticks()
        self.assertGreater(len(self.call(key, 0, body)), REPEATS)
        return self.ticks() - before

    def test_what_is_named_many_times_is_not_checked_against_all_members_each_time(self):
        self.broker = self.fleet.broker(options=["--memory", "1GiB"])
        self.call(CREATE_TOPICS, 2, array([raw.text("t") + struct.pack(">ihii", 1, 1, 0, 0)]) + struct.pack(">ib", 30_000, 0))
        for group, members in MEMBERS.items():
            connections = [self.enterContext(raw.Connection(self.broker.address)) for _ in range(members // AT_ONCE)]
            for member in range(members):
                connections[member // AT_ONCE].post(CONSUMER_GROUP_HEARTBEAT, 1, join(group, f"m{member}"))
            for connection in connections * AT_ONCE:
                connection.read_frame()
        requests = {DELETE_GROUPS: lambda group: array([raw.text(group)] * REPEATS),
                    OFFSET_DELETE: lambda group: raw.text(group) + array([raw.text("t") + array([bytes(4)] * REPEATS)])}
        for key, body in requests.items():
            with self.subTest(key=key):
                small, large = (self.cost(key, body(group)) for group in MEMBERS)
                self.assertLess(large, 5 * max(small, 5))
