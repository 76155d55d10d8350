"""Runs clang-tidy over the compile commands of a build tree, as many at a time as there are cores.

With --changed it reads only what differs from the commit in tidy_base.txt, at which every file was clean.

A clean file is not read again until it, a header of ours that it includes, its command or the checks change:
build/tidy holds one empty file per clean state.
"""
import argparse
import concurrent.futures
import functools
import hashlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path

BASE = "tools/lint/tidy_base.txt"
OWN_INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
TEST_SUFFIXES = ("_test.cc", "_fuzz.cc", "_bench.cc")
# Tests get only the checks for what makes a test lie or crash: the frameworks' macros make the others slow and noisy.
TEST_CHECKS = ("-*,bugprone-use-after-move,cppcoreguidelines-avoid-capturing-lambda-coroutines,"
               "cppcoreguidelines-no-suspend-with-lock,misc-coroutine-hostile-raii")


@functools.cache
def includes(path: Path, search: tuple[Path, ...]) -> list[Path]:
    names = OWN_INCLUDE.findall(path.read_text())
    return [directory / name for name in names for directory in search if (directory / name).is_file()]


def inputs_of(source: Path, search: tuple[Path, ...]) -> set[Path]:
    """The source and all our headers behind it."""
    found: set[Path] = set()
    todo = [source]
    while todo:
        if (path := todo.pop()) not in found:
            found.add(path)
            todo += includes(path, search)
    return found


@functools.cache
def digest(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def changed_files(root: Path) -> set[Path] | None:
    """What differs from the base, committed or not; None if this checkout does not have the base."""
    base = (root / BASE).read_text().split()[-1]
    names: list[str] = []
    for query in (["diff", "-z", "--name-only", base, "--"], ["ls-files", "-z", "--others", "--exclude-standard"]):
        answer = subprocess.run(["git", "-C", root, *query], capture_output=True, text=True, check=False)
        if answer.returncode != 0:
            return None
        names += answer.stdout.split("\0")
    return {root / name for name in names if name}


def sources_that_show(changed: set[Path], inputs: dict[Path, set[Path]]) -> set[Path]:
    """Each changed source, and for each changed header one that includes it: its own if it has one, a test last."""
    chosen = changed & inputs.keys()
    for header in sorted(changed - chosen):
        users = [(source != header.with_suffix(".cc"), source.name.endswith(TEST_SUFFIXES), source not in chosen, source)
                 for source, files in inputs.items() if header in files]
        if users:
            chosen.add(min(users)[-1])
    return chosen


def findings(source: Path, build: Path) -> str:
    checks = [f"--checks={TEST_CHECKS}"] if source.name.endswith(TEST_SUFFIXES) else []
    answer = subprocess.run(["clang-tidy-19", "-p", build, "--quiet", *checks, source],
                            capture_output=True, text=True, check=False)
    if answer.returncode == 0 and "warning:" not in answer.stdout:
        return ""
    # Counts of suppressed warnings of system headers are noise.
    errors = re.sub(r"^\d+ warnings? .*generated\.\n", "", answer.stderr, flags=re.MULTILINE)
    return answer.stdout + errors or f"{source}: clang-tidy ended with status {answer.returncode}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2])
    parser.add_argument("--build", type=Path, required=True)
    parser.add_argument("--changed", action="store_true")
    options = parser.parse_args()
    root, build = options.root.resolve(), options.build.resolve()
    commands = {Path(row["file"]).resolve(): row["command"] for row in json.loads((build / "compile_commands.json").read_text())}
    inputs = {source: inputs_of(source, (root / "src", root, build / "gen"))
              for source in commands if not source.is_relative_to(build)}
    sources = set(inputs)
    if options.changed:
        if (changed := changed_files(root)) is None:
            print(f"clang-tidy: this checkout does not have the commit in {BASE}, so every file is read")
        elif root / ".clang-tidy" not in changed:
            sources = sources_that_show(changed, inputs)

    def stamp(source: Path) -> Path:
        state = [commands[source], TEST_CHECKS, *map(digest, [root / ".clang-tidy", *sorted(inputs[source])])]
        return root / "build/tidy" / hashlib.sha256("\n".join(state).encode()).hexdigest()

    (root / "build/tidy").mkdir(parents=True, exist_ok=True)
    todo = sorted(source for source in sources if not stamp(source).exists())
    bad = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for source, text in zip(todo, pool.map(functools.partial(findings, build=build), todo), strict=True):
            if text:
                bad += 1
                print(text.replace(f"{root}/", ""), flush=True)
            else:
                stamp(source).touch()
    print(f"clang-tidy: {len(sources)} files, {len(todo)} read, {bad} with findings")
    return 1 if bad else 0


if __name__ == "__main__":
    sys.exit(main())
