"""A request that fits no entry of the commit log is split or refused for good, and the broker goes on writing."""
import struct

from harness import raw
from harness.case import BrokerCase

SYNC_GROUP, CREATE_TOPICS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS = 14, 19, 33, 44
INVALID_REQUEST, POLICY_VIOLATION = 42, 44
GROUP = bytes([32])


def array(items):
    return struct.pack(">i", len(items)) + b"".join(items)


class LargeRequests(BrokerCase):
    def setUp(self):
        super().setUp()
        self.broker = self.fleet.broker(options=["--memory", "2GiB"])

    def call(self, key, version, body):
        with raw.Connection(self.broker.address, seconds_max=90) as connection:
            connection.post(key, version, body)
            return connection.answer()

    def create(self, names):
        topics = [raw.text(name) + struct.pack(">ihii", 1, 1, 0, 0) for name in names]
        answer = self.call(CREATE_TOPICS, 2, array(topics) + struct.pack(">ib", 30_000, 0))
        self.assertEqual(answer[4:], array([raw.text(name) + struct.pack(">hh", 0, -1) for name in names]))

    def test_assignments_just_below_the_size_of_an_entry(self):
        # From what fits an entry together with its header to what fills one alone.
        for size in range((16 << 20) - 250, 16 << 20, 60):
            assignment = raw.text("m") + struct.pack(">i", size) + self.random.randbytes(size)
            answer = self.call(SYNC_GROUP, 0, raw.text("g") + struct.pack(">i", 1) + raw.text("m") + array([assignment]))
            self.create([f"after-{size}"])
            with self.subTest(size):
                self.assertEqual(struct.unpack_from(">h", answer)[0], INVALID_REQUEST)
        self.assertIn("group_request_too_large", self.broker.log())

    def test_configs_that_fit_an_entry_only_when_compressed(self):
        # Groups, because three of their configs take any text.
        names = [f"g{i}" for i in range(1000)]
        keys = ("errors.deadletterqueue.topic.name", "streams.assignor.name", "streams.rack.aware.assignment.tags")
        configs = array([raw.text(key) + raw.text("x" * 16_000) for key in keys])
        answer = self.call(ALTER_CONFIGS, 0, array([GROUP + raw.text(name) + configs for name in names]) + b"\0")
        self.assertEqual(answer[4:], array([struct.pack(">hh", 0, -1) + GROUP + raw.text(name) for name in names]))
        self.create(["afterwards"])

    def test_changes_of_one_resource_that_fit_no_entry(self):
        deletions = array([raw.text(f"{i:017000}") + struct.pack(">bh", 1, -1) for i in range(1000)])
        answer = self.call(INCREMENTAL_ALTER_CONFIGS, 0, array([GROUP + raw.text("g") + deletions]) + b"\0")
        self.assertEqual(struct.unpack_from(">h", answer, 8)[0], POLICY_VIOLATION)
        self.assertRegex(answer[12:], rb"\d{8} bytes")
        self.create(["afterwards"])
