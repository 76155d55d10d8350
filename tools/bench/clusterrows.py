"""The rows of several brokers, of weir alone. Each starts its own cluster, and `seconds` is how long its load lasts."""
import concurrent.futures
import pathlib
import statistics
import time
from collections.abc import Callable

import rawprobe
from brokers import Brokers
from context import Context
from harness.wait import until

Values = dict[str, float]
RATE = "12MB"
PROBES_PER_S = 200
KILL_PROBES_PER_S = 50
SECONDS_PER_KILL = 8
WAIT_SECONDS_MAX = 120
# More than the cache of a broker holds.
BACKLOG = "400MB"
TAIL_RATE = "6MB"


class Site:
    """What `./dev bench` hands to a row: where it may write, the program for `weir perf`, and how long to measure."""

    def __init__(self, directory: pathlib.Path, program: str, seconds: int) -> None:
        self.directory = directory
        self.program = program
        self.seconds = seconds

    def clients(self, brokers: Brokers) -> Context:
        return Context(brokers, self.program, 0)


def end_to_end(site: Site, count: int, options: tuple[str, ...] = ()) -> Values:
    with Brokers(site.directory, count, options=options) as brokers:
        context = site.clients(brokers)
        topic = context.topic(count * 8)
        before, begun = sum(brokers.each("weir_store_requests_total")), time.perf_counter()
        latency = context.perf("e2e", topic, rate=RATE, duration=f"{site.seconds}s", connections=count * 4,
                               window=20)["latency_ms"]
        requests = sum(brokers.each("weir_store_requests_total")) - before
        return {"p50_ms": latency["p50"], "p99_ms": latency["p99"],
                "store_requests_per_s": requests / (time.perf_counter() - begun)}


def on_s3(count: int, *options: str) -> Callable[[Site], Values]:
    return lambda site: end_to_end(site, count, options)


def six_against_one(site: Site) -> Values:
    one, six = end_to_end(site, 1), end_to_end(site, 6)
    return {**six, **{f"one_{name}": value for name, value in one.items()},
            "store_requests_by_one": six["store_requests_per_s"] / one["store_requests_per_s"]}


def resumed_ms(brokers: Brokers, topic: str) -> float:
    """Kills the sequencer. Gives the time until both others have acknowledged a record that was due after the kill."""
    until(lambda: brokers.each("weir_live_brokers") == [3] * 3 and sum(brokers.each("weir_sequencer")) == 1,
          WAIT_SECONDS_MAX, "three brokers with one sequencer")
    victim = brokers.all[brokers.each("weir_sequencer").index(1)]
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        writers = [pool.submit(rawprobe.write, broker.address, topic, KILL_PROBES_PER_S, SECONDS_PER_KILL / 2)
                   for broker in brokers.all if broker is not victim]
        time.sleep(SECONDS_PER_KILL / 4)
        killed = time.perf_counter()
        victim.kill()
        resumed = max(min(acked for due, acked in writer.result() if due > killed) for writer in writers)
    victim.start()
    return (resumed - killed) * 1000


def lost_sequencer(site: Site) -> Values:
    with Brokers(site.directory, 3) as brokers:
        topic = site.clients(brokers).topic(1)
        times = [resumed_ms(brokers, topic) for _ in range(max(1, site.seconds // SECONDS_PER_KILL))]
    return {"resume_p50_ms": statistics.median(times), "resume_max_ms": max(times)}


def across_brokers(site: Site) -> Values:
    """Records go in at the first broker and out at the second, while 5 MB/s pass through all three."""
    with Brokers(site.directory, 3, on_s3=False) as brokers, concurrent.futures.ThreadPoolExecutor(2) as pool:
        context = site.clients(brokers)
        probed, loaded = context.topic(1), context.topic(16)
        load = pool.submit(context.perf, "e2e", loaded, rate="5MB", duration=f"{site.seconds}s")
        reader = pool.submit(rawprobe.read, brokers.all[1].address, probed, PROBES_PER_S * site.seconds,
                             site.seconds + WAIT_SECONDS_MAX)
        written = rawprobe.write(brokers.all[0].address, probed, PROBES_PER_S, site.seconds)
        times = [(arrived - due) * 1000 for (due, _), arrived in zip(written, reader.result(), strict=True)]
        load.result()
    return {"p50_ms": statistics.median(times), "p99_ms": statistics.quantiles(times, n=100)[-1]}


def beside_catch_up(site: Site) -> Values:
    """The tail is followed at one broker, alone and then while another reader gets old records of another zone there."""
    with Brokers(site.directory, 3) as brokers, concurrent.futures.ThreadPoolExecutor(1) as pool:
        context = site.clients(brokers)
        old = context.topic(8)
        brokers.zone = "a"
        context.perf("produce", old, raw=True, bytes=BACKLOG, window=20)
        brokers.zone = "b"

        def tail_p99() -> float:
            return context.perf("e2e", context.topic(8), rate=TAIL_RATE, duration=f"{site.seconds}s",
                                window=20)["latency_ms"]["p99"]
        alone = tail_p99()
        beside, speeds = pool.submit(tail_p99), []
        while not beside.done():
            speeds.append(context.perf("consume", old)["mb_per_s"])
    return {"p99_ms": beside.result(), "tail_p99_ms": alone, "p99_by_tail": beside.result() / alone,
            "out_mb_per_s": statistics.median(speeds)}
