"""Groups move between the old gateway and weir by the bucket of offsets, in both directions."""
from e2e import by_hand
from gateway_case import NatsCase, on_both_servers, values
from harness import installs
from harness.kcat import Kcat
from harness.old_gateway import BUCKET, stream_of


@on_both_servers
class OldOffsets(NatsCase):
    needs = (installs.kcat,)

    def setUp(self):
        super().setUp()
        self.start_nats()
        self.old.create("t")
        self.old.append("t", values(0, 20))

    def read_in_group(self, count):
        out = Kcat().run("-b", self.broker.address, "-G", "g", "-X", "auto.offset.reset=error", "-c", str(count), "t")
        return out.split()

    def offsets_of(self, group):
        """What OffsetFetch answers when it names no topic."""
        rows = self.rows("group", "lag", group)
        return {row["topic"]: row["committed"] for row in rows if row["committed"] is not None}

    def test_a_group_goes_on_from_the_bucket_and_back(self):
        self.old.commit("g", "t", 5)
        self.gateway()
        self.assertEqual(self.read_in_group(4), values(5, 9))
        self.assertEqual(self.old.committed("g", "t"), 9)
        for offset in (15, 2):  # The later commit counts, not the greater one.
            self.old.commit("g", "t", offset)
            self.assertEqual(self.read_in_group(3), values(offset, offset + 3))
            self.assertEqual(self.old.committed("g", "t"), offset + 3)

    def test_a_gateway_makes_the_bucket_and_deletes_from_it(self):
        self.gateway()
        by_hand.commit(self.broker, "g", "t", 7)
        self.assertEqual(self.old.committed("g", "t"), 7)
        self.weir("group", "delete", "g")
        self.assertEqual((self.old.committed("g", "t"), by_hand.committed(self.broker, "g", "t")), (-1, -1))

    def test_a_group_that_only_the_bucket_knows_is_shown_and_deleted(self):
        self.old.commit("idle", "t", 4)
        self.gateway()
        self.assertEqual(self.offsets_of("idle"), {"t": 4})
        self.assertTrue(by_hand.is_listed(self.broker, "idle"))
        self.weir("group", "delete", "idle")
        self.assertEqual(self.old.committed("idle", "t"), -1)

    def test_keys_with_dots_in_group_and_topic(self):
        self.old.commit("a.b", "t", 3)
        self.old.commit("a", "t", 4)
        self.gateway()
        self.assertEqual((self.offsets_of("a.b"), self.offsets_of("a")), ({"t": 3}, {"t": 4}))
        # From here on, a.b.t.0 is also the key of group a in topic b.t.
        self.weir("topic", "create", "b.t")
        self.assertIn(stream_of("b%2Et"), self.bus.stream_names())
        by_hand.commit(self.broker, "a.b", "t", 5)
        by_hand.commit(self.broker, "a", "b.t", 6)
        self.gateway()
        self.assertEqual([by_hand.committed(self.broker, *pair) for pair in (("a.b", "t"), ("a", "b.t"))], [5, 6])
        self.assertEqual((self.offsets_of("a.b"), self.offsets_of("a")), ({"t": 5}, {"t": 4, "b.t": 6}))

    def test_names_that_no_key_can_hold_and_values_that_are_no_offsets(self):
        self.old.commit("other", "t", 1)
        for number, text in enumerate(("", "ten", "-5", "9" * 30)):
            self.old.commit(f"bad{number}", "t", text)
        self.gateway()
        self.assertEqual([by_hand.committed(self.broker, f"bad{number}", "t") for number in range(4)], [-1] * 4)
        groups = ("*", ">", "two words", "a..b", ".", "line\r\nbreak", "ομάδα", "x" * 4096)
        for offset, group in enumerate(groups, 10):
            self.assertEqual(by_hand.committed(self.broker, group, "t"), -1, group)
            by_hand.commit(self.broker, group, "t", offset)
        self.assertEqual([by_hand.committed(self.broker, group, "t") for group in groups], list(range(10, 10 + len(groups))))
        self.weir("group", "delete", "*")
        self.assertEqual(self.old.committed("other", "t"), 1)
        self.assertLessEqual(self.bus.stream(f"KV_{BUCKET}")["state"]["messages"], 6)
