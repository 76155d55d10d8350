"""A proxy in front of a broker that changes nothing and keeps the requests that were answered."""
import contextlib
import dataclasses
import socket
import socketserver
import struct
import threading


@dataclasses.dataclass(frozen=True)
class Request:
    key: int
    client: str
    frame: bytes


def _frames(connection):
    """With their length words, until the connection ends."""
    with contextlib.suppress(OSError), connection.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield size + stream.read(int.from_bytes(size, "big"))


class _Relay(socketserver.BaseRequestHandler):
    def handle(self):
        waiting = {}  # by correlation id
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.broker_port)) as broker:
            threading.Thread(target=self._answers, args=(broker, waiting), daemon=True).start()
            for frame in _frames(self.request):
                key, _, correlation, size = struct.unpack_from(">hh4sh", frame, 4)
                waiting[correlation] = Request(key, frame[14:14 + max(size, 0)].decode(), frame)
                broker.sendall(frame)
            broker.shutdown(socket.SHUT_RDWR)

    def _answers(self, broker, waiting):
        with contextlib.suppress(OSError):
            for frame in _frames(broker):
                self.server.answered.append(waiting.pop(frame[4:8]))
                self.request.sendall(frame)
            self.request.shutdown(socket.SHUT_RDWR)


class Tap(socketserver.ThreadingTCPServer):
    """Start the broker with `--advertise` and `address`, then set `broker_port`."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Relay)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.broker_port = None
        self.answered = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()
