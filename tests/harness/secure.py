"""A broker with TLS, sign-in and rights, and the settings that its clients need."""
import os
import subprocess

from harness.broker import binary, free_port
from harness.certificates import Authority

ADMIN = "admin"
ADMIN_PASSWORD = "admin-password"
SECONDS_MAX = 90
MODULES = {"PLAIN": "plain.PlainLoginModule", "SCRAM-SHA-256": "scram.ScramLoginModule",
           "SCRAM-SHA-512": "scram.ScramLoginModule", "OAUTHBEARER": "oauthbearer.OAuthBearerLoginModule"}


def set_options(settings):
    return [word for name, value in settings.items() for word in ("--set", f"{name}={value}")]


def jaas(mechanism, **options):
    words = "".join(f' {name}="{value}"' for name, value in options.items())
    return f"org.apache.kafka.common.security.{MODULES[mechanism]} required{words};"


def write_properties(path, settings):
    path.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    return str(path)


class Door:
    """The address of a listener with SASL over TLS, its certificates, and the settings with which clients pass it."""

    def __init__(self, work):
        self.authority = Authority(work)
        self.pem, self.key = self.authority.issue("broker")
        self.address = f"localhost:{free_port()}"

    def java(self, mechanism="SCRAM-SHA-256", **login):
        return {"security.protocol": "SASL_SSL", "ssl.truststore.type": "PEM", "ssl.truststore.location": str(self.authority.pem),
                "sasl.mechanism": mechanism,
                "sasl.jaas.config": jaas(mechanism, **(login or {"username": ADMIN, "password": ADMIN_PASSWORD}))}

    def librdkafka(self, mechanism="SCRAM-SHA-256", user=ADMIN, password=ADMIN_PASSWORD):
        return {"security.protocol": "SASL_SSL", "ssl.ca.location": str(self.authority.pem), "sasl.mechanisms": mechanism,
                "sasl.username": user, "sasl.password": password}


class SecureBroker(Door):
    """Starts `broker` in the fleet, with the super user ADMIN. Its plaintext listener lets nobody do anything."""

    def __init__(self, fleet, settings=None, options=(), store="store"):
        super().__init__(fleet.work)
        password = fleet.work / "admin.password"
        password.write_text(ADMIN_PASSWORD + "\n")
        self.broker = fleet.broker(store, options=[
            "--listen", f"sasl_ssl://{self.address}", "--tls-cert", self.pem, "--tls-key", self.key,
            "--admin-password-file", password, *set_options(settings or {}), *options])
        self.variables = {"WEIR_BOOTSTRAP": self.address, "WEIR_TLS_CA": str(self.authority.pem), "WEIR_USER": ADMIN,
                          "WEIR_PASSWORD": ADMIN_PASSWORD}

    def weir(self, *words, stdin=""):
        """The output of a command that ADMIN runs, which must succeed."""
        done = subprocess.run([binary(), *words], input=stdin, capture_output=True, text=True, timeout=SECONDS_MAX,
                              env=os.environ | self.variables)
        assert done.returncode == 0, f"weir {' '.join(words)}: {done.stderr}"
        return done.stdout
