"""A TCP relay in front of a port of this machine, with switches for the two ways in which a network fails."""
import contextlib
import socket
import threading

from harness.broker import free_port


class Relay:
    """Passes bytes on from its making until `close`. One thread calls its methods."""

    def __init__(self, port):
        self._target = ("127.0.0.1", port)
        self._port = free_port()
        self.address = f"127.0.0.1:{self._port}"
        self._passing = threading.Event()
        self._sockets = set()
        self._listener = None
        self.restore()

    def hold(self):
        """Nothing arrives any more. What is sent meanwhile arrives after `restore`, as when lost packets are sent again."""
        self._passing.clear()

    def refuse(self):
        """Connections break, and new ones are refused."""
        if self._listener:
            _break(self._listener)
            self._accepting.join()
            self._listener.close()
            self._listener = None
        for connection in self._sockets.copy():
            _break(connection)
        self._passing.set()

    close = refuse

    def restore(self):
        if not self._listener:
            self._listener = socket.create_server(("127.0.0.1", self._port))
            self._accepting = _spawn(self._accept)
        self._passing.set()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                near, _ = self._listener.accept()
                self._sockets.add(near)
                _spawn(self._serve, near)

    def _serve(self, near):
        with contextlib.suppress(OSError), near, socket.create_connection(self._target) as far:
            back = _spawn(self._copy, far, near)
            self._copy(near, far)
            back.join()
        self._sockets.discard(near)

    def _copy(self, source, sink):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                self._passing.wait()
                sink.sendall(data)
        self._passing.wait()
        _break(sink)


def _spawn(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def _break(connection):
    """Unlike `close`, this wakes a thread that waits at the socket."""
    with contextlib.suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)
