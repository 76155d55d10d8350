"""A gateway while JetStream has no leader, no room or no patience, and before very many streams."""
import subprocess
import time

import under_load
from e2e import by_hand
from gateway_case import SECONDS_MAX, NatsCase, on_both_servers, on_newest_server, values
from harness import installs, nats, raw
from harness.old_gateway import WEEK_NS, batch_of, stream_of
from harness.wait import Lines, until
from kill.killing import now_ms

OUTAGE_SECONDS = 60
REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR = 7, 19, 56
RETRIED = (REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR)


def peak_mib(broker):
    with open(f"/proc/{broker.pid}/status") as status:
        return next(int(line.split()[1]) for line in status if line.startswith("VmHWM")) >> 10


@on_newest_server  # weir refuses a log with replicas on 2.9.
class NoLeader(under_load.UnderLoad):
    records_per_second = 200
    options = ("--replicas", "3")

    def member(self):
        """The records and remarks of a consumer whose session is shorter than the outage."""
        process = self.enterContext(subprocess.Popen(
            [installs.kcat(), "-b", self.bootstrap, "-G", "g", "-u", "-E", "-X", "auto.offset.reset=earliest",
             "-X", "session.timeout.ms=30000", "watched"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        lines = Lines(process.stdout)
        self.addCleanup(lines.join, SECONDS_MAX)
        self.addCleanup(process.kill)
        return lines

    def test_a_minute_without_a_leader_loses_no_record_and_no_member(self):
        self.start_nats(nats.Cluster)
        self.start(brokers=2)
        self.broker = self.brokers[0]
        for partition in range(under_load.PARTITIONS):  # KillClient asks for one replica.
            name = stream_of(under_load.TOPIC, partition)
            self.bus.api(f"STREAM.UPDATE.{name}", **self.bus.stream(name)["config"] | {"num_replicas": 3})
            until(lambda name=name: [peer["current"] for peer in self.bus.stream(name)["cluster"].get("replicas", [])]
                  == [True, True], SECONDS_MAX, f"three replicas of {name}")
        self.weir("topic", "create", "watched", "probed")
        self.weir("produce", "watched", stdin=b"before\n")
        lines = self.member()
        lines.find(lambda line: line == "before", SECONDS_MAX, "the first record")
        for server in self.random.sample(self.server.servers, 2):
            server.kill()
        end = time.monotonic() + OUTAGE_SECONDS
        self.assertIn(self.try_produce("probed", batch_of([b"v"]))[0], RETRIED)
        self.await_ready(False)
        time.sleep(max(0, end - time.monotonic()))
        self.server.start()
        served = self.served(now_ms(), "a gateway")
        self.await_ready()
        self.weir("produce", "watched", stdin=b"after\n")
        lines.find(lambda line: line == "after", SECONDS_MAX, "a record after the outage")
        self.finish("a minute without a leader", [served])
        self.assertEqual([line for line in lines.all() if "revoked" in line], [])


@on_both_servers
class Limits(NatsCase):
    def test_old_streams_with_three_replicas_are_read_at_once(self):
        # 2.9 answers no direct get that an update has switched on, until the stream gets another leader.
        self.start_nats(nats.Cluster)
        self.old.create("t", num_replicas=3)
        for value in values(0, 600):
            self.old.append("t", [value])
        for _ in range(2):
            self.gateway()
            self.assertEqual(self.read("t"), list(enumerate(values(0, 600))))

    def test_a_full_store_refuses_records_until_there_is_room(self):
        self.start_nats(store_bytes=16 << 20)
        self.gateway("--retention-bytes", "-1")
        said = self.weir("topic", "create", "greedy", "--config", "retention.bytes=1GiB", status=1)[1]
        self.assertRegex(said, "1073741824|1 ?GiB")
        self.weir("topic", "create", "t", "other")
        batch = batch_of([b"x" * 500_000])
        self.assertEqual(self.try_produce("other", batch), (0, 0))
        count = 0
        while (answer := self.try_produce("t", batch)) == (0, count) and count < 100:
            count += 1
        self.assertIn(answer[0], (NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR))
        self.assertRegex(self.await_ready(False), "room|full|resources")
        self.assertEqual([offset for offset, _ in self.read("t")], list(range(count)))
        by_hand.delete_records(self.broker, "t", count - 1)
        self.assertEqual(self.try_produce("t", batch), (0, count))
        self.await_ready()

    def test_a_gateway_that_the_server_drops_as_a_slow_consumer_misses_nothing(self):
        self.start_nats(max_pending=2 << 20, write_deadline="1s")
        self.old.create("t")
        self.gateway()
        with raw.Connection(self.broker.address, SECONDS_MAX) as reader:
            raw.post_fetch(reader, "t", 0, wait_ms=600_000)
            self.assertEqual(self.read("t"), [])
            self.broker.pause()
            for _ in range(64):
                self.bus.send("_kafka.tail.noise", bytes(1 << 20))
            until(lambda: "Slow Consumer" in self.server.log(), SECONDS_MAX, "the server's complaint")
            self.old.append("t", values(0, 2))
            self.broker.resume()
            self.assertEqual(raw.fetched_batches(reader), [(0, 2, "none")])
        self.assertEqual(self.try_produce("t", batch_of([b"2"])), (0, 2))

    def test_large_messages_after_many_small_ones_are_read(self):
        # By the average size, a gateway would ask for more at once than the server keeps for one client.
        self.start_nats()
        self.old.create("t", max_bytes=-1)
        self.gateway()
        for value in values(0, 3000):
            self.old.append("t", [value])
        batch = batch_of([b"x" * 1_000_000])
        for offset in range(3000, 3200):
            self.assertEqual(self.try_produce("t", batch), (0, offset))
        self.broker.stop()
        self.gateway("--memory", "256MiB")
        self.assertEqual(self.rows("perf", "consume", "t")[-1]["records"], 3200)
        self.assertLess(peak_mib(self.broker), 320)

    def test_clients_that_do_not_read_their_answers_hold_up_nobody(self):
        self.start_nats()
        self.gateway("--memory", "256MiB")
        self.weir("topic", "create", "t")
        batch = batch_of([b"x" * 500_000])
        for offset in range(200):
            self.assertEqual(self.try_produce("t", batch), (0, offset))
        for offset in range(0, 200, 5):
            slow = self.enterContext(raw.Connection(self.broker.address))
            for _ in range(4):
                raw.post_fetch(slow, "t", 0, offset)
        self.assertEqual(self.try_produce("t", batch_of([b"last"])), (0, 200))
        self.assertEqual(self.rows("perf", "consume", "t", "--timeout", "80s")[-1]["records"], 201)
        self.assertLess(peak_mib(self.broker), 320)

    def test_ten_thousand_streams_at_the_start(self):
        self.start_nats()
        for number in range(1000):
            self.old.create(f"t{number}", 10, older=number % 2 == 0, storage="memory", max_bytes=-1,
                            max_age=WEEK_NS if number % 100 else 0)
        self.old.append("t999", values(0, 3), partition=9)
        began = time.monotonic()
        self.gateway()
        print(f"ready after {time.monotonic() - began:.1f} s with {peak_mib(self.broker)} MiB ... ", end="", flush=True)
        self.assertEqual([row["partitions"] for row in self.rows("topic", "list")], [10] * 1000)
        self.assertEqual(self.read("t999"), list(enumerate(values(0, 3))))
        self.assertEqual(self.try_produce("t500", batch_of([b"v"])), (0, 0))
        until(lambda: self.bus.stream(stream_of("t900", 9))["config"]["max_age"] == WEEK_NS, SECONDS_MAX, "the default limit")
