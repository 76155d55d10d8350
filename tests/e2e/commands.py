"""Runs the commands of weir as a person or a script does."""
import json
import os
import subprocess

from harness.broker import binary

SECONDS_MAX = 90


def run(*words, stdin=b"", status=0, **variables):
    """Standard output and standard error, with their line ends as they are."""
    # weir would warn of the variables of the test runner.
    env = {name: value for name, value in os.environ.items() if not name.startswith("WEIR_")} | variables
    done = subprocess.run([binary(), *words], input=stdin, capture_output=True, timeout=SECONDS_MAX, check=False, env=env)
    out, err = done.stdout.decode(errors="replace"), done.stderr.decode(errors="replace")
    assert done.returncode == status, f"weir {' '.join(words)}: status {done.returncode}\n{out[-2000:]}{err}"
    return out, err


def json_lines(text):
    return [json.loads(line) for line in text.splitlines()]


def numbered(first, end):
    """Lines whose key and value are their number."""
    return b"".join(b"%d:%d\n" % (n, n) for n in range(first, end))


class Commands:
    """For a test that has a `broker`."""

    def weir(self, *words, **options):
        return run(*words, "--bootstrap", self.broker.address, **options)

    def rows(self, *words, **options):
        return json_lines(self.weir(*words, "--output", "json", **options)[0])

    def create(self, *options, suffix=""):
        topic = self._testMethodName + suffix
        self.weir("topic", "create", topic, *options)
        return topic

    def numbers(self, topic, *options):
        return sorted(int(value) for value in self.weir("consume", topic, *options)[0].split())
