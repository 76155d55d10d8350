"""Signs in with SCRAM-SHA-256 on new connections. The password is salted once, as real clients do."""

import base64
import functools
import hashlib
import hmac
import secrets
import struct

import rawwire

HANDSHAKE, AUTHENTICATE = 17, 36
USER, PASSWORD = "admin", "bench"


@functools.cache
def client_key(salt: str, iterations: int) -> bytes:
    salted = hashlib.pbkdf2_hmac("sha256", PASSWORD.encode(), base64.b64decode(salt), iterations)
    return hmac.digest(salted, b"Client Key", "sha256")


def exchange(connection: rawwire.Connection, message: str) -> str:
    body = struct.pack(">i", len(message)) + message.encode()
    answer = bytes(connection.call(rawwire.request(AUTHENTICATE, 0, body)))
    error, text_bytes = struct.unpack_from(">hh", answer, 4)
    if error != 0:
        raise rawwire.WireError(f"sign-in: error {error}")
    return answer[12 + max(0, text_bytes) :].decode()


def sign_in(address: str) -> None:
    connection = rawwire.Connection(address, buffer_bytes=1024)
    connection.call(rawwire.request(HANDSHAKE, 1, rawwire.text("SCRAM-SHA-256")))
    first = f"n={USER},r={secrets.token_hex(12)}"
    challenge = exchange(connection, f"n,,{first}")
    fields = dict(field.split("=", 1) for field in challenge.split(","))
    last = f"c=biws,r={fields['r']}"
    key = client_key(fields["s"], int(fields["i"]))
    signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},{last}".encode(), "sha256")
    proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
    exchange(connection, f"{last},p={base64.b64encode(proof).decode()}")
    connection.close()
