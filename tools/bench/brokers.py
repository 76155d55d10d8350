"""Several brokers of weir on one store, for the rows of `clusterrows.py`. The tests' harness runs the processes."""
import contextlib
import pathlib
import shutil

import accounting
import rawwire
import servers
import slowstore
from harness.broker import Broker
from harness.stores import DirectoryStore, S3Store

ZONES = "abc"


class Brokers(contextlib.ExitStack):
    """`count` brokers, spread over three zones, on an S3 server as slow as S3 or on a directory with `sync=none`.

    They run within a `with` block. A Context takes them for one server.
    """

    name = "weir"

    def __init__(self, directory: pathlib.Path, count: int, on_s3: bool = True, options: tuple[str, ...] = ()) -> None:
        super().__init__()
        self.directory = directory
        self.all: list[Broker] = []
        self.zone: str | None = None  # The zone that `weir perf` names.
        self._count, self._on_s3, self._options = count, on_s3, options

    def __enter__(self) -> "Brokers":
        try:
            self._start()
        except BaseException:
            self.close()
            raise
        return self

    def _start(self) -> None:
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True)
        self.callback(shutil.rmtree, self.directory)
        if self._on_s3:
            server = slowstore.SlowVersitygw()
            self.callback(server.stop)
            store = S3Store(server.start(), "bench")
            store.options = ()  # The session stays as long as it is by default.
        else:
            store = DirectoryStore(self.directory / "data", "?sync=none")
        for number in range(self._count):
            options = ["--zone", ZONES[number % len(ZONES)], "--lanes", "1", "--memory", "512MiB", *self._options]
            broker = Broker(self.directory, store, f"broker{number}", options)
            broker.program = servers.Weir.binary
            self.callback(broker.kill)
            self.all.append(broker.start())

    def client_options(self) -> list[str]:
        options = ["--bootstrap", ",".join(broker.address for broker in self.all)]
        if self.zone:
            settings = self.directory / f"{self.zone}.properties"
            if not settings.exists():
                settings.write_text(f"client.id=zone={self.zone}\n")
            options += ["--command-config", str(settings)]
        return options

    def create_topic(self, topic: str, partitions: int, configs: dict[str, str] | None = None) -> None:
        with contextlib.closing(rawwire.Connection(self.all[0].address)) as connection:
            rawwire.create_topic(connection, topic, partitions, configs)

    def each(self, metric: str) -> list[float]:
        return [accounting.sum_of(accounting.metrics(broker.admin.removeprefix("http://")), metric) for broker in self.all]
