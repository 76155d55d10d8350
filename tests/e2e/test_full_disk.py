"""A directory store on a small disk: it refuses records in time, and deleting a topic makes it work again."""
import base64
import shutil
import subprocess

from harness.case import BrokerCase
from harness.process import Process
from harness.wait import until

DISK_BYTES = 64 << 20
FREEING_SECONDS_MAX = 240


class FullDiskCase(BrokerCase):
    def setUp(self):
        """`disk` is a tmpfs in a namespace of its own, which takes no privileges."""
        super().setUp()
        self.disk = self.fleet.work / "disk"
        self.disk.mkdir()
        holder = self.enterContext(subprocess.Popen(
            ["unshare", "--map-root-user", "--mount", "sh", "-c",
             f'mount -t tmpfs -o size={DISK_BYTES} small "$0" && cd "$0" && echo mounted && exec cat', self.disk],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        said = holder.stdout.readline().strip()
        if said != "mounted":
            self.skipTest(f"this system lets users mount no tmpfs: {said}")
        self.from_outside = f"/proc/{holder.pid}/cwd"
        self.inside = ["nsenter", f"--target={holder.pid}", "--user", "--mount", "--wd", "--preserve-credentials"]

    def start(self, *options):
        return Process(self, f"file://{self.disk}/store", *options, under=self.inside)

    def fill(self, broker):
        broker.until_readyz()
        for topic in ("kept", "big"):
            broker.weir("topic", "create", topic, "--partitions", "1")
        broker.weir("produce", "kept", text="before\n")
        # Each round is small enough to travel inside the log.
        lines = "".join(base64.b64encode(self.random.randbytes(6000)).decode() + "\n" for _ in range(100))

        def refused():
            """A refusal or two may come earlier: a broker takes only a share of the room between two looks at it."""
            self.refusal = broker.weir("produce", "big", "--timeout", "2s", text=lines, check=False)
            self.free_when_full = shutil.disk_usage(self.from_outside).free
            return self.refusal and not broker.page("/readyz").startswith("200")

        until(refused, FREEING_SECONDS_MAX, "a full disk")
        self.assertGreater(shutil.disk_usage(self.from_outside).used, DISK_BYTES // 2)

    def check_deleting_frees(self, broker):
        broker.weir("topic", "delete", "big")
        until(lambda: shutil.disk_usage(self.from_outside).used < DISK_BYTES // 8, FREEING_SECONDS_MAX, "free space")
        broker.until_readyz().weir("produce", "kept", text="after\n")
        self.assertEqual(broker.weir("consume", "kept"), "before\nafter\n")
        self.assertEqual(broker.end(), 0)

    def check_it_was_refused_in_time(self, log):
        self.assertGreater(self.free_when_full, DISK_BYTES // 64)
        self.assertIn("is full", self.refusal)
        self.assertIn("error disk_full", log)


class FullOfLog(FullDiskCase):
    def test_deleting_a_topic_frees_it(self):
        broker = self.start()
        self.fill(broker)
        self.check_deleting_frees(broker)
        self.check_it_was_refused_in_time(broker.log())


class FullOfSegments(FullDiskCase):
    def test_the_broker_stops_at_once_and_starts_again_and_deleting_frees_it(self):
        broker = self.start("--inline-bytes", "0", "--drain-timeout", "1h")
        self.fill(broker)
        self.assertEqual(broker.end(), 0)
        self.check_it_was_refused_in_time(broker.log())
        broker = self.start().until_readyz("503 cannot commit")
        self.assertIn("disk", broker.page("/readyz"))
        self.assertIn("\nweir_disk_room_bytes 0\n", broker.page("/metrics"))
        self.check_deleting_frees(broker)


class OtherDisks(FullDiskCase):
    def test_a_log_on_a_disk_of_its_own_keeps_its_reserve_and_tmpfs_is_warned_of(self):
        broker = self.start("--store", f"file://{self.fleet.work}/store", "--log", f"file://{self.disk}/log",
                            "--disk-reserve", "64MiB")
        broker.until_readyz("503 cannot commit")
        self.assertIn(f"error disk_full path={self.disk}/log", broker.log())
        self.assertIn(f"warn store_is_temporary path={self.disk}/log kind=tmpfs", broker.log())

    def test_the_layer_of_a_container_is_warned_of(self):
        script = "mkdir image layer work store && mount -t overlay -o lowerdir=image,upperdir=layer,workdir=work layers store"
        mounted = subprocess.run([*self.inside, "sh", "-c", script], capture_output=True, text=True)
        if mounted.returncode != 0:
            self.skipTest(f"this system lets users mount no overlay: {mounted.stderr.strip()}")
        self.assertRegex(self.start().until_readyz().log(), "warn store_is_temporary .* kind=overlay .*mount a volume")

    def test_the_broker_stops_at_once_where_somebody_else_took_the_last_byte(self):
        broker = self.start("--drain-timeout", "1h").until_readyz()
        subprocess.run(["cp", "/dev/zero", f"{self.from_outside}/other"], capture_output=True)
        self.assertEqual(shutil.disk_usage(self.from_outside).free, 0)
        # More than the last block of the log has left.
        broker.weir("config", "alter", "client-metrics/c", "--config", f"metrics={self.random.randbytes(8000).hex()}",
                    "--timeout", "2s", check=False)
        until(lambda: "No space left" in broker.log(), FREEING_SECONDS_MAX, "a write that fails")
        broker.until_readyz("503 cannot commit")
        self.assertEqual(broker.end(), 0)
