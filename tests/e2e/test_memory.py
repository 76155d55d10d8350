"""The process stays within `--memory` and the extras of docs/adr/0005: the kernel's high-water mark is the judge."""
import concurrent.futures
import contextlib
import gzip
import pathlib
import re
import struct
import subprocess
import time
import urllib.request

from harness import raw
from harness.broker import binary
from harness.case import BrokerCase

MEMORY_MIB = 128
CLIENTS = 30
SECONDS_MAX = 120
PRODUCE, LIST_OFFSETS, METADATA = 0, 2, 3
OFFSET_FETCH, CREATE_TOPICS, ELECT_LEADERS, ALTER_CONFIGS, OFFSET_DELETE = 9, 19, 43, 44, 47
DESCRIBE_QUORUM, UPDATE_FEATURES, DESCRIBE_PRODUCERS, DESCRIBE_TOPIC_PARTITIONS = 55, 57, 61, 75


def array(items):
    return struct.pack(">i", len(items)) + b"".join(items)


def of_topic(partitions):
    return array([raw.text("t") + array(partitions)])


def varint(value):
    return unsigned_varint(value << 1)


def compact(items):
    """An array of a flexible version; of single bytes, a string."""
    return unsigned_varint(len(items) + 1) + b"".join(items)


def unsigned_varint(value):
    out = b""
    while value >= 0x80:
        value, out = value >> 7, out + bytes([value & 0x7F | 0x80])
    return out + bytes([value])


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def batch_of_zeros(mib, now):
    """Two records, a millisecond apart; the first holds the zeros, which gzip members shrink a thousandfold."""
    head = b"\0\0\0\1" + varint(mib << 20)
    records = (gzip.compress(varint(len(head) + (mib << 20) + 1) + head) + gzip.compress(bytes(1 << 20)) * mib
               + gzip.compress(b"\0" + varint(6) + b"\0\2\2\1\1\0"))
    return gzip_batch(records, 2, now)


def gzip_batch(records, count, now):
    tail = struct.pack(">hiqqqhii", 1, count - 1, now, now + count - 1, -1, -1, -1, count) + records
    return struct.pack(">qiibI", 0, len(tail) + 9, -1, 2, crc32c(tail)) + tail


class Memory(BrokerCase):
    def start(self, partitions, *options):
        self.broker = self.fleet.broker(options=["--memory", f"{MEMORY_MIB}MiB", *options])
        if b"__sanitizer" in pathlib.Path(binary()).read_bytes():
            self.skipTest("a sanitizer's own memory would be counted")
        self.weir("topic", "create", "t", "--partitions", str(partitions))

    def weir(self, *words):
        subprocess.run([binary(), *words, "--bootstrap", self.broker.address], check=True, capture_output=True)

    def connect(self):
        return self.enterContext(raw.Connection(self.broker.address, SECONDS_MAX))

    def call(self, key, version, body):
        with raw.Connection(self.broker.address, SECONDS_MAX) as connection:
            connection.post(key, version, body)
            return connection.answer()

    def at_once(self, client):
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            return list(pool.map(client, range(CLIENTS)))

    def offset_at(self, partition, timestamp):
        answer = self.call(LIST_OFFSETS, 1, struct.pack(">i", -1) + of_topic([struct.pack(">iq", partition, timestamp)]))
        error, _, offset = struct.unpack(">hqq", answer[-18:])
        self.assertEqual(error, 0)
        return offset

    def assert_within_memory(self):
        peak = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{self.broker.pid}/status").read_text())[1]) >> 10
        print(f"[peak {peak} MiB] ", end="", flush=True)
        self.assertLessEqual(peak, MEMORY_MIB)

    def fill_and_restart(self):
        self.start(CLIENTS)
        self.weir("perf", "produce", "t", "--raw", "--bytes", "450MiB", "--batch-bytes", "900KiB", "--payload", "random")
        self.assert_within_memory()
        self.broker.stop()
        self.broker.start()

    def read_to_the_end(self, partition):
        offset, end = 0, self.offset_at(partition, -1)
        self.assertGreater(end, 0)
        connection, deadline = self.connect(), time.monotonic() + SECONDS_MAX
        while offset < end:
            self.assertLess(time.monotonic(), deadline, "the reader starves")
            raw.post_fetch(connection, "t", partition, offset, bytes_max=1 << 30)
            for base, count, _ in raw.fetched_batches(connection):
                self.assertEqual(base, offset)
                offset += count

    def test_thirty_readers_of_old_data(self):
        self.fill_and_restart()
        self.at_once(self.read_to_the_end)
        self.assert_within_memory()

    def test_readers_that_take_no_answer_starve_nobody(self):
        self.fill_and_restart()
        with contextlib.ExitStack() as deaf:
            for partition in range(1, CLIENTS):
                raw.post_fetch(deaf.enter_context(self.connect()), "t", partition, bytes_max=1 << 30)
            self.read_to_the_end(0)
        self.assert_within_memory()

    def test_search_by_time_in_batches_that_unfold_a_thousandfold(self):
        self.start(2)
        now = int(time.time() * 1000)
        batches = [batch_of_zeros(5, now), batch_of_zeros(100, now)]
        self.call(PRODUCE, 3, struct.pack(">hhi", -1, -1, 30_000)
                  + of_topic([struct.pack(">ii", p, len(batch)) + batch for p, batch in enumerate(batches)]))
        found = [self.offset_at(0, now + 1), self.offset_at(1, now + 1)]
        self.assert_within_memory()
        self.assertEqual(found, [1, 0], "the very record; where memory does not allow that, the first of its batch")

    def test_fetch_sessions_of_many_partitions(self):
        self.start(10_000)
        partitions = of_topic([struct.pack(">iqqi", p, 0, -1, 1 << 20) for p in range(10_000)])
        body = struct.pack(">iiiibii", -1, 2_000, 1, 1 << 20, 0, 0, 0) + partitions + array([])
        for answer in self.at_once(lambda _: self.call(raw.FETCH, 7, body)):
            self.assertGreater(len(answer), 10_000 * 30)
        self.assert_within_memory()

    def test_requests_of_very_many_items(self):
        self.start(1)
        # Behind a full cache, and the pages that the allocator keeps of it.
        self.weir("perf", "produce", "other", "--partitions", "4", "--raw", "--bytes", "100MiB", "--batch-bytes", "900KiB")
        names = array([raw.text(f"n{i}") for i in range(40_000)]) + b"\0"
        empty = struct.pack(">hhi", -1, -1, 30_000) + of_topic([struct.pack(">ii", p, -1) for p in range(40_000)])
        for answer in self.at_once(lambda i: self.call(METADATA, 4, names) if i % 2 else self.call(PRODUCE, 8, empty)):
            self.assertGreater(len(answer), 40_000 * 10)
        self.assert_within_memory()

    def test_requests_that_memory_cannot_hold_are_refused_with_advice(self):
        self.start(1)
        head = struct.pack(">hhi", -1, -1, 30_000)
        for partitions in ([struct.pack(">ii", 0, -1)] * 1_000_000, [struct.pack(">ii", 0, 90 << 20) + bytes(90 << 20)]):
            with contextlib.suppress(ConnectionError):
                self.call(PRODUCE, 8, head + of_topic(partitions))
        self.assert_within_memory()
        self.assertEqual(len(re.findall("raise (--memory|that)", self.broker.log())), 2, self.broker.log_tail())

    def test_many_connections_that_send_ahead(self):
        self.start(1)
        header = struct.pack(">hhi", METADATA, 4, 0) + raw.text("c" * 100) + array([]) + b"\0"
        connections = [self.connect() for _ in range(400)]
        for connection in connections:
            raw.post_fetch(connection, "t", 0, wait_ms=3_000)
            connection.send_bytes((struct.pack(">i", len(header)) + header) * 400)
        for connection in connections:
            self.assertEqual(raw.fetched_batches(connection), [])
            connection.close()
        self.assert_within_memory()

    def test_a_long_name_is_not_repeated_for_every_item(self):
        self.start(1)
        timeout, update = struct.pack(">i", 30_000), b"\0\1\0\0"
        answers = [
            self.call(ELECT_LEADERS, 0, array([raw.text("x" * 32_000) + array([bytes(4)] * 3_000)]) + timeout),
            self.call(UPDATE_FEATURES, 0,
                      b"\0" + timeout + compact([compact([b"x"] * 32_000) + update] + [b"\1" + update] * 3_000) + b"\0")]
        self.assertEqual([len(answer) >> 20 for answer in answers], [0, 0])
        self.assert_within_memory()

    def test_a_long_name_is_not_copied_for_every_partition(self):
        self.start(1)
        for key, version, head, row in ((PRODUCE, 3, struct.pack(">hhi", -1, -1, 30_000), ">ii"),
                                        (LIST_OFFSETS, 1, struct.pack(">i", -1), ">iq")):
            partitions = array([struct.pack(row, p, -1) for p in range(10_000)])
            self.call(key, version, head + array([raw.text("x" * 32_000) + partitions]))
            self.assert_within_memory()

    def test_configs_of_very_many_new_topics(self):
        self.start(1)
        topics = [compact([bytes([c]) for c in b"n%d" % i]) + struct.pack(">ih", 1, 1) + b"\1\1\0" for i in range(35_000)]
        self.assertIn(b"n34999", self.call(CREATE_TOPICS, 5, b"\0" + compact(topics) + struct.pack(">ib", 30_000, 1) + b"\0"))
        self.assert_within_memory()

    def test_long_lists_of_partition_numbers(self):
        self.start(1)
        for count in (30_000, 2_000_000):
            numbers = [struct.pack(">i", p) for p in range(count)]
            requests = [(OFFSET_FETCH, 1, raw.text("g") + of_topic(numbers)),
                        (OFFSET_DELETE, 0, raw.text("g") + of_topic(numbers)),
                        (ELECT_LEADERS, 0, of_topic(numbers) + struct.pack(">i", 30_000)),
                        (DESCRIBE_QUORUM, 0, b"\0\2\2t" + compact([p + b"\0" for p in numbers]) + b"\0\0"),
                        (DESCRIBE_PRODUCERS, 0, b"\0\2\2t" + compact(numbers) + b"\0\0")]
            for request in requests:
                with contextlib.suppress(ConnectionError) if count > 30_000 else contextlib.nullcontext():
                    self.call(*request)
                self.assert_within_memory()

    def test_a_topic_with_the_largest_replication_factor(self):
        self.start(1)
        self.call(CREATE_TOPICS, 2, array([raw.text("wide") + struct.pack(">ihii", 300, 32_767, 0, 0)])
                  + struct.pack(">ib", 30_000, 0))
        self.assertIn(b"wide", self.call(METADATA, 1, struct.pack(">i", -1)))
        self.assertIn(b"wide", self.call(DESCRIBE_TOPIC_PARTITIONS, 0, b"\0\1" + struct.pack(">i", 2_000) + b"\xff\0"))
        self.assert_within_memory()

    def metric(self, name):
        with urllib.request.urlopen(f"{self.broker.admin}/metrics", timeout=SECONDS_MAX) as page:
            return int(re.search(rf"^{name} (\d+)", page.read().decode(), re.MULTILINE)[1])

    def compact_batch(self, batch, outcome="weir_compaction_partitions_total"):
        self.start(1, "--set", "log.cleaner.backoff.ms=1000", "--set", "log.retention.check.interval.ms=1000")
        self.call(PRODUCE, 3, struct.pack(">hhi", -1, -1, 30_000) + of_topic([struct.pack(">ii", 0, len(batch)) + batch]))
        settings = [raw.text("cleanup.policy") + b"\0" + raw.text("compact"),
                    raw.text("max.compaction.lag.ms") + b"\0" + raw.text("1")]
        self.call(ALTER_CONFIGS, 0, array([b"\2" + raw.text("t") + array(settings)]) + b"\0")
        deadline = time.monotonic() + SECONDS_MAX
        while not self.metric(outcome):
            self.assertLess(time.monotonic(), deadline, self.broker.log_tail())
            time.sleep(0.1)
        self.assert_within_memory()

    def test_compaction_of_a_tombstone_with_millions_of_headers(self):
        record = b"\0\0\0\2k\1" + varint(4_000_000) + b"\0\1" * 4_000_000
        self.compact_batch(gzip_batch(gzip.compress(varint(len(record)) + record), 1, int(time.time() * 1000)))
        self.assertEqual(self.metric("weir_compaction_records_kept_total"), 1)

    def test_compaction_of_a_batch_that_unfolds_a_thousandfold(self):
        self.compact_batch(batch_of_zeros(120, int(time.time() * 1000)), "weir_compaction_failing_partitions")
        self.assertRegex(self.broker.log(), "compaction_failed.*raise --memory")
