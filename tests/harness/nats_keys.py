"""An operator, its accounts and users' `.creds` files for a NATS server, made anew by each test. openssl signs."""
import base64
import binascii
import json
import secrets
import subprocess
import time

# The first five bits of a key, which give the first letter of its text.
OPERATOR, ACCOUNT, USER, SEED = 14, 0, 20, 18
PKCS8_ED25519 = bytes.fromhex("302e020100300506032b657004220420")
NO_LIMITS = dict.fromkeys(("subs", "data", "payload"), -1)


def _text(raw):
    return base64.b32encode(raw + binascii.crc_hqx(raw, 0).to_bytes(2, "little")).decode().rstrip("=")


def _base64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Key:
    def __init__(self, directory, kind):
        secret = secrets.token_bytes(32)
        self._file = directory / f"nkey-{secrets.token_hex(4)}.der"
        self._file.write_bytes(PKCS8_ED25519 + secret)
        self.seed = _text(bytes([SEED << 3 | kind >> 2, (kind & 3) << 6]) + secret)
        self.public = _text(bytes([kind << 3]) + self._openssl("pkey", "-inform", "DER", "-in", self._file, "-pubout",
                                                               "-outform", "DER")[-32:])

    @staticmethod
    def _openssl(*words):
        return subprocess.run(["openssl", *words], check=True, capture_output=True).stdout

    def sign(self, text):
        message = self._file.with_suffix(".txt")
        message.write_text(text)
        return _base64(self._openssl("pkeyutl", "-sign", "-rawin", "-keyform", "DER", "-inkey", self._file, "-in", message))

    def vouch(self, key, kind, expires=None, **claims):
        """A JWT about `key`."""
        body = {"jti": secrets.token_hex(8), "iat": int(time.time()), "iss": self.public, "sub": key.public, "name": kind,
                **({"exp": int(expires)} if expires else {}), "nats": {"type": kind, "version": 2, **claims}}
        signed = ".".join(_base64(json.dumps(part).encode()) for part in ({"typ": "JWT", "alg": "ed25519-nkey"}, body))
        return f"{signed}.{self.sign(signed)}"


class User:
    def __init__(self, key, jwt):
        self._key = key
        self.jwt = jwt

    def answer(self, nonce):
        return {"jwt": self.jwt, "sig": self._key.sign(nonce)}

    def write(self, path):
        """Puts a `.creds` file there in one step, as a mounted secret is renewed."""
        new = path.with_suffix(".new")
        new.write_text("".join(f"-----BEGIN {title}-----\n{text}\n------END {title}------\n\n"
                               for title, text in (("NATS USER JWT", self.jwt), ("USER NKEY SEED", self._key.seed))))
        return new.replace(path)


class Operator:
    """Has one account with JetStream, to which all its users belong."""

    def __init__(self, directory):
        self._directory = directory
        self._key, self._system, self._account = (Key(directory, kind) for kind in (OPERATOR, ACCOUNT, ACCOUNT))

    def settings(self):
        """What a Server of harness.nats needs to trust this operator."""
        limits = {**NO_LIMITS, "conn": -1}
        jetstream = dict.fromkeys(("mem_storage", "disk_storage", "streams", "consumer"), -1)
        accounts = {key.public: self._key.vouch(key, "account", limits=limits | more)
                    for key, more in ((self._system, {}), (self._account, jetstream))}
        return {"operator": self._key.vouch(self._key, "operator"), "system_account": self._system.public,
                "resolver": "MEMORY", "resolver_preload": accounts}

    def user(self, seconds=None, publish=(">",), subscribe=(">",)):
        """A user who expires after `seconds`, and may use these subjects alone."""
        key = Key(self._directory, USER)
        rights = {"pub": {"allow": publish}, "sub": {"allow": subscribe}}
        return User(key, self._account.vouch(key, "user", seconds and time.time() + seconds, **NO_LIMITS, **rights))
