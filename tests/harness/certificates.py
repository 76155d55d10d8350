"""Certificates that a test makes for itself with openssl, so that no key is committed and none expires."""

import secrets
import subprocess
from pathlib import Path

KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


def openssl(*words: str | Path) -> None:
    subprocess.run(["openssl", *words], check=True, capture_output=True)


class Authority:
    """Keeps its certificate, `pem`, and all that it signs in `directory`."""

    def __init__(self, directory: Path, name: str = "ca") -> None:
        self.directory = directory
        self.pem, self._key = directory / f"{name}.pem", directory / f"{name}.key"
        openssl("req", "-x509", *KEY, "-subj", f"/CN={name}", "-keyout", self._key, "-out", self.pem)

    def issue(self, name: str, subject: str | None = None, days: int = 90) -> tuple[Path, Path]:
        """Returns the files of a certificate for localhost and 127.0.0.1, and of its key."""
        pem, key = self.directory / f"{name}.pem", self.directory / f"{name}.key"
        openssl(
            *("req", "-x509", *KEY, "-subj", subject or f"/CN={name}", "-days", str(days)),
            *("-CA", self.pem, "-CAkey", self._key, "-set_serial", str(secrets.randbits(62))),
            *("-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"),
            *("-keyout", key, "-out", pem),
        )
        return pem, key

    def pkcs12(self, name: str, password: str) -> Path:
        """Packs what `issue` made for that name into one file."""
        store = self.directory / f"{name}.p12"
        openssl(
            *("pkcs12", "-export", "-in", store.with_suffix(".pem"), "-inkey", store.with_suffix(".key")),
            *("-passout", f"pass:{password}", "-out", store),
        )
        return store
