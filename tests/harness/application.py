"""A Java application that a test starts, kills and starts again."""
import signal
import subprocess
import time

from harness.wait import Lines, until

SECONDS_MAX = 120
IN_FLIGHT_SECONDS = 0.1


class Application:
    """Runs the class `main`, and is killed at the end of `test`, a BrokerCase.

    `lines` is what it has printed since its last start. Its log, over all its lives, is NAME.log in the work directory.
    """

    def __init__(self, test, name, class_path, main):
        self.lines = None
        self._name = name
        self._log = test.fleet.work / f"{name}.log"
        # What a killed JVM has unpacked goes with the work directory.
        self._command = ["java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                         f"-Djava.io.tmpdir={test.fleet.work}", "-Dorg.slf4j.simpleLogger.showDateTime=true",
                         "-cp", class_path, main]
        self._process = None
        test.addCleanup(self.kill)

    def start(self, *arguments):
        assert self._process is None, f"{self._name} runs already"
        with open(self._log, "ab") as log:
            self._process = subprocess.Popen([*self._command, *map(str, arguments)], stdin=subprocess.DEVNULL,
                                             stdout=subprocess.PIPE, stderr=log, text=True, cwd=self._log.parent)
        self.lines = Lines(self._process.stdout)
        return self

    def log(self):
        return self._log.read_text(errors="replace")

    def until(self, predicate, what):
        """Polls as wait.until does, and fails at once if the application ends."""
        def checked():
            status = self._process.poll()
            found = predicate()
            assert found or status is None, f"{self._name} ended with status {status} before {what}; see {self._log}"
            return found
        return until(checked, SECONDS_MAX, what)

    def pause_when(self, predicate, what):
        """Leaves it paused in a state that lasts too short a time to be hit by a kill otherwise."""
        def holds():
            if not predicate():
                return False
            self._process.send_signal(signal.SIGSTOP)
            time.sleep(IN_FLIGHT_SECONDS)
            if predicate():
                return True
            self._process.send_signal(signal.SIGCONT)
            return False
        self.until(holds, what)

    def wait(self):
        """The exit status, once it has ended."""
        status = self._process.wait(SECONDS_MAX)
        self.lines.join(SECONDS_MAX)
        self._process.stdout.close()
        self._process = None
        return status

    def stop(self):
        self._process.terminate()
        self.wait()

    def kill(self):
        """kill -9, and gone when this returns."""
        if self._process is not None:
            self._process.kill()
            self.wait()
