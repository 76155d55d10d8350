"""Single records through one chosen broker and out of another, with one clock. `weir perf` cannot choose its brokers."""
import concurrent.futures
import contextlib
import time

import rawwire

RECORD_BYTES = 100


def write(address: str, topic: str, per_second: int, seconds: float) -> list[tuple[float, float]]:
    """Sends records to partition 0 without waiting for answers; gives when each was due and when it was acknowledged."""
    batch = rawwire.batch_of([rawwire.keyed_record(0, b"", bytes(RECORD_BYTES))], int(time.time() * 1000))
    request = rawwire.produce_request(topic, [0], batch)
    with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.closing(rawwire.Connection(address)) as connection:
        begun = time.perf_counter()
        due = [begun + number / per_second for number in range(1, int(per_second * seconds) + 1)]

        def acknowledged() -> float:
            rawwire.check_produced(connection.receive(), topic)
            return time.perf_counter()
        answers = pool.submit(lambda: [acknowledged() for _ in due])
        for moment in due:
            time.sleep(max(0.0, moment - time.perf_counter()))
            connection.send(request)
        return list(zip(due, answers.result(), strict=True))


def read(address: str, topic: str, count: int, seconds_max: float) -> list[float]:
    """When each of the first `count` records of partition 0 arrived."""
    arrived: list[float] = []
    end = time.perf_counter() + seconds_max
    with contextlib.closing(rawwire.Connection(address)) as connection:
        while len(arrived) < count:
            answer = connection.call(rawwire.fetch_request(topic, {0: len(arrived)}))
            now = time.perf_counter()
            if now > end:
                raise RuntimeError(f"only {len(arrived)} of {count} records arrived")
            for _, place, size in rawwire.fetched(answer, topic):
                arrived += [now] * (rawwire.next_offset(answer, place, size, len(arrived))[0] - len(arrived))
    return arrived
