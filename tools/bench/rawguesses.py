"""Signs in with wrong passwords at a steady rate, each on a new connection. It is a program of its own.

Prints one JSON line. Every password is new, so no kept result answers it. An attempt has failed when the broker has
closed its connection.
"""

import argparse
import json
import os
import select
import socket
import struct
import time

import rawsignin
import rawwire

OPEN_MAX = 8_000
STEP_SECONDS = 0.001
# A reset leaves no port in TIME_WAIT.
RESET = struct.pack("ii", 1, 0)
HANDSHAKE = rawwire.request(rawsignin.HANDSHAKE, 1, rawwire.text("PLAIN"))


def attempt(address: tuple[str, int], number: int) -> socket.socket:
    message = f"\0{rawsignin.USER}\0wrong-{os.getpid()}-{number}".encode()
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
    connection.connect(address)
    connection.sendall(HANDSHAKE + rawwire.request(rawsignin.AUTHENTICATE, 0, struct.pack(">i", len(message)) + message))
    return connection


def run(address: tuple[str, int], rate: float, seconds: float) -> None:
    poll = select.epoll()
    waiting: dict[int, socket.socket] = {}
    made = 0
    begun = time.perf_counter()
    while (elapsed := time.perf_counter() - begun) < seconds:
        # A sender that was held up does not catch up in one burst.
        for _ in range(min(int(elapsed * rate) - made, int(2 * STEP_SECONDS * rate) + 1, OPEN_MAX - len(waiting))):
            connection = attempt(address, made)
            waiting[connection.fileno()] = connection
            poll.register(connection, select.EPOLLRDHUP)
            made += 1
        for descriptor, _ in poll.poll(0):
            waiting.pop(descriptor).close()
        if made >= int((time.perf_counter() - begun) * rate) or len(waiting) == OPEN_MAX:
            time.sleep(STEP_SECONDS / 10)
    print(json.dumps({"attempts": made, "closed": made - len(waiting)}))


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, required=True, help="of a SASL_PLAINTEXT listener on this machine")
    parser.add_argument("--rate", type=float, required=True)
    parser.add_argument("--seconds", type=float, required=True)
    options = parser.parse_args()
    # The client whose latency is measured must not wait for this one.
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    run(("127.0.0.1", options.port), options.rate, options.seconds)


if __name__ == "__main__":
    main()
