"""The rows of transactions. Each producer sends a small batch, waits for its acknowledgement, commits, and begins again.

`commit` is the time from that acknowledgement to the answer to the commit, and `whole` that from the first record to the
same answer. Kafka answers a commit before it writes the markers, so only `whole` shows what the next transaction waits.
"""
import pathlib
import subprocess
from collections.abc import Callable
from typing import Any

import servers
from context import Context
from harness import installs

RECORDS = 10
RECORD_BYTES = 100
PRODUCERS = 16
SECONDS = 3
WARM_UP_SECONDS = 2
# Kafka's Java client speaks the second protocol from 4.0 on.
JAVA_VERSIONS = {"first": "3.8.1", "second": installs.KAFKA_VERSION}
JAVA_PROGRAM = pathlib.Path(__file__).with_name("TransactionTimes.java")

ONE = ("commit_p50_ms", "commit_p99_ms", "whole_p50_ms", "whole_p99_ms", "entries_per_transaction")
MANY = ("transactions_per_s", "commit_p99_ms", "cpu_us_per_transaction", "entries_per_transaction")
Measure = Callable[[Context], dict[str, float]]


def _perf(context: Context, topic: str, protocol: str, producers: int, seconds: int) -> Any:
    return context.perf("produce", topic, transactions=True, transaction_protocol=protocol, connections=producers,
                        transaction_records=RECORDS, record_bytes=RECORD_BYTES, duration=f"{seconds}s")


def _measured(context: Context, run: Callable[[], Any]) -> dict[str, float]:
    """`run` returns what `weir perf produce --transactions` prints."""
    server = context.server
    counts_entries = isinstance(server, servers.Weir)
    entries = server.log_entries() if counts_entries else 0
    cpu = server.cpu_seconds()
    found = run()
    result = {"transactions_per_s": found["transactions_per_second"],
              "cpu_us_per_transaction": (server.cpu_seconds() - cpu) / found["transactions"] * 1e6}
    for part in ("p50", "p99"):
        result |= {f"commit_{part}_ms": found["commit_ms"][part], f"whole_{part}_ms": found["latency_ms"][part]}
    if counts_entries:
        result["entries_per_transaction"] = (server.log_entries() - entries) / found["transactions"]
    return result


def by_perf(protocol: str, producers: int) -> Measure:
    def measure(context: Context) -> dict[str, float]:
        topic = context.topic(producers)
        # Kafka makes its topic of transactions at the first use, and the JVM compiles these paths.
        _perf(context, topic, protocol, PRODUCERS, WARM_UP_SECONDS)
        return _measured(context, lambda: _perf(context, topic, protocol, producers, SECONDS))
    return measure


def by_java(protocol: str) -> Measure:
    def measure(context: Context) -> dict[str, float]:
        command = installs.java_command(str(JAVA_PROGRAM), "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                                        version=JAVA_VERSIONS[protocol])
        command += [context.server.bootstrap, context.topic(1), *map(str, (RECORDS, RECORD_BYTES, WARM_UP_SECONDS, SECONDS))]
        return _measured(context, lambda: context.finish(subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)))
    return measure
