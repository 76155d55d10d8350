"""A small blocking NATS client, with which tests write and inspect streams. It shares no code with weir's own."""
import base64
import collections
import json
import secrets
import socket
import ssl

Message = collections.namedtuple("Message", "subject headers body")
Stored = collections.namedtuple("Stored", "sequence subject headers body")
NO_MESSAGE = 10037
NO_STREAM = 10059


class NatsError(Exception):
    """`code` is JetStream's number for the error, 503 if nobody listened, and 0 for an error of the connection."""

    def __init__(self, code, text):
        super().__init__(f"{text} ({code})")
        self.code = code


def parse_headers(block):
    first, *lines = block.decode().split("\r\n")
    headers = {name: value.strip() for name, _, value in (line.partition(":") for line in lines if line)}
    return headers | ({"Status": first.split()[1]} if " " in first else {})


class Client:
    """For one thread, and not to be used after an OSError.

    `user` is a User of harness.nats_keys, `ca` the file of an authority, and `connect` holds more fields of CONNECT.
    """

    def __init__(self, host, port, timeout=20, ca=None, user=None, connect=None):
        self._socket = socket.create_connection((host, port), timeout)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._in = self._socket.makefile("rb")
        self._inbox = f"_INBOX.{secrets.token_hex(8)}"
        self._count = 0
        self._heard = []
        try:
            self.info = json.loads(self._line()[5:])
            if ca:
                self._in.close()
                self._socket = ssl.create_default_context(cafile=ca).wrap_socket(self._socket, server_hostname=host)
                self._in = self._socket.makefile("rb")
            fields = {"verbose": False, "headers": True, "no_responders": True, **(connect or {}),
                      **(user.answer(self.info["nonce"]) if user else {})}
            self._socket.sendall(f"CONNECT {json.dumps(fields)}\r\nSUB {self._inbox}.* 0\r\n".encode())
            self.flush()
        except (OSError, NatsError):
            self.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self._in.close()
        self._socket.close()

    def _line(self):
        line = self._in.readline()
        if not line.endswith(b"\n"):
            raise ConnectionError("the server closed the connection")
        return line.decode().strip()

    def _next(self):
        """The next message, or None for a PONG."""
        while True:
            verb, *words = self._line().split()
            if verb == "PONG":
                return None
            if verb == "PING":
                self._socket.sendall(b"PONG\r\n")
            elif verb == "-ERR":
                raise NatsError(0, " ".join(words))
            elif verb in ("MSG", "HMSG"):
                data = self._in.read(int(words[-1]) + 2)
                if len(data) < int(words[-1]) + 2:
                    raise ConnectionError("the server closed the connection")
                cut = int(words[-2]) if verb == "HMSG" else 0
                message = Message(words[0], parse_headers(data[:cut]), data[cut:-2])
                if words[1] == "0":
                    return message
                self._heard.append(message)

    def flush(self):
        self._socket.sendall(b"PING\r\n")
        while self._next() is not None:
            pass

    def subscribe(self, subject):
        self._count += 1
        self._socket.sendall(f"SUB {subject} {self._count}\r\n".encode())
        self.flush()

    def heard(self):
        """All that the subscriptions have brought so far."""
        self.flush()
        return list(self._heard)

    def send(self, subject, body=b"", headers=None, reply=""):
        """A plain publish, which nobody acknowledges."""
        if headers:
            block = "".join(["NATS/1.0\r\n", *(f"{name}: {value}\r\n" for name, value in headers.items()), "\r\n"]).encode()
            head = f"HPUB {subject} {reply} {len(block)} {len(block) + len(body)}\r\n".encode() + block
        else:
            head = f"PUB {subject} {reply} {len(body)}\r\n".encode()
        self._socket.sendall(head + body + b"\r\n")

    def request(self, subject, body=b"", headers=None):
        """JetStream's answer as a dictionary; NatsError if it is a refusal."""
        self._count += 1
        reply = f"{self._inbox}.{self._count}"
        self.send(subject, body, headers, reply)
        while (message := self._next()) is None or message.subject != reply:
            pass
        if message.headers.get("Status") == "503":
            raise NatsError(503, f"nobody listens on {subject}")
        answer = json.loads(message.body)
        if "error" in answer:
            raise NatsError(answer["error"].get("err_code"), answer["error"].get("description"))
        return answer

    def api(self, call, /, **fields):
        return self.request(f"$JS.API.{call}", json.dumps(fields).encode() if fields else b"")

    def publish(self, subject, body, headers=None):
        """The sequence at which a stream stored it."""
        return self.request(subject, body, headers)["seq"]

    def stream(self, name):
        return self.api(f"STREAM.INFO.{name}")

    def stream_names(self):
        names = []
        while True:
            page = self.api("STREAM.NAMES", offset=len(names))
            names += page["streams"] or []
            if len(names) >= page["total"]:
                return names

    def get(self, stream, **which):
        """The Stored message that `seq`, `next_by_subj` or `last_by_subj` name, or None."""
        try:
            found = self.api(f"STREAM.MSG.GET.{stream}", **which)["message"]
        except NatsError as error:
            if error.code == NO_MESSAGE:
                return None
            raise
        return Stored(found["seq"], found["subject"], parse_headers(base64.b64decode(found.get("hdrs", ""))),
                      base64.b64decode(found.get("data", "")))

    def messages(self, stream):
        sequence = 1
        while message := self.get(stream, seq=sequence, next_by_subj=">"):
            yield message
            sequence = message.sequence + 1
