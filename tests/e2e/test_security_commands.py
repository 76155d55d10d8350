"""`weir user`, `weir acl` and `weir quota`, as an administrator uses them."""
import os
import pty
import select
import signal
import subprocess
import termios
import unittest

from commands import SECONDS_MAX, Commands, json_lines, run
from harness.broker import binary, free_port
from harness.case import BrokerCase, Fleet
from harness.secure import SecureBroker


class Administrator(unittest.TestCase):
    """One broker serves the class; each test has users and topics with its own name."""

    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet(cls.__name__)
        cls.addClassCleanup(lambda: cls().assertEqual(cls.fleet.close(keep=False), []))
        cls.door = SecureBroker(cls.fleet)

    def setUp(self):
        self.name = self._testMethodName

    def weir(self, *words, **options):
        return run(*words, **(self.door.variables | options))

    def rows(self, *words):
        return json_lines(self.weir(*words, "-o", "json")[0])

    def signs_in(self, password, *words, status=0):
        return self.weir("topic", "list", *words, WEIR_USER=self.name, WEIR_PASSWORD=password, status=status)[1]

    def at_a_terminal(self, words, dialogue):
        """Types each answer when its question has come. Returns the exit status, the screen, and whether echo is on."""
        ours, its = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, its)
        variables = {name: value for name, value in self.door.variables.items() if name != "WEIR_PASSWORD"}
        child = subprocess.Popen([binary(), *words], stdin=its, stdout=its, stderr=its, env=variables)
        self.addCleanup(child.kill)
        screen = b""
        for question, answer in [(b"Password of admin: ", b"admin-password\n"), *dialogue]:
            while question not in screen:
                self.assertTrue(select.select([ours], [], [], SECONDS_MAX)[0], screen)
                screen += os.read(ours, 4096)
            if answer is None:
                child.send_signal(signal.SIGINT)
            else:
                os.write(ours, answer)
        status = child.wait(SECONDS_MAX)
        while select.select([ours], [], [], 0)[0]:
            screen += os.read(ours, 4096)
        return status, screen.decode(), bool(termios.tcgetattr(its)[3] & termios.ECHO)


class Users(Administrator):
    def test_the_life_of_a_user(self):
        self.assertEqual(self.weir("user", "create", self.name, stdin=b"first\r\n")[0], f"created {self.name}\n")
        self.assertIn({"user": self.name, "iterations": {"SCRAM-SHA-256": 4096, "SCRAM-SHA-512": 4096}},
                      self.rows("user", "list"))
        file = self.fleet.work / self.name
        file.write_text("Ⅸ second\n")
        self.weir("user", "password", self.name, "--new-password-file", str(file))
        for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"):
            self.signs_in("Ⅸ second", "--sasl-mechanism", mechanism)
            self.signs_in("first", "--sasl-mechanism", mechanism, status=1)
        self.weir("user", "delete", self.name)
        self.signs_in("Ⅸ second", status=1)
        self.assertIn("`weir user list`", self.weir("user", "delete", self.name, status=1)[1])
        self.weir("user", "delete", self.name, "--if-exists")

    def test_creating_never_changes_a_password_and_changing_never_creates(self):
        self.assertIn("no such user", self.weir("user", "password", self.name, stdin=b"x", status=1)[1])
        self.weir("user", "create", self.name, stdin=b"first")
        self.assertIn("`weir user password`", self.weir("user", "create", self.name, stdin=b"second", status=1)[1])
        self.weir("user", "create", self.name, "--if-not-exists", stdin=b"second")
        self.signs_in("first")

    def test_a_new_password_keeps_mechanism_and_iterations(self):
        self.weir("user", "create", self.name, "--mechanism", "SCRAM-SHA-512", "--iterations", "5000", stdin=b"first")
        self.weir("user", "password", self.name, stdin=b"second")
        self.assertIn({"user": self.name, "iterations": {"SCRAM-SHA-512": 5000}}, self.rows("user", "list"))

    def test_the_password_file_of_the_administrator_never_becomes_a_new_password(self):
        file = str(self.fleet.work / "admin.password")
        self.assertIn("is empty", self.weir("user", "create", self.name, "--password-file", file, status=1)[1])

    def test_a_terminal_asks_twice_and_shows_no_password(self):
        words = ["user", "create", self.name]
        status, screen, _ = self.at_a_terminal(words, [(b"New password", b"hidden\n"), (b"again", b"typo\n")])
        self.assertEqual((status, "differ" in screen), (1, True), screen)
        status, screen, echoes = self.at_a_terminal(words, [(b"New password", b"hidden\n"), (b"again", b"hidden\n")])
        self.assertEqual((status, echoes), (0, True), screen)
        self.assertNotRegex(screen, "hidden|admin-password")
        self.signs_in("hidden")

    def test_ctrl_c_at_the_prompt_gives_the_terminal_back(self):
        status, _, echoes = self.at_a_terminal(["user", "create", self.name], [(b"New password", None)])
        self.assertEqual((status, echoes), (1, True))


class Acls(Administrator):
    def test_the_shortcuts_are_enough_to_write_and_to_read_in_a_group(self):
        self.weir("topic", "create", self.name)
        self.weir("user", "create", self.name, stdin=b"pw")
        me = {"WEIR_USER": self.name, "WEIR_PASSWORD": "pw"}
        self.assertIn("`weir acl create`", self.weir("produce", self.name, stdin=b"early\n", status=1, **me)[1])
        self.weir("acl", "create", self.name, "--producer", "--consumer", "--topic", self.name, "--group", self.name)
        self.weir("produce", self.name, stdin=b"hello\n", **me)
        self.assertEqual(self.weir("consume", self.name, "--group", self.name, "-n1", **me)[0], "hello\n")

    def test_the_words_that_created_delete_without_a_question(self):
        words = [self.name, "--producer", "--topic", "t", "--prefix"]
        self.weir("acl", "create", *words)
        self.weir("acl", "create", self.name, "--operation", "read", "--topic", "t")
        self.assertIn("deleted 3 ACLs", self.weir("acl", "delete", *words)[0])
        self.assertEqual(self.rows("acl", "list", self.name), [
            {"principal": f"User:{self.name}", "permission": "allow", "operation": "read", "type": "topic", "name": "t",
             "pattern": "literal", "host": "*"}])

    def test_a_broad_filter_shows_what_would_go_and_needs_a_yes(self):
        self.weir("acl", "create", self.name, "--operation", "read,write", "--topic", "broad")
        out, err = self.weir("acl", "delete", self.name, stdin=b"y\n", status=1)
        self.assertEqual((out.count("broad  "), "--yes" in err), (2, True), out)
        self.weir("acl", "delete", self.name, "--dry-run", "--yes")
        self.assertEqual(self.at_a_terminal(["acl", "delete", self.name], [(b"Delete 2 ACLs?", b"\n")])[0], 1)
        self.assertEqual(self.at_a_terminal(["acl", "delete", self.name], [(b"Delete 2 ACLs?", b"y\n")])[0], 0)
        self.assertIn("finds no ACL", self.weir("acl", "delete", self.name, "--yes", status=1)[1])
        self.weir("acl", "delete", self.name, "--if-exists")

    def test_a_denial_does_not_go_unasked_with_the_words_of_a_permission(self):
        words = [self.name, "--operation", "read", "--topic", "t"]
        self.weir("acl", "create", *words, "--deny")
        self.weir("acl", "delete", *words, status=1)
        self.weir("acl", "delete", *words, "--deny")

    def test_more_acls_than_fit_one_request(self):
        self.weir("acl", "create", self.name, "--producer", *(f"--topic=many{n}" for n in range(700)))
        self.assertEqual(len(self.rows("acl", "list", self.name)), 2100)
        self.weir("acl", "delete", self.name, "--yes")
        self.assertEqual(self.rows("acl", "list", self.name), [])

    def test_names_do_not_drive_the_terminal(self):
        self.weir("acl", "create", self.name, "--operation", "read", "--group", "\x1b[2J\nforged")
        self.assertIn(r"\x1b[2J\x0aforged", self.weir("acl", "list", self.name)[0])
        self.assertEqual(self.rows("acl", "list", self.name)[0]["name"], "\x1b[2J\nforged")


class Quotas(Administrator):
    def test_the_life_of_a_quota(self):
        who = [f"user/{self.name}", "default-client-id"]
        entity = {"user": self.name, "client-id": None}
        self.weir("quota", "set", *who, "--producer-byte-rate", "10MiB", "--request-percentage", "12.5")
        self.weir("quota", "set", who[0], "--request-rate", "200")
        self.assertRegex(self.weir("quota", "list")[0], rf"{' '.join(who)} +producer_byte_rate +10MiB\n")
        self.assertEqual(self.rows("quota", "list", *who), [{"entity": entity, "key": "producer_byte_rate", "value": 10 << 20},
                                                            {"entity": entity, "key": "request_percentage", "value": 12.5}])
        self.weir("quota", "delete", *who, "--key", "request-percentage")
        self.weir("quota", "delete", who[0])
        self.assertEqual([row["key"] for row in self.rows("quota", "list", who[0])], ["producer_byte_rate"])
        self.assertIn("has no quota", self.weir("quota", "delete", who[0], status=1)[1])

    def test_mistakes_are_explained(self):
        for words, status, part in [(["alice", "--request-rate=1"], 2, "none of user/NAME"),
                                    (["user/", "--request-rate=1"], 2, "none of user/NAME"),
                                    (["user/a", "default-user", "--request-rate=1"], 2, "one user"),
                                    (["user/a"], 2, "nothing to set"),
                                    *((["user/a", f"--request-rate={n}"], 2, "above zero") for n in ("0", "nan", "1x", "1e999")),
                                    (["user/a", "ip/10.0.0.1", "--request-rate=1"], 1, "INVALID_REQUEST")]:
            with self.subTest(words):
                self.assertIn(part, self.weir("quota", "set", *words, status=status)[1])


class OpenCluster(Commands, BrokerCase):
    def setUp(self):
        super().setUp()
        self.broker = self.fleet.broker()

    def test_rights_go_on_and_off_and_never_without_a_super_user(self):
        self.assertIn("not checked", self.weir("acl", "status")[0])
        self.assertIn("`weir acl enable`", self.weir("acl", "list", status=1)[1])
        self.assertIn("--super-user", self.weir("acl", "enable", status=1)[1])
        self.weir("acl", "enable", "--super-user", "ANONYMOUS")
        self.weir("acl", "remove-super-user", "ANONYMOUS", status=1)
        self.weir("acl", "add-super-user", "a", "User:b")
        self.assertEqual(self.rows("acl", "remove-super-user", "a"),
                         [{"checked": True, "super_users": ["User:ANONYMOUS", "User:b"], "broker_super_users": []}])
        self.assertFalse(self.rows("acl", "disable")[0]["checked"])

    def test_without_a_sign_in_the_password_file_is_that_of_the_new_user(self):
        (self.fleet.work / "password").write_text("secret\n")
        self.weir("user", "create", "alice", "--password-file", str(self.fleet.work / "password"))
        self.assertEqual([row["user"] for row in self.rows("user", "list")], ["alice"])


class WithoutBroker(BrokerCase):
    def test_a_user_goes_into_a_store_only_if_the_command_line_names_one(self):
        broker = self.fleet.broker(options=["--listen", f"SASL=sasl_plaintext://127.0.0.1:{(port := free_port())}"], start=False)
        words = ["user", "create", "root", "--store", broker.store.url]
        self.assertIn("does not go with --store", run(*words, "--if-not-exists", status=2)[1])
        run("user", "create", "root", "-b", broker.address, stdin=b"pw", status=1, WEIR_STORE=broker.store.url)
        self.assertIn("super user", run(*words, stdin=b"pw", **broker.store.environment)[0])
        broker.start()
        out, _ = run("acl", "status", "-b", f"127.0.0.1:{port}", WEIR_USER="root", WEIR_PASSWORD="pw")
        self.assertRegex(out, "(?s)^rights are checked.*User:root")


if __name__ == "__main__":
    unittest.main()
