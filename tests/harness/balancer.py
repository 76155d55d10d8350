"""A TCP load balancer that gives each new connection to the next broker that takes it."""
import collections
import contextlib
import itertools
import socket
import socketserver
import threading


def _copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


class _Relay(socketserver.BaseRequestHandler):
    def handle(self):
        broker = self.server.connect()
        if broker is None:
            return
        with broker:
            for end in (broker, self.request):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=_copy, args=(self.request, broker), daemon=True).start()
            _copy(broker, self.request)


class Balancer(socketserver.ThreadingTCPServer):
    """Start the brokers with `--advertise` and `address`, and add their ports to `ports`. `given` counts by port."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Relay)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.ports = []
        self.given = collections.Counter()
        self._turns = itertools.count()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def connect(self):
        for _ in self.ports:
            port = self.ports[next(self._turns) % len(self.ports)]
            with contextlib.suppress(ConnectionError):
                connection = socket.create_connection(("127.0.0.1", port))
                self.given[port] += 1
                return connection
        return None

    def close(self):
        self.shutdown()
        self.server_close()
