"""A broker as its supervisor sees it: a process, a log and admin pages, whether it ever gets ready or not."""
import contextlib
import http.client
import os
import subprocess

from harness.broker import binary, free_port
from harness.wait import until

SECONDS_MAX = 90


class Process:
    """Starts at once, and is killed at the end of `test`, a BrokerCase. `under` is a command that runs it."""

    def __init__(self, test, store_url, *options, environment=None, under=()):
        self.address = f"127.0.0.1:{free_port()}"
        self._admin = f"127.0.0.1:{free_port()}"
        self._log = test.fleet.work / f"{self.address}.log"
        with open(self._log, "w") as log:
            self.child = subprocess.Popen(
                [*under, binary(), "broker", "--store", store_url, "--listen", self.address, "--admin", self._admin, *options],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=test.fleet.work, env=os.environ | (environment or {}))
        test.addCleanup(self.child.wait)
        test.addCleanup(self.child.kill)

    def log(self):
        return self._log.read_text()

    def page(self, path):
        """Status and text in one, as in "200 ready"; empty while nobody listens."""
        assert self.child.poll() is None, f"the broker has ended:\n{self.log()}"
        with contextlib.closing(http.client.HTTPConnection(self._admin, timeout=20)) as connection:
            try:
                connection.request("GET", path)
                answer = connection.getresponse()
            except ConnectionError:
                return ""
            return f"{answer.status} {answer.read().decode().strip()}"

    def until_readyz(self, text="200 ready", seconds=SECONDS_MAX):
        until(lambda: text in self.page("/readyz"), seconds, f"{text!r} in /readyz")
        return self

    def weir(self, *words, text="", check=True):
        """The output of a command of weir's at this broker."""
        done = subprocess.run([binary(), *words, "--bootstrap", self.address], input=text, capture_output=True, text=True,
                              timeout=SECONDS_MAX)
        assert done.returncode == 0 or not check, f"weir {' '.join(words)}: {done.stderr}"
        return done.stdout if done.returncode == 0 else done.stderr

    def end(self):
        """The exit status after SIGTERM."""
        self.child.terminate()
        return self.child.wait(SECONDS_MAX)
