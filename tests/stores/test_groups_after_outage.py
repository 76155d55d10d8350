"""A consumer of librdkafka (kcat) while the store takes no writes, and afterwards."""
import subprocess
import time

from harness import installs
from harness.broker import binary
from harness.case import BrokerCase
from harness.stores import ProxiedStore
from harness.wait import Lines, until

SECONDS_MAX = 60


class GroupsAfterOutage(BrokerCase):
    needs = (installs.kcat,)

    def setUp(self):
        super().setUp()
        store = ProxiedStore()
        self.addClassCleanup(store.close)
        self.proxy = store.proxy
        self.broker = self.fleet.broker(store, options=["--set", "group.initial.rebalance.delay.ms=0"])
        self.addCleanup(self.proxy.restore)
        self.weir("topic", "create", "t", "--partitions", "6")
        self.weir("produce", "t", text="before\n")

    def weir(self, *words, text=""):
        subprocess.run([binary(), *words, "--bootstrap", self.broker.address], input=text, text=True, check=True,
                       capture_output=True)

    def consumer(self, *settings):
        """The process, and its records and remarks."""
        options = [word for setting in ("auto.offset.reset=earliest", *settings) for word in ("-X", setting)]
        process = self.enterContext(subprocess.Popen(
            [installs.kcat(), "-b", self.broker.address, "-G", "g", "-u", "-E", *options, "t"],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        lines = Lines(process.stdout)
        self.addCleanup(lines.join, SECONDS_MAX)
        self.addCleanup(process.kill)
        return process, lines

    def test_a_group_that_began_in_the_outage_does_not_wait_for_a_join_that_was_given_up(self):
        session = "session.timeout.ms=300000"  # Far longer than this test waits.
        self.proxy.refuse_writes("internal")
        first, lines = self.consumer(session, "debug=protocol")
        lines.find(lambda line: "Sent JoinGroupRequest" in line, SECONDS_MAX, "the first join")
        until(lambda: self.proxy.met["internal"] >= 2, SECONDS_MAX, "refused writes")
        first.kill()
        _, lines = self.consumer(session, "debug=protocol")
        lines.find(lambda line: "Sent JoinGroupRequest" in line, SECONDS_MAX, "the second join")
        self.proxy.restore()
        lines.find(lambda line: line == "before", SECONDS_MAX, "the first record")

    def test_a_member_that_commits_keeps_its_session(self):
        _, lines = self.consumer("session.timeout.ms=12000", "heartbeat.interval.ms=1000", "auto.commit.interval.ms=1000")
        lines.find(lambda line: line == "before", SECONDS_MAX, "the first record")
        self.proxy.refuse_writes("internal")
        time.sleep(20)  # The outage, which outlasts a session.
        self.proxy.restore()
        self.weir("produce", "t", text="after\n")
        lines.find(lambda line: line == "after", SECONDS_MAX, "a record after the outage")
        self.assertEqual([line for line in lines.all() if "revoked" in line or "session timed out" in line], [])
