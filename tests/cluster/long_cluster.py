"""Brokers die, freeze, come and go, and lose their connections. The classes run side by side, the longest first.

WEIR_CLUSTER_SECONDS is how long the kills and the pause last. WEIR_STEP_SECONDS is how long the other tests stay in each
of their states.
"""
import copy
import time

from cluster_case import SERVE_SECONDS_MAX, ClusterCase, metric, now_ms, seconds, side_by_side
from harness.broker import free_port
from harness.scrape import Metrics
from harness.wait import until
from relay import Relay

SECONDS = seconds("WEIR_CLUSTER_SECONDS", 600)
# More than the session of 9 s that the harness gives to brokers on S3.
STEP_SECONDS = seconds("WEIR_STEP_SECONDS", 20)
KILL_EVERY_SECONDS = 20
# A link that has failed is tried again within a minute.
RELINK_SECONDS_MAX = 150
# kafkajs may ask a broker that hangs for metadata for as long as their connection stays open (docs/clients.md).
LEAVE_A_HUNG_BROKER = ("java", "librdkafka")


class Kills(ClusterCase):
    def test_one_of_three_brokers_is_killed_every_20_seconds(self):
        self.start([self.new_broker() for _ in range(3)])
        kills = max(2, int(SECONDS / KILL_EVERY_SECONDS))
        for turn in range(kills):
            due = time.monotonic() + KILL_EVERY_SECONDS
            victim = self.random.choice(self.brokers) if turn % 2 else self.sequencer(self.brokers)
            if turn % 3 != 1:
                self.kill_and_restart(victim)
            else:
                # A supervisor brings it back before the others have expired it.
                victim.kill()
                victim.start()
                self.served(f"the quick restart of {victim.name}")
            time.sleep(max(0, due - time.monotonic()))
        self.finish(f"{kills} kills")


class Pause(ClusterCase):
    def test_a_sequencer_that_was_paused_beyond_its_session_and_the_log_grace_comes_back_as_the_last(self):
        self.start([self.new_broker("--log-grace", "1m") for _ in range(3)], LEAVE_A_HUNG_BROKER)
        sleeper = self.sequencer(self.brokers)
        others = [broker for broker in self.brokers if broker is not sleeper]
        position = metric(sleeper, "weir_folded_position")
        sleeper.pause()
        self.keep_serving(SECONDS, "the pause of the sequencer")
        self.members(others)
        floor = metric(self.sequencer(others), "weir_log_floor")
        sleeper.resume()
        self.members(self.brokers)
        self.keep_serving(STEP_SECONDS, "the end of the pause")
        # A slow create may move the role for a moment.
        until(lambda: self.sequencer(self.brokers) is not sleeper, SERVE_SECONDS_MAX, "another sequencer")
        # All clients now depend on the state that it has caught up to.
        for broker in others:
            broker.stop()
        self.served("the end of all others")
        self.finish(f"paused for {SECONDS:.0f} s at position {position:.0f}, floor at its return {floor:.0f}")


class ComingAndGoing(ClusterCase):
    def test_no_produce_fails_in_rolling_restarts(self):
        self.start([self.new_broker() for _ in range(3)])
        for _ in self.brokers:
            self.restart_in_turn([self.sequencer(self.brokers)])
        self.keep_serving(STEP_SECONDS, "a rolling restart")
        self.restart_in_turn(self.brokers[::-1])
        self.finish("6 restarts")

    def test_from_three_brokers_to_nine_and_back(self):
        self.start([self.new_broker() for _ in range(3)])
        first, more = self.brokers, [self.new_broker() for _ in range(6)]
        self.brokers = first + more
        side_by_side(lambda broker: broker.start(), more)
        self.members(self.brokers)
        until(lambda: self.sequencer(self.brokers) is first[0], SERVE_SECONDS_MAX, "the first broker as sequencer")
        # Clients learn of new brokers when they next ask for metadata, and a lost connection makes them ask.
        self.restart_in_turn(first)
        until(lambda: any(metric(broker, "weir_flush_bytes_total") for broker in more), SERVE_SECONDS_MAX,
              "records at a new broker")
        self.keep_serving(STEP_SECONDS, "scaling out")
        side_by_side(lambda broker: broker.stop(), more)
        self.members(first)
        self.keep_serving(STEP_SECONDS, "scaling in")
        self.finish("3, 9 and 3 brokers")


class Partitions(ClusterCase):
    def setUp(self):
        self.relays = []
        # They end after the brokers.
        self.addCleanup(lambda: [relay.close() for relay in self.relays])
        super().setUp()
        self.addCleanup(self.set_all, Relay.restore)

    def relay(self, port):
        self.relays.append(Relay(port))
        return self.relays[-1]

    def set_all(self, change):
        for relay in self.relays:
            change(relay)

    def with_relayed_peer_port(self):
        port = free_port()
        return self.new_broker("--peer", f"127.0.0.1:{port}", "--advertise", f"peer={self.relay(port).address}")

    def with_relayed_store(self):
        relay = self.relay(int(self.server.endpoint.rpartition(":")[2]))
        store = copy.copy(self.store)
        store.url = store.url.replace(self.server.endpoint, f"http://{relay.address}")
        return self.new_broker(store=store)

    def offers_flow(self):
        def offered():
            return [Metrics(broker.admin).total("weir_peer_sent_bytes_total", 'kind="offer"') for broker in self.brokers]
        self.sequencer(self.brokers)
        before = offered()
        until(lambda: all(now > then for now, then in zip(offered(), before, strict=True)), RELINK_SECONDS_MAX,
              "offers between all brokers")

    def test_brokers_that_cannot_reach_each_other_go_on_through_the_store(self):
        self.start([self.with_relayed_peer_port() for _ in range(3)])
        self.offers_flow()
        for fault in (Relay.hold, Relay.refuse):
            self.set_all(fault)
            self.keep_serving(STEP_SECONDS, f"{fault.__name__} on all links")
            self.members(self.brokers)
            self.set_all(Relay.restore)
            self.offers_flow()
        self.finish("links silent, then refused")

    def test_clients_go_on_when_the_sequencer_alone_cannot_reach_the_store(self):
        self.start([self.with_relayed_store() for _ in range(3)])
        cut_off = self.sequencer(self.brokers)
        self.relays[self.brokers.index(cut_off)].hold()
        self.keep_serving(STEP_SECONDS, "the sequencer lost the store")
        self.set_all(Relay.restore)
        self.members(self.brokers)
        self.served("the return of the store")
        self.finish("the store lost by one broker")

    def test_links_do_not_make_up_for_a_store_that_nobody_reaches(self):
        self.start([self.with_relayed_store() for _ in range(3)])
        self.set_all(Relay.hold)
        moment = now_ms()
        time.sleep(STEP_SECONDS)
        self.assertEqual([load.journal.acknowledged_since(moment) for load in self.loads], [0, 0, 0])
        self.set_all(Relay.restore)
        self.served("the return of the store")
        self.members(self.brokers)
        self.finish("the store lost by all")
