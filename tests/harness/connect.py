"""Workers of Kafka Connect with its file connectors."""
import json
import pathlib
import shutil
import urllib.error
import urllib.request

from harness import installs
from harness.application import Application
from harness.broker import free_port
from harness.secure import write_properties

COMMON = {"key.converter": "org.apache.kafka.connect.storage.StringConverter",
          "value.converter": "org.apache.kafka.connect.storage.StringConverter",
          "offset.flush.interval.ms": 500, "plugin.discovery": "service_load"}
DISTRIBUTED = {"group.id": "connect", "config.storage.topic": "connect-configs", "offset.storage.topic": "connect-offsets",
               "status.storage.topic": "connect-status", "scheduled.rebalance.max.delay.ms": 1000}


def source(path, topic):
    return {"connector.class": "org.apache.kafka.connect.file.FileStreamSourceConnector", "tasks.max": "1",
            "file": str(path), "topic": topic}


def sink(path, topic):
    return {"connector.class": "org.apache.kafka.connect.file.FileStreamSinkConnector", "tasks.max": "1",
            "file": str(path), "topics": topic}


class Worker(Application):
    """`main` is ConnectStandalone or ConnectDistributed."""

    def __init__(self, test, main, bootstrap, settings):
        class_path = installs.kafka_connect()
        port = free_port()
        super().__init__(test, f"connect-{port}", class_path, f"org.apache.kafka.connect.cli.{main}")
        # Connect looks into every file there, so only the connectors are.
        plugins = test.fleet.work / f"plugins-{port}"
        plugins.mkdir()
        for jar in pathlib.Path(class_path).parent.glob("connect-file-*.jar"):
            shutil.copy(jar, plugins)
        self._url = f"http://127.0.0.1:{port}"
        self._settings = write_properties(test.fleet.work / f"connect-{port}.properties", {
            **COMMON, "bootstrap.servers": bootstrap, "listeners": self._url, "plugin.path": plugins, **settings})

    def start(self, *connectors):
        return super().start(self._settings, *connectors)

    def rest(self, path, body=None):
        """The answer as JSON; nothing while the worker cannot answer."""
        request = urllib.request.Request(self._url + path, json.dumps(body).encode() if body else None,
                                         {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                return json.load(answer)
        except (urllib.error.URLError, ConnectionError, TimeoutError):
            return None

    def add(self, name, settings):
        self.until(lambda: self.rest("/connectors") is not None, "the REST interface")
        self.until(lambda: self.rest("/connectors", {"name": name, "config": settings}), f"connector {name}")

    def until_running(self, *names):
        def runs(name):
            state = self.rest(f"/connectors/{name}/status")
            return state and state["tasks"] and all(task["state"] == "RUNNING" for task in state["tasks"])
        self.until(lambda: all(map(runs, names)), "running connectors")
