"""Streams that the old gateway wrote are served, and what weir adds to them is what the old gateway can read."""
import signal
import struct
import time

from e2e import by_hand
from gateway_case import SECONDS_MAX, NatsCase, on_both_servers, values
from harness import installs, raw, raw_produce
from harness.kcat import Kcat
from harness.old_gateway import batch_of, stamped, stream_of
from harness.records import Record
from harness.wait import until

LATEST = -1
HUGE = 8_800_000_000_000_000_000
OFFSET_OUT_OF_RANGE, REQUEST_TIMED_OUT, MESSAGE_TOO_LARGE = 1, 7, 10


def numbered(*numbers):
    return [(number, b"%d" % number) for number in numbers]


@on_both_servers
class OldData(NatsCase):
    needs = (installs.kcat,)

    def bounds(self, topic):
        return tuple(by_hand.offset_at(self.broker, topic, which) for which in (by_hand.EARLIEST, LATEST))

    def by_kcat(self, topic, start, end):
        return [(record.offset, record.value) for record in Kcat().consume(self.broker.address, topic, {0: end}, {0: start})[0]]

    def test_both_spellings_are_read_and_written(self):
        self.start_nats()
        topics = {"older": True, "newer": False, "with-3-dashes-7": True}
        for topic, older in topics.items():
            self.old.create(topic, 2, older)
            self.old.append(topic, values(0, 2), values(2, 5))
            self.old.append(topic, values(5, 6))
            self.old.append(topic, [b"second"], partition=1)
        self.bus.subscribe("_kafka.tail.>")
        self.gateway()
        self.assertEqual({row["topic"]: row["partitions"] for row in self.rows("topic", "list")}, dict.fromkeys(topics, 2))
        for topic in topics:
            with self.subTest(topic):
                Kcat().produce(self.broker.address, topic, [Record(value) for value in values(6, 9)], "zstd", idempotent=True)
                self.assertEqual(self.old.end(topic), 9)
                until(lambda t=topic: f"_kafka.tail.{stream_of(t)}" in [message.subject for message in self.bus.heard()],
                      SECONDS_MAX, "the announcement")
                self.old.append(topic, values(9, 10))
                self.assertEqual(self.bounds(topic), (0, 10))
                self.assertEqual(self.by_kcat(topic, 0, 10), numbered(*range(10)))
                self.assertEqual(self.read(topic, "--partition", "0", "--from", "3"), numbered(*range(3, 10)))
                self.assertEqual(self.read(topic, "--partition", "1"), [(0, b"second")])

    def test_a_running_gateway_follows_what_an_old_one_does(self):
        self.start_nats()
        self.gateway()
        self.old.create("late")
        until(lambda: self.rows("topic", "list"), SECONDS_MAX, "the new topic")
        with raw.Connection(self.broker.address) as reader:
            # It would be parked for longer than the connection waits.
            raw.post_fetch(reader, "late", 0, wait_ms=120_000)
            self.assertEqual(self.bounds("late"), (0, 0))
            self.old.append("late", values(0, 3))
            self.assertEqual(raw.fetched_batches(reader), [(0, 3, "none")])
        # A producer that got its id from the old gateway shares it with all others.
        self.assertEqual([self.try_produce("late", batch_of([value])) for value in values(3, 5)], [(0, 3), (0, 4)])
        self.assertEqual(self.read("late"), numbered(*range(5)))

    def test_foreign_messages_are_passed_over(self):
        self.start_nats()
        self.old.create("t")
        batch = stamped(batch_of([b"never"]), 1000)
        foreign = [b"", b"text", b'{"json": 1}' * 20, batch[:-1], batch + b"tail", batch[:16] + b"\1" + batch[17:],
                   batch[:8] + struct.pack(">i", -1) + batch[12:], self.random.randbytes(16) + b"\xff" * 100]
        for number in range(3):
            for body in foreign:
                self.bus.publish(self.old.subject("t"), body)
            if number < 2:
                self.old.append("t", values(number, number + 1))
        self.gateway()
        self.assertEqual(self.bounds("t"), (0, 2))
        self.assertEqual(self.try_produce("t", batch_of([b"2"])), (0, 2))
        for _ in range(600):  # More than two reads of the gateway hold.
            self.bus.publish(self.old.subject("t"), b"noise")
        self.assertEqual(self.try_produce("t", batch_of([b"3"])), (0, 3))
        self.gateway()
        self.assertEqual(self.by_kcat("t", 0, 4), numbered(0, 1, 2, 3))

    def test_deleted_sequences_are_gaps(self):
        self.start_nats()
        self.old.create("t")
        sequences = [self.old.append("t", [value]) for value in values(0, 400)]
        left = [2, 3, 5, 390, 392, 399]
        for number in set(range(400)) - set(left):
            self.bus.api("STREAM.MSG.DELETE.kafka-t-0", seq=sequences[number], no_erase=True)
        self.gateway()
        self.assertEqual(self.bounds("t"), (2, 400))
        self.assertEqual(self.read("t", "--from", "100"), numbered(390, 392, 399))
        self.assertEqual(self.by_kcat("t", 2, 400), numbered(*left))
        with raw.Connection(self.broker.address) as reader:
            raw.post_fetch(reader, "t", 0, offset=1)
            self.assertEqual(struct.unpack_from(">h", reader.answer(), 19)[0], OFFSET_OUT_OF_RANGE)

    def test_sequences_and_offsets_near_the_end_of_64_bits(self):
        self.start_nats()
        if self.server.version == "2.9":  # It has no first_seq, and its conditions follow a purge only after a restart.
            self.old.create("t")
            self.old.append("t", [b"gone"])
            self.bus.api("STREAM.PURGE.kafka-t-0", seq=HUGE)
        else:  # Its files cannot return a message above 2^62.
            self.old.create("t", storage="memory", first_seq=HUGE)
        # Neither number survives a detour through floating point.
        self.assertEqual(self.old.append("t", values(0, 2), offset=HUGE + 1), HUGE)
        for value in values(2, 200):
            self.old.append("t", [value])
        if self.server.version == "2.9":
            self.server.restart(signal.SIGTERM)
            self.connect()
        self.old.commit("g", "t", HUGE + 199)
        self.gateway()
        self.assertEqual(self.bounds("t"), (HUGE + 1, HUGE + 201))
        self.assertEqual(self.read("t", "--from", str(HUGE + 51), "--count", "1"), [(HUGE + 51, b"50")])
        self.assertEqual(self.try_produce("t", batch_of([b"200"])), (0, HUGE + 201))
        self.assertEqual(self.read("t", "--group", "g"), [(HUGE + 1 + n, b"%d" % n) for n in (198, 199, 200)])
        self.assertEqual(self.old.committed("g", "t"), HUGE + 202)
        by_hand.delete_records(self.broker, "t", HUGE + 101)
        self.broker.stop()
        self.broker.start()
        self.assertEqual(self.bounds("t"), (HUGE + 101, HUGE + 202))
        self.assertEqual(self.by_kcat("t", HUGE + 101, HUGE + 202), [(HUGE + 1 + n, b"%d" % n) for n in range(100, 201)])

    def test_what_is_acknowledged_near_the_end_of_64_bits_can_be_read(self):
        self.start_nats()
        if self.server.version == "2.9":
            self.old.create("t")
            self.old.append("t", [b"gone"])
            self.bus.api("STREAM.PURGE.kafka-t-0", seq=HUGE)
            self.server.restart(signal.SIGTERM)
            self.connect()
        else:
            self.old.create("t", first_seq=HUGE)
        self.gateway()
        error, offset = self.try_produce("t", batch_of([b"first"]))
        if self.server.version == "2.9":
            self.assertEqual((error, self.read("t")), (0, [(offset, b"first")]))
        else:  # The server stores the message in a file, and cannot return it.
            self.assertEqual(error, REQUEST_TIMED_OUT)

    def test_the_subject_is_that_of_the_stream_and_other_streams_are_left_alone(self):
        self.start_nats()
        self.old.create("odd", subjects=["somewhere.else"])
        self.old.append("odd", values(0, 1))
        # It listens where a gateway that assumed the subject would publish.
        strangers = {"EVENTS": ["kafka-odd-0.data", "kafka.odd.0"], "kafka-no-number": ["a"], "kafka-padded-00": ["b"]}
        before = {name: self.bus.api(f"STREAM.CREATE.{name}", name=name, subjects=subjects)["config"]
                  for name, subjects in strangers.items()}
        self.gateway()
        self.assertEqual([row["topic"] for row in self.rows("topic", "list")], ["odd"])
        self.assertEqual(self.try_produce("odd", batch_of([b"1"])), (0, 1))
        self.assertEqual(self.read("odd"), numbered(0, 1))
        self.assertEqual(self.old.stored("odd"), [(0, 1), (1, 2)])
        self.assertEqual(self.bus.stream("EVENTS")["state"]["messages"], 0)
        for name in ("EVENTS", "kafka-no-number"):
            self.assertEqual(self.bus.stream(name)["config"]["max_age"], before[name]["max_age"], name)

    def test_records_are_as_large_as_the_server_allows(self):
        self.start_nats(max_payload=2 << 20)
        self.old.create("t")
        first, second = (self.random.randbytes(3 << 18).hex().encode() for _ in range(2))
        self.old.append("t", [first])
        self.gateway()
        self.assertEqual(self.try_produce("t", batch_of([second])), (0, 1))
        self.assertEqual(self.try_produce("t", batch_of([bytes(2 << 20)]))[0], MESSAGE_TOO_LARGE)
        self.assertEqual(self.try_produce("t", batch_of([b"small"])), (0, 2))
        self.gateway()
        self.assertTrue(self.by_kcat("t", 0, 3) == [(0, first), (1, second), (2, b"small")])

    def test_offsets_are_found_by_time(self):
        self.start_nats()
        self.old.create("t")
        times = []
        for value in values(0, 5):
            times.append(by_hand.now_ms())
            self.old.append("t", [value], time_ms=times[-1])
            time.sleep(0.01)  # The times must differ.
        self.gateway()
        found = [by_hand.offset_at(self.broker, "t", moment) for moment in (0, times[1], times[2] + 1, times[4] + 1)]
        self.assertEqual(found, [0, 1, 3, -1])

    def test_offsets_go_on_after_the_stream_was_emptied(self):
        self.start_nats()
        self.old.create("t")
        self.gateway()
        self.assertEqual(self.try_produce("t", batch_of(values(0, 5))), (0, 0))
        self.broker.stop()
        self.bus.api("STREAM.PURGE.kafka-t-0")
        self.broker.start()
        self.assertEqual(self.bounds("t"), (5, 5))
        self.assertEqual(self.try_produce("t", batch_of([b"5"])), (0, 5))

    def test_a_batch_that_is_sent_again_to_another_gateway_is_stored_once(self):
        self.start_nats()
        self.old.create("t")
        first, second = self.gateway(), self.gateway()
        with raw.Connection(first.address) as connection:
            producer = raw_produce.new_producer_id(connection)
        batches = [raw_produce.batch([(b"", b"%d" % n)], by_hand.now_ms(), producer=producer, sequence=n) for n in range(3)]
        self.assertEqual([self.try_produce("t", batch, first) for batch in batches[:2]], [(0, 0), (0, 1)])
        first.kill()
        self.assertEqual([self.try_produce("t", batch, second) for batch in batches], [(0, 0), (0, 1), (0, 2)])
        self.assertEqual(self.old.stored("t"), [(0, 1), (1, 2), (2, 3)])

    def test_records_with_taken_offsets_are_served_once(self):
        self.start_nats()
        self.old.create("t")
        self.gateway()
        self.assertEqual(self.try_produce("t", batch_of([b"a", b"b"])), (0, 0))
        self.old.append("t", [b"late"], offset=0)  # It had read the end before that append.
        self.assertEqual(self.try_produce("t", batch_of([b"c"]))[0], 0)
        served = self.read("t")
        self.assertEqual([value for _, value in served], [b"a", b"b", b"late", b"c"])
        self.broker.kill()
        self.broker.start()
        self.assertEqual(self.read("t"), served)
