"""Runs the checks of spec/checks.toml: every invariant must hold, and every canary must break the one it names."""
import argparse
import concurrent.futures
import dataclasses
import os
import pathlib
import re
import sys
import time
import tomllib

import tlc

SPEC = tlc.ROOT / "spec"
TIERS = ("fast", "long", "deep")
KEYS = {"set", "breaks", "holds", "tier"}
EXIT_SKIP = 77
# Each run may take 1 GiB.
PARALLEL_RUNS_MAX = 4


@dataclasses.dataclass(frozen=True)
class Check:
    name: str
    model: str
    config: str
    tier: int
    breaks: str | None


def tla_value(value: bool | int | str | list[str]) -> str:
    if isinstance(value, list):
        return "{" + ", ".join(value) + "}"
    return f'"{value}"' if isinstance(value, str) else str(value).upper()


def parse_checks(text: str) -> list[Check]:
    checks = []
    for model, table in tomllib.loads(text).items():
        for name, row in table["checks"].items():
            constants = table["constants"] | row.get("set", {})
            if unknown := (row.keys() - KEYS) | (constants.keys() - table["constants"].keys()):
                raise ValueError(f"{model}.{name} has unknown keys: {', '.join(sorted(unknown))}")
            breaks = row.get("breaks")
            lines = ["SPECIFICATION Spec"]
            lines += [f"CONSTANT {key} = {tla_value(value)}" for key, value in constants.items()]
            invariants = [breaks] if breaks else row.get("holds", table["invariants"])
            lines += [f"INVARIANT {invariant}" for invariant in invariants]
            if "symmetry" in table:
                lines.append(f"SYMMETRY {table['symmetry']}")
            checks.append(Check(name=f"{model}.{name}", model=model, config="\n".join(lines) + "\n",
                                tier=TIERS.index(row.get("tier", "long")), breaks=breaks))
    return checks


def verdict(output: str, breaks: str | None) -> tuple[bool, str]:
    """Returns whether TLC found what was expected, and what it found. An error of TLC itself never passes."""
    if violated := re.search(r"^Error: Invariant (\w+) is violated\.", output, re.MULTILINE):
        return violated[1] == breaks, f"breaks {violated[1]}"
    if complete := re.search(r"No error has been found.* (\d+) distinct states found, 0 states left", output, re.DOTALL):
        return breaks is None, f"holds in {int(complete[1]):,} states"
    return False, "TLC did not finish"


def run(jar: pathlib.Path, check: Check) -> bool:
    start = time.monotonic()
    output = tlc.run(jar, SPEC / f"{check.model}.tla", check.config,
                     short=TIERS[check.tier] == "fast" or check.breaks is not None)
    log = tlc.HOME / f"{check.name}.log"
    log.write_text(f"{check.config}\n{output}")
    passed, found = verdict(output, check.breaks)
    if not passed:
        found += f", but should {'break ' + check.breaks if check.breaks else 'hold'}; see {log.relative_to(tlc.ROOT)}"
    print(f"{'ok' if passed else 'FAILED':6} {check.name:40} {time.monotonic() - start:6.1f} s  {found}\n", end="", flush=True)
    return passed


def summarise(text: str) -> None:
    print(f"spec: {text}")
    if note := os.environ.get("WEIR_SUITE_NOTE"):
        pathlib.Path(note).write_text(text)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev spec", description=__doc__)
    parser.add_argument("filter", nargs="?", default="", help="run only the checks with this text in their name")
    parser.add_argument("--fast", dest="tier", action="store_const", const="fast", help="run two small checks per model")
    parser.add_argument("--deep", dest="tier", action="store_const", const="deep", help="add those with millions of states")
    options = parser.parse_args()
    checks = [check for check in parse_checks((SPEC / "checks.toml").read_text())
              if check.tier <= TIERS.index(options.tier or "long") and options.filter in check.name]
    if not checks:
        summarise(f"no check of this tier matches '{options.filter}'")
        return EXIT_SKIP
    try:
        jar = tlc.install()
    except tlc.NotInstalled as reason:
        summarise(str(reason))
        return EXIT_SKIP
    with concurrent.futures.ThreadPoolExecutor(min(len(os.sched_getaffinity(0)), PARALLEL_RUNS_MAX)) as pool:
        results = list(pool.map(lambda check: run(jar, check), checks))
    summarise(f"{sum(results)} of {len(results)} checks passed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
