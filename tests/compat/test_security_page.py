"""The first part of docs/security.md works as it is written: its commands, and its settings for three clients.

Nothing is changed but the port. The block that starts the broker runs beside the others, as in a second terminal.
"""
import os
import pathlib
import re
import subprocess
import unittest

from harness import installs
from harness.broker import READY, ROOT, binary, free_port
from harness.case import Fleet, failed
from harness.wait import Lines

PAGE = (ROOT / "docs/security.md").read_text().partition("\n## Ten minutes")[2].partition("\n## ")[0]
SECONDS_MAX = 120


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)


class SecurityPage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet(cls.__name__)
        cls.keep = False
        cls.addClassCleanup(lambda: cls.fleet.close(cls.keep))
        cls.address = f"localhost:{free_port()}"
        cls.variables = {name: value for name, value in os.environ.items() if not name.startswith("WEIR_")} | {
            "PATH": f"{pathlib.Path(binary()).parent}:{os.environ['PATH']}", "WEIR_ADMIN": "off"}
        scripts = [cls.here(block) for block in blocks("sh")]
        [start] = [number for number, script in enumerate(scripts) if script.startswith("weir broker")]
        cls.output_of("bash", "-ec", "".join(scripts[:start]))
        log = cls.enterClassContext(open(cls.fleet.work / "broker.log", "w"))
        broker = cls.enterClassContext(subprocess.Popen(["bash", "-c", f"exec {scripts[start]}"], cwd=cls.fleet.work,
                                                        env=cls.variables, stdout=subprocess.PIPE, stderr=log, text=True))
        cls.addClassCleanup(broker.terminate)
        Lines(broker.stdout).find(READY.match, SECONDS_MAX, "the ready line")
        cls.printed = cls.output_of("bash", "-ec", "".join(scripts[start + 1:]))
        cls.password = (cls.fleet.work / "shop.password").read_text().strip()

    def tearDown(self):
        type(self).keep |= failed(self)

    @classmethod
    def here(cls, text):
        return text.replace("localhost:9092", cls.address)

    @classmethod
    def output_of(cls, *command, stdin="", **variables):
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=SECONDS_MAX, cwd=cls.fleet.work,
                              env=cls.variables | variables)
        assert done.returncode == 0, f"{command[0]}: {done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def check_has_arrived(self, value):
        out = self.output_of("weir", "consume", "orders", "-b", self.address, "--tls-ca", "ca.pem", "--user", "admin",
                             "--password-file", "admin.password")
        self.assertIn(value, out.splitlines())

    def test_the_commands_print_what_the_page_says(self):
        [promised] = blocks("text")
        self.assertIn(promised, self.printed)

    def test_java(self):
        [settings] = blocks("properties")
        (self.fleet.work / "client.properties").write_text(self.here(settings).replace("PASSWORD", self.password))
        self.output_of(*installs.java_command("org.apache.kafka.tools.ConsoleProducer", "-XX:TieredStopAtLevel=1"), "--sync",
                       "--bootstrap-server", self.address, "--command-config", "client.properties", "--topic", "orders",
                       stdin="from Java\n")
        self.output_of("weir", "produce", "orders", "--command-config", "client.properties", stdin="the same file\n")
        self.check_has_arrived("from Java")

    def test_python(self):
        [program] = blocks("python")
        self.output_of(installs.python(), "-c", self.here(program), SHOP_PASSWORD=self.password)
        self.check_has_arrived("from Python")

    def test_go(self):
        [program] = blocks("go")
        # The port comes from a variable, so that the program is built only once.
        source = program.replace('"localhost:9092"', 'os.Getenv("ADDRESS")')
        self.output_of(installs.go_build("go-page", {"main.go": source}, [installs.FRANZ_GO]), ADDRESS=self.address,
                       SHOP_PASSWORD=self.password)
        self.check_has_arrived("from Go")


if __name__ == "__main__":
    unittest.main()
