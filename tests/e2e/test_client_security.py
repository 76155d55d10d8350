"""TLS and sign-in of weir's own commands: the options, client.properties, and what is said when they are wrong."""
import subprocess
import unittest

from commands import SECONDS_MAX, json_lines, run
from harness.broker import binary, free_port
from harness.case import Fleet
from harness.certificates import Authority
from harness.secure import ADMIN, ADMIN_PASSWORD, SecureBroker, write_properties
from harness.wait import Lines

# A command that tried again would outlast the patience of `run`.
NO_HURRY = ("--timeout", "1h")


class ClientSecurity(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet(cls.__name__)
        cls.addClassCleanup(lambda: cls().assertEqual(cls.fleet.close(keep=False), []))
        cls.mutual, cls.short = f"localhost:{free_port()}", f"localhost:{free_port()}"
        cls.door = SecureBroker(
            cls.fleet, {"listener.name.short.connections.max.reauth.ms": 2000, "super.users": "User:CN=tool",
                        "listener.name.short.sasl.enabled.mechanisms": "SCRAM-SHA-256"},
            ["--listen", f"ssl://{cls.mutual}", "--tls-client-ca", cls.fleet.work / "ca.pem",
             "--listen", f"SHORT=sasl_plaintext://{cls.short}"])
        cls.ca = str(cls.door.authority.pem)
        cls.pem, cls.key = map(str, cls.door.authority.issue("tool"))
        cls.sign_in = ["--user", ADMIN, "--password-file", str(cls.fleet.work / "admin.password")]
        cls.admin = ["-b", cls.door.address, "--tls-ca", cls.ca, *cls.sign_in]

    def properties(self, settings):
        return write_properties(self.fleet.work / f"{self._testMethodName}.properties", settings)

    def test_records_travel_with_each_mechanism(self):
        run("topic", "create", "travel", *self.admin)
        for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"):
            run("produce", "travel", *self.admin, "--sasl-mechanism", mechanism, stdin=mechanism.encode())
        self.assertEqual(run("consume", "travel", *self.admin)[0], "SCRAM-SHA-256\nSCRAM-SHA-512\nPLAIN\n")

    def test_perf_signs_in_on_its_own_connections(self):
        run("perf", "produce", "load", "--partitions", "2", "--bytes", "1MiB", *self.admin)
        self.assertGreater(json_lines(run("perf", "consume", "load", "-o", "json", *self.admin)[0])[0]["records"], 1000)
        words = ["perf", "connect", "--connections", "3", "--hold", "0", "-b", self.door.address, "--tls-ca", self.ca]
        run(*words, *self.sign_in)
        self.assertIn("cannot sign in", run(*words, WEIR_USER=ADMIN, WEIR_PASSWORD="wrong", status=1)[1])

    def test_connections_outlive_their_sessions(self):
        # perf never connects again, so one missed renewal would end it.
        run("perf", "e2e", "renewed", "--partitions", "1", "--rate", "20KB", "--duration", "4500ms", "-b", self.short,
            *self.sign_in)

    def test_a_certificate_signs_in_as_pem_and_as_pkcs12(self):
        run("acl", "status", "-b", self.mutual, "--tls-ca", self.ca, "--tls-cert", self.pem, "--tls-key", self.key)
        run("acl", "status", "--command-config", self.properties({
            "bootstrap.servers": self.mutual, "security.protocol": "SSL", "ssl.truststore.location": self.ca,
            "ssl.keystore.location": self.door.authority.pkcs12("tool", "opens"), "ssl.keystore.password": "opens"}))

    def test_a_file_from_windows_with_continued_lines(self):
        file = self.fleet.work / "windows.properties"
        lines = ["\ufeffsecurity.protocol=SASL_SSL", "sasl.mechanism : SCRAM-SHA-512 ", "ssl.truststore.type=PEM",
                 "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\",
                 f'    username="{ADMIN}" \\', f'    password="{ADMIN_PASSWORD}";',
                 "ssl.truststore.certificates=" + " \\\r\n  ".join(self.door.authority.pem.read_text().splitlines())]
        file.write_bytes("\r\n".join(lines).encode())
        self.assertEqual(run("acl", "status", "-b", self.door.address, "--command-config", str(file))[1], "")

    def test_a_file_for_librdkafka(self):
        run("acl", "status", "-b", self.door.address, WEIR_COMMAND_CONFIG=self.properties(self.door.librdkafka("PLAIN")))

    def test_a_wrong_password_ends_every_kind_of_command_at_once(self):
        for words in (["topic", "list"], ["produce", "t"], ["consume", "t"], ["consume", "t", "--group", "g"], ["group", "list"]):
            with self.subTest(words):
                _, err = run(*words, *NO_HURRY, stdin=b"x\n", status=1, **self.door.variables | {"WEIR_PASSWORD": "tpyo"})
                self.assertRegex(err, "cannot sign in: .*check --user, its password")
                self.assertNotIn("tpyo", err)

    def test_a_reader_whose_user_is_deleted_ends_and_says_why(self):
        for words in (["topic", "create", "followed"], ["produce", "followed"], ["user", "create", "leaver"],
                      ["acl", "create", "leaver", "--operation", "read", "--topic", "followed"]):
            self.door.weir(*words, stdin="word\n")
        with subprocess.Popen([binary(), "consume", "followed", "-f", *NO_HURRY], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE,
                              env=self.door.variables | {"WEIR_USER": "leaver", "WEIR_PASSWORD": "word"}) as reader:
            try:
                Lines(reader.stdout).at(0, SECONDS_MAX, "the record")
                self.door.weir("user", "delete", "leaver")
                self.assertEqual(reader.wait(SECONDS_MAX), 1)
                self.assertIn("cannot sign in", reader.stderr.read())
            finally:
                reader.kill()

    def test_each_mistake_names_its_remedy(self):
        stranger = Authority(self.fleet.work, "stranger")
        door, open_port, ca = self.door.address, self.door.broker.address, ["--tls-ca", self.ca]
        foreign = ["--tls-cert", str(stranger.pem), "--tls-key", str(stranger.pem.with_suffix(".key"))]
        for address, words, status, remedy in [
                (door, self.sign_in, 1, "give --tls"),
                (door, ["--tls", *self.sign_in], 1, "--tls-ca names the authority"),
                (door, ["--tls-ca", str(stranger.pem), *self.sign_in], 1, "--tls-ca names the authority"),
                (door, ca, 1, "give --user"),
                (door, [*ca, "--user", ADMIN], 2, "--password-file or WEIR_PASSWORD"),
                (door, ["--tls-ca", str(self.fleet.work / "absent.pem")], 2, "--tls-ca: cannot read"),
                (self.short, [*self.sign_in, "--sasl-mechanism", "PLAIN"], 1, "only SCRAM-SHA-256; --sasl-mechanism"),
                (self.mutual, ca, 1, "may want --tls-cert"),
                (self.mutual, [*ca, *foreign], 1, "may want --tls-cert"),
                (open_port, ca, 1, "that port have TLS?"),
                (open_port, self.sign_in, 1, "leave out --user")]:
            with self.subTest(remedy=remedy, words=words):
                self.assertIn(remedy, run("topic", "list", "-b", address, *words, *NO_HURRY, status=status)[1])

    def test_the_name_in_the_certificate_is_checked_unless_the_file_says_otherwise(self):
        # The certificates of the harness name 127.0.0.1 and no other address of the loopback network.
        address = f"127.0.0.2:{free_port()}"
        self.fleet.broker("other", ["--listen", f"ssl://{address}", "--tls-cert", self.door.pem, "--tls-key", self.door.key])
        words = ["topic", "list", "-b", address, "--tls-ca", self.ca]
        self.assertIn("must be names in the certificate", run(*words, *NO_HURRY, status=1)[1])
        run(*words, "--command-config", self.properties({"ssl.endpoint.identification.algorithm": ""}))


if __name__ == "__main__":
    unittest.main()
