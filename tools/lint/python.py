"""Python files pass ruff, and those in tools/ are annotated and pass mypy; python_exempt.txt lists the exceptions.

Neither tool is in Debian 12 at a useful version, so they are installed into build/lint on first use. Where that fails
the lint is skipped with the reason, which WEIR_REQUIRE_ALL=1 makes a failure.
"""
import fcntl
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

import source

PROJECT = pathlib.Path(__file__).resolve().parents[2]
HOME = PROJECT / "build/lint"
EXEMPT = "tools/lint/python_exempt.txt"
FINDING = re.compile(r"^(\S+\.py):(\d+):(?:\d+:)? (?!note:)(.*)$", re.MULTILINE)


class NotInstalled(Exception):
    """Says why."""


def programs() -> pathlib.Path:
    """The directory of ruff and mypy."""
    wanted = PROJECT / "tools/lint/requirements.txt"
    directory = HOME / "venv/bin"
    HOME.mkdir(parents=True, exist_ok=True)
    with open(HOME / "installed", "a+") as stamp:
        fcntl.flock(stamp, fcntl.LOCK_EX)
        stamp.seek(0)
        if stamp.read() == wanted.read_text():
            return directory
        stamp.truncate(0)
        if subprocess.run([sys.executable, "-m", "venv", "--clear", directory.parent], capture_output=True).returncode:
            raise NotInstalled("no venv for ruff and mypy (Debian package python3-venv)")
        pip = subprocess.run([directory / "pip", "--disable-pip-version-check", "-q", "install", "-r", wanted],
                             capture_output=True, text=True)
        if pip.returncode:
            raise NotInstalled("pip could not install ruff and mypy: " + pip.stderr.strip().rpartition("\n")[2])
        stamp.write(wanted.read_text())
    return directory


def run(root: str, tool: str, arguments: list[str]) -> Iterator[source.Finding]:
    answer = subprocess.run([programs() / tool, *arguments], cwd=root, capture_output=True, text=True)
    found = FINDING.findall(answer.stdout)
    for path, line, what in found:
        yield source.Finding(path, int(line), f"{what} ({tool})")
    if answer.returncode != 0 and not found:
        yield source.Finding(arguments[-1], 1, f"{tool} failed: {answer.stdout}{answer.stderr}")


def check(root: str, _options: object = None) -> Iterator[source.Finding]:
    exempt = source.read(root, EXEMPT).splitlines()
    paths = [path for path in source.files(root, ".py") if path not in exempt]
    if paths:
        yield from run(root, "ruff", ["check", f"--config={PROJECT}/ruff.toml", "--output-format=concise", *paths])
    # Each directory is a set of scripts that import each other by their bare names.
    for directory in sorted({os.path.dirname(path) for path in paths if path.startswith("tools/")}):
        yield from run(root, "mypy", ["--disallow-untyped-defs", "--follow-imports=silent", "--ignore-missing-imports",
                                      f"--cache-dir={HOME}/mypy", *(p for p in paths if os.path.dirname(p) == directory)])


if __name__ == "__main__":
    try:
        source.main("python", check)
    except NotInstalled as reason:
        print(f"python: skipped: {reason}")
        sys.exit(1 if os.environ.get("WEIR_REQUIRE_ALL") == "1" else 0)
