"""Applications that keep running while a test changes the cluster under them.

Each produces the numbers 0, 1, 2 … to a topic of its own, and reads them back as the only member of a group, committing
as it goes. It prints one line for each event: `acked N`, `read N`, `assigned`, `revoked` or `error TEXT`. An error is one
that the client has handed to the application. When its input ends, it stops producing, reads the rest, and ends.
"""
import os
import subprocess

from harness import installs
from harness.wait import Lines, until

SECONDS_MAX = 90


class Steady:
    def __init__(self, name, command, work, environment=None):
        self.name = name
        with open(work / f"steady-{name}.log", "ab") as log:
            self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True,
                                             env=os.environ | (environment or {}))
        self._lines = Lines(self._process.stdout)

    def events(self, kind):
        """What follows the first word, in each line of that kind."""
        return [line.partition(" ")[2] for line in self._lines.all() if line.partition(" ")[0] == kind]

    def await_progress(self, records=20):
        """Returns when so many records have been both acknowledged and read beyond what is acknowledged now."""
        goal = len(self.events("acked")) + records
        until(lambda: self.events("error") or min(len(self.events("acked")), len(self.events("read"))) >= goal,
              SECONDS_MAX, f"progress of {self.name}")

    def finish(self):
        self._process.stdin.close()
        status = self._process.wait(SECONDS_MAX)
        self._lines.join(SECONDS_MAX)
        return status

    def kill(self):
        self._process.kill()
        self._process.wait()
        self._process.stdin.close()
        self._lines.join(SECONDS_MAX)
        self._process.stdout.close()


def java(work, bootstrap):
    """Idempotent, in a group of the consumer protocol."""
    command = installs.java_command("SteadyClient", "-Xmx128m", "-XX:TieredStopAtLevel=1")
    return Steady("java", [*command, bootstrap, "java"], work)


def python(work, bootstrap):
    """Idempotent, in a group of the consumer protocol."""
    return Steady("python", [installs.python(), "-u", str(installs.HERE / "agents/steady_client.py"), bootstrap, "python"], work)


def node(work, bootstrap):
    """Not idempotent, in a classic group."""
    return Steady("node", ["node", str(installs.HERE / "agents/steady_client.js"), bootstrap, "node"], work,
                  {"NODE_PATH": str(installs.node_modules()), "KAFKAJS_NO_PARTITIONER_WARNING": "1"})
