"""A small OpenID Connect issuer on loopback: a key set, and tokens for client credentials (RFC 6749, section 4.4)."""
import base64
import http.server
import json
import subprocess
import threading
import time
import urllib.parse

AUDIENCE = "weir"
ISSUER = "https://issuer.test"
KEY_ID = "only"
CLIENT_SECRET = "client-secret"
TOKEN_SECONDS = 3600


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Issuer:
    """Each one has a key of its own under the same names, so the tokens of a second one are forgeries of the first's."""

    def __init__(self, work, name="issuer"):
        self._key = work / f"{name}.key"
        subprocess.run(["openssl", "genrsa", "-out", self._key, "2048"], check=True, capture_output=True)
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._server.issuer = self
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        self.keys_url = f"http://127.0.0.1:{self._server.server_port}/keys"
        self.token_url = f"http://127.0.0.1:{self._server.server_port}/token"

    def close(self):
        self._server.shutdown()
        self._server.server_close()

    def broker_settings(self):
        return {"sasl.oauthbearer.jwks.endpoint.url": self.keys_url, "sasl.oauthbearer.expected.issuer": ISSUER,
                "sasl.oauthbearer.expected.audience": AUDIENCE}

    def key_set(self):
        modulus = subprocess.check_output(["openssl", "rsa", "-in", self._key, "-noout", "-modulus"], text=True)
        return {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": KEY_ID, "e": "AQAB",
                          "n": encoded(bytes.fromhex(modulus.partition("=")[2]))}]}

    def sign(self, subject):
        now = int(time.time())
        header = {"alg": "RS256", "typ": "JWT", "kid": KEY_ID}
        claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": subject, "iat": now, "exp": now + TOKEN_SECONDS}
        text = ".".join(encoded(json.dumps(part).encode()) for part in (header, claims))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self._key], input=text.encode())
        return f"{text}.{encoded(signature)}"


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self._answer(200, self.server.issuer.key_set())

    def do_POST(self):
        form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        client, _, secret = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode().partition(":")
        if form.get("grant_type") != ["client_credentials"] or secret != CLIENT_SECRET:
            self._answer(401, {"error": "invalid_client"})
            return
        self._answer(200, {"access_token": self.server.issuer.sign(client), "token_type": "Bearer", "expires_in": TOKEN_SECONDS})

    def _answer(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass
