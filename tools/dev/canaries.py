"""Puts mended faults back into the sources, one at a time, and demands that tests find them.

tests/canaries/README.md describes the files. The work is done in a copy of the checkout below build/.
"""

import argparse
import shlex
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path("build/release")
SOURCES = ["CMakeLists.txt", "CMakePresets.json", "cmake", "schemas", "src", "tests", "tools"]
RUN_SECONDS_MAX = 600


class CanaryError(Exception):
    """A canary proves nothing; the text says why."""


@dataclass(frozen=True)
class Canary:
    name: str
    found_by: list[list[str]]
    faulty_sources: dict[str, str]


def load(name: str) -> Canary:
    try:
        fields = tomllib.loads((ROOT / "tests/canaries" / f"{name}.toml").read_text(encoding="utf-8-sig"))
        if not (fields["what"] and fields["found_by"] and fields["edits"]):
            raise CanaryError("what, found_by and edits may not be empty")
        sources: dict[str, str] = {}
        for edit in fields["edits"]:
            text = sources.get(edit["file"]) or (ROOT / edit["file"]).read_text()
            if (count := text.count(edit["old"])) != 1:
                raise CanaryError(f"{edit['file']} has {edit['old']!r} {count} times; fit the edit to today's code")
            sources[edit["file"]] = text.replace(edit["old"], edit["new"])
    except KeyError as error:
        raise CanaryError(f"the key {error} is missing") from error
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise CanaryError(str(error)) from error
    return Canary(name, [shlex.split(line) for line in fields["found_by"]], sources)


def copy_checkout() -> Path:
    """Writes only the files that differ, so that the copy's build stays incremental."""
    tree = ROOT / "build/canaries"
    for top in SOURCES:
        for copy in (tree / top).rglob("*"):
            if copy.is_file() and not (ROOT / copy.relative_to(tree)).exists():
                copy.unlink()
        for source in [ROOT / top, *(ROOT / top).rglob("*")]:
            copy = tree / source.relative_to(ROOT)
            if source.is_file() and not (copy.exists() and copy.read_bytes() == source.read_bytes()):
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_bytes(source.read_bytes())
    subprocess.run(["cmake", "--preset", "release"], cwd=tree, check=True, stdout=subprocess.DEVNULL)
    return tree


@contextmanager
def planted(tree: Path, canary: Canary) -> Iterator[None]:
    sound = {file: (tree / file).read_text() for file in canary.faulty_sources}
    try:
        for file, text in canary.faulty_sources.items():
            (tree / file).write_text(text)
        yield
    finally:
        for file, text in sound.items():
            (tree / file).write_text(text)


def passes(tree: Path, command: list[str]) -> bool:
    program, *arguments = command
    built = subprocess.run(["ninja", "-C", tree / BUILD, program], capture_output=True, text=True, check=False)
    if built.returncode != 0:
        raise CanaryError(f"{program} does not build:\n{built.stdout[-3000:]}{built.stderr}")
    try:
        ran = subprocess.run(
            [tree / BUILD / program, *arguments], cwd=tree, capture_output=True, timeout=RUN_SECONDS_MAX, check=False
        )
    except subprocess.TimeoutExpired as error:
        raise CanaryError(f"{shlex.join(command)} does not end") from error
    return ran.returncode == 0


def try_out(tree: Path, canary: Canary) -> None:
    for command in canary.found_by:
        if not passes(tree, command):
            raise CanaryError(f"{shlex.join(command)} fails without the fault")
    with planted(tree, canary):
        for command in canary.found_by:
            if passes(tree, command):
                raise CanaryError(f"{shlex.join(command)} does not find the fault")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", help="files of tests/canaries without .toml; default: all")
    parser.add_argument("--check", action="store_true", help="only see that each edit fits the sources")
    parser.add_argument("--in-place", action="store_true", help="edit and build in this checkout, not in a copy")
    options = parser.parse_args()
    names = options.names or sorted(path.stem for path in (ROOT / "tests/canaries").glob("*.toml"))
    tree = ROOT if options.check or options.in_place else copy_checkout()
    failed = 0
    for name in names:
        try:
            canary = load(name)
            if not options.check:
                try_out(tree, canary)
                print(f"canary {name}: found", flush=True)
        except CanaryError as error:
            failed += 1
            print(f"canary {name}: FAILED: {error}", flush=True)
    print(f"{len(names)} canaries, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
