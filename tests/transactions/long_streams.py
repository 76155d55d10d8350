"""A word count in Kafka Streams with exactly_once_v2 equals the batch result, whenever it and the brokers are killed.

There are 20 runs (WEIR_RUNS), every second one on two brokers. A run kills the application, a broker, and both, in
random order, each time in the middle of a portion of input. The application's cache is off, so every step of every count
is written: a word that occurs n times must be followed by exactly 1, 2, … n.
"""
import collections
import os
import shutil
import unittest

from exactly_once import PARTITIONS, ExactlyOnce
from harness import installs
from harness.application import Application
from harness.secure import write_properties

RUNS = int(os.environ.get("WEIR_RUNS", "20"))
LINES_PER_PORTION = 600
WORDS_PER_LINE = 5
WORDS_PER_PORTION = LINES_PER_PORTION * WORDS_PER_LINE
VOCABULARY = 50
KILLS_MAX = 30
SETTINGS = {"application.id": "words", "processing.guarantee": "exactly_once_v2", "commit.interval.ms": 200,
            "statestore.cache.max.bytes": 0, "reconnect.backoff.max.ms": 200,
            # By default the records of so short a transaction reach the broker only just before its commit.
            "producer.linger.ms": 5,
            # A static member takes the place of its killed self without waiting for a time-out.
            "main.consumer.group.instance.id": "only"}


class WordCount(ExactlyOnce):
    needs = (installs.kafka_streams, installs.kcat)

    def check_run(self, brokers):
        self.start_brokers(brokers, "lines", "counts")
        self.batch = collections.Counter()
        self.portions = 0
        self.state = self.fleet.work / "state"
        self.settings = write_properties(self.fleet.work / "streams.properties",
                                         {**SETTINGS, "bootstrap.servers": self.bootstrap, "state.dir": self.state})
        self.application = Application(self, "streams", installs.kafka_streams(), "WordCount").start(self.settings)
        self.followed = self.follow("counts")
        kills = self.kill_at_random()
        self.finish()
        counts = collections.defaultdict(list)
        for row in self.read_as_followed("counts", self.followed):
            counts[row.key].append(int(row.value))
        self.assertEqual(sorted(counts), sorted(self.batch))
        for word, total in self.batch.items():
            self.assert_same(counts[word], range(1, total + 1), f"the counts of {word}")
        self.report(f"{self.batch.total()} words; killed {'; '.join(kills)}")

    def kill_at_random(self):
        """Kills until each kind of kill has fallen into the processing. Says what each one met."""
        due = self.random.sample(["application", "broker", "both"], 3)
        kills = []
        while due:
            self.assertLess(len(kills), KILLS_MAX, f"the kills miss the processing: {kills}")
            victim = due[0]
            prefix = self.write_portion()
            moment = self.random.randrange(1, WORDS_PER_PORTION * 2 // 3)
            self.application.until(lambda p=prefix, m=moment: self.counted(p) >= m, f"{moment} counts of {prefix}")
            if victim == "broker":
                hit, story = self.kill_broker_alone(prefix)
            else:
                hit, story = self.kill_application(prefix, with_broker=victim == "both")
            kills.append(f"{victim} {story}")
            if hit:
                due.pop(0)
        return kills

    def kill_broker_alone(self, prefix):
        """A hit is a kill while the application has made counts of this portion and has more to make."""
        broker = self.random.choice(self.brokers)
        broker.kill()
        counted = self.counted(prefix)
        broker.start()
        return counted < WORDS_PER_PORTION, f"at word {counted}"

    def kill_application(self, prefix, with_broker):
        """A hit is a kill that leaves a transaction open among the counts."""
        if with_broker:
            self.kill_broker(self.application)
        else:
            self.application.kill()
        hit = self.has_open_transaction("counts")
        story = f"at word {self.counted(prefix)} {'in a transaction' if hit else 'between transactions'}"
        # Without its disk it comes back under another transactional id, so only the time-out ends the old transaction.
        if self.random.random() < 0.15:
            shutil.rmtree(self.state)
            story += ", with its disk"
        self.application.start(self.settings)
        return hit, story

    def write_lines(self, partition, lines):
        self.batch.update(word for line in lines for word in line)
        self.write("lines", partition, map(" ".join, lines))

    def write_portion(self):
        """Gives the prefix of the portion's words."""
        self.portions += 1
        prefix = f"p{self.portions}-"
        words = [f"{prefix}{number}" for number in range(VOCABULARY)]
        for partition in range(PARTITIONS):
            self.write_lines(partition, [self.random.choices(words, k=WORDS_PER_LINE)
                                         for _ in range(LINES_PER_PORTION // PARTITIONS)])
        return prefix

    def counted(self, prefix):
        """How many counts of a portion the application has made in this life, committed or not."""
        return sum(line.startswith(prefix) for line in self.application.lines.all())

    def finish(self):
        """Waits for last words that take every way from an input partition to a count, so that nothing can follow them."""
        last = [[f"last-{partition}-{number}" for number in range(VOCABULARY)] for partition in range(PARTITIONS)]
        for partition, words in enumerate(last):
            self.write_lines(partition, [words])
        wanted = {word for words in last for word in words}
        self.application.until(lambda: wanted <= {row.key for row in self.followed}, "the last words")
        self.application.kill()


def _add(run):
    setattr(WordCount, f"test_run_{run:02}", lambda self: self.check_run(brokers=2 - run % 2))


for _run in range(1, RUNS + 1):
    _add(_run)


if __name__ == "__main__":
    unittest.main()
