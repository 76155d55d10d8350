"""An S3 server of one bucket, in the memory of the test: nothing to install, and a test can look into it and bend it.

Its conditional writes are atomic. It verifies neither signatures nor checksums, and takes no multipart uploads. A subclass
overrides `answer` (or `receive`) to behave like a store of another make.
"""
import collections
import contextlib
import hashlib
import http.server
import re
import threading
import urllib.parse
from xml.sax.saxutils import escape, unescape

PAGE = 1000
Request = collections.namedtuple("Request", "method key query fields body")


def refusal(status, code, message="said so"):
    return status, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode(), {}


def etag(body):
    return f'"{hashlib.md5(body).hexdigest()}"'


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def serve(self):
        store = self.server.store
        url = urllib.parse.urlsplit(self.path)
        key = urllib.parse.unquote(url.path)[1:].partition("/")[2]
        size = int(self.headers.get("Content-Length") or 0)
        body = store.receive(key, self.rfile, size) if size else b""
        if len(body) < size:
            raise ConnectionError
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        with store.lock:
            status, content, fields = store.answer(Request(self.command, key, query, self.headers, body))
        self.send_response_only(status)
        for name, value in {"Content-Length": len(content), **fields}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    do_GET = do_PUT = do_POST = do_HEAD = do_DELETE = serve


class Listener(http.server.ThreadingHTTPServer):
    request_queue_size = 128


class MemoryS3:
    """Serves from its making until `stop`. `objects` has the bodies by key."""

    environment = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "testsecret"}

    def __init__(self):
        self.objects = {}
        self.lock = threading.Lock()
        self._server = Listener(("127.0.0.1", 0), Handler)
        self._server.store = self
        self.port = self._server.server_address[1]
        self.endpoint = f"http://127.0.0.1:{self.port}"
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def url(self, prefix=""):
        return f"s3://weir/{prefix}?endpoint={self.endpoint}&proxy=none"

    def stop(self):
        self._server.shutdown()
        self._server.server_close()

    def receive(self, key, stream, size):
        """The body of a request. Many run side by side."""
        return stream.read(size)

    def answer(self, request):
        """(status, body, fields). One runs at a time."""
        if not request.key:
            return 200, self._of_bucket(request).encode(), {}
        if request.method == "PUT":
            return self._put(request)
        if request.method == "DELETE":
            self.objects.pop(request.key, None)
            return 204, b"", {}
        if request.method == "POST":
            return refusal(501, "NotImplemented")
        body = self.objects.get(request.key)
        if body is None:
            return refusal(404, "NoSuchKey")
        if "range" not in request.fields:
            return 200, body, {"ETag": etag(body)}
        first, last = map(int, re.findall(r"\d+", request.fields["range"]))
        return (206, body[first:last + 1], {}) if first < len(body) else refusal(416, "InvalidRange")

    def _put(self, request):
        old = self.objects.get(request.key)
        if "if-none-match" in request.fields and old is not None:
            return refusal(412, "PreconditionFailed")
        if "if-match" in request.fields and (old is None or etag(old) != request.fields["if-match"]):
            return refusal(412, "PreconditionFailed")
        self.objects[request.key] = request.body
        return 200, b"", {"ETag": etag(request.body)}

    def _of_bucket(self, request):
        if "delete" in request.query:
            for key in re.findall("<Key>(.*?)</Key>", request.body.decode()):
                self.objects.pop(unescape(key), None)
            return "<DeleteResult/>"
        if "uploads" in request.query:
            return "<ListMultipartUploadsResult/>"
        prefix, after = request.query.get("prefix", ""), request.query.get("continuation-token", "")
        keys = sorted(key for key in self.objects if key.startswith(prefix) and key > after)
        text = "".join(f"<Contents><Key>{escape(key)}</Key><Size>{len(self.objects[key])}</Size></Contents>"
                       for key in keys[:PAGE])
        if len(keys) > PAGE:
            text += f"<IsTruncated>true</IsTruncated><NextContinuationToken>{escape(keys[PAGE - 1])}</NextContinuationToken>"
        return f"<ListBucketResult>{text}</ListBucketResult>"
