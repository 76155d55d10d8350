"""A node of Apache Kafka, started as the benchmark starts it, to compare weir with."""
import subprocess
import sys

from harness import installs, secure
from harness.broker import ROOT
from harness.wait import until

sys.path.insert(0, str(ROOT / "tools/bench"))
import servers  # noqa: E402

AUTHORIZER = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}


class Kafka(servers.Kafka):
    """Runs in a `with` block. With a `door` it has that listener, an authorizer and the super user secure.ADMIN."""

    def __init__(self, work, settings, door=None):
        super().__init__(work / "kafka")
        self.class_path = installs.kafka_server()
        self._settings = settings
        self._door = door

    def prepare(self):
        super().prepare()
        given = dict(line.split("=", 1) for line in self._properties.read_text().splitlines())
        secure.write_properties(self._properties, given | (self._door_settings(given) if self._door else {}) | self._settings)

    def _door_settings(self, given):
        store = self.directory / "broker.pem"
        store.write_text(self._door.key.read_text() + self._door.pem.read_text())
        mechanisms = ("SCRAM-SHA-256", "SCRAM-SHA-512")
        # The node talks to itself over its plaintext listeners, as ANONYMOUS.
        return {**AUTHORIZER, "super.users": f"User:{secure.ADMIN};User:ANONYMOUS",
                "listeners": f"{given['listeners']},SASL_SSL://{self._door.address}",
                "listener.security.protocol.map": f"{given['listener.security.protocol.map']},SASL_SSL:SASL_SSL",
                "ssl.keystore.type": "PEM", "ssl.keystore.location": store, "sasl.enabled.mechanisms": ",".join(mechanisms),
                **{f"listener.name.sasl_ssl.{name.lower()}.sasl.jaas.config": secure.jaas(name) for name in mechanisms}}

    def __enter__(self):
        super().__enter__()
        try:
            if self._door:
                self._create_admin()
        except BaseException:
            self.__exit__()
            raise
        return self

    def _create_admin(self):
        def weir(*words, stdin=secure.ADMIN_PASSWORD):
            return subprocess.run([secure.binary(), *words], input=stdin, capture_output=True, text=True)

        made = weir("user", "create", secure.ADMIN, "--bootstrap", self.bootstrap)
        assert made.returncode == 0, made.stderr
        client = secure.write_properties(self.directory / "admin.properties", self._door.java("SCRAM-SHA-512"))
        until(lambda: weir("topic", "list", "-b", self._door.address, "--command-config", client).returncode == 0,
              secure.SECONDS_MAX, "the first sign-in at Kafka")
