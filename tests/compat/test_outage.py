"""Clients that start while the store is away go on where they belong when it is back.

That a client lives proves nothing: after a wrong error code librdkafka lives and never reads, and aiokafka skips records.
"""
import concurrent.futures
import struct

from harness import agents, raw
from harness.case import BrokerCase
from harness.records import Record
from harness.stores import ProxiedStore
from harness.tap import Tap
from harness.wait import until

BEFORE, COMMITTED = 10, 3
# More than travels inside a log entry, so that it is an upload that the store refuses.
LARGE = Record(b"x" * 100_000)


class Outage(BrokerCase):
    def agent(self, start, **version):
        agent = start(self.fleet.work, **version)
        self.addCleanup(agent.close)
        return agent

    def commit(self, address, group):
        body = raw.text(group) + struct.pack(">i", -1) + raw.text("") + struct.pack(">qi", -1, 1) + raw.text("t")
        with raw.Connection(address) as connection:
            connection.post(raw.OFFSET_COMMIT, 2, body + struct.pack(">iiq", 1, 0, COMMITTED) + raw.text(""))
            self.assertEqual(connection.answer()[-2:], b"\0\0")

    def test_a_store_that_throttles(self):
        self.each_record_is_read_once_and_no_send_fails("slow_down")

    def test_a_store_that_refuses_the_credentials(self):
        # Unlike after a 503, the broker knows that the upload is not stored, and says so.
        self.each_record_is_read_once_and_no_send_fails("expired")

    def each_record_is_read_once_and_no_send_fails(self, fault):
        writer = self.agent(agents.aiokafka, version="0.12.0")
        readers = {"librdkafka": self.agent(agents.python), "aiokafka": self.agent(agents.aiokafka, version="0.14.0"),
                   "java": self.agent(agents.java, version="3.8.1")}
        store, tap = ProxiedStore(), Tap()
        self.addClassCleanup(store.close)
        self.addClassCleanup(tap.close)
        tap.broker_port = self.fleet.broker(store, options=["--advertise", tap.address, "--inline-bytes", "4KiB"]).port
        writer.produce(tap.address, "t", [Record(b"before")] * BEFORE)
        for group in readers:
            self.commit(tap.address, group)

        store.proxy.refuse_all(fault)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            written = pool.submit(writer.produce, tap.address, "t", [LARGE],
                                  config={"client_id": "writer", "request_timeout_ms": 150_000})
            read = {group: pool.submit(agent.call, "resume", bootstrap=tap.address, topic="t", group=group, until=BEFORE + 2)
                    for group, agent in readers.items()}
            refused = {(raw.PRODUCE, "writer"), *((raw.OFFSET_FETCH, group) for group in readers)}
            try:
                until(lambda: refused <= {(one.key, one.client) for one in tap.answered}, 120, "an answer for every client")
            finally:
                store.proxy.restore()
            with self.subTest("writer"):
                self.assertEqual(written.result(), [BEFORE])
            writer.produce(tap.address, "t", [Record(b"after")] * 2)
            for group, answer in read.items():
                with self.subTest(group):
                    wanted = list(range(COMMITTED, BEFORE + 2))
                    self.assertEqual(answer.result()["offsets"][:len(wanted)], wanted)
