"""What tests/kill/java/KillClient.java does and prints, with librdkafka. The consumer is a member of a group.

Arguments: bootstrap, topic, partitions, records a second, and the client ids of producer and consumer. It creates the
topic, and stops when its standard input ends.
"""
import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic

CATCH_UP_SECONDS_MAX = 60
BOOTSTRAP, TOPIC = sys.argv[1:3]
PARTITIONS, PER_SECOND = map(int, sys.argv[3:5])
PRODUCER_ID, CONSUMER_ID = sys.argv[5:]
# With the default time-outs, a paused broker would keep a client waiting for a minute.
COMMON = {"bootstrap.servers": BOOTSTRAP, "reconnect.backoff.max.ms": 500, "socket.timeout.ms": 5000,
          "socket.connection.setup.timeout.ms": 3000, "topic.metadata.refresh.interval.ms": 5000}


def say(*words):
    sys.stdout.write(" ".join(map(str, words)) + "\n")


def now_ms():
    return int(time.time() * 1000)


def value(partition, number):
    return (f"{partition} {number} " + f"{number * 7919}." * (number % 97 + 1)).encode()


def send(producer, partition, number):
    sent = now_ms()

    def answered(error, message):
        if error:
            say("F", partition, number, error)
        else:
            say("A", partition, number, message.offset(), sent, now_ms())
    producer.produce(TOPIC, value(partition, number), partition=partition, on_delivery=answered)


class Follower:
    """After a rebalance it goes on behind the last record that it printed, whatever it could commit."""

    def __init__(self):
        self.next = [0] * PARTITIONS
        self.consumer = Consumer({**COMMON, "client.id": CONSUMER_ID, "group.id": TOPIC, "group.protocol": "consumer",
                                  "auto.offset.reset": "error"})
        self.consumer.subscribe([TOPIC], on_assign=self._assigned)

    def _assigned(self, consumer, partitions):
        for partition in partitions:
            partition.offset = self.next[partition.partition] or OFFSET_BEGINNING
        consumer.incremental_assign(partitions)

    def read(self, seconds):
        for message in self.consumer.consume(1000, seconds):
            if message.error():
                say("F consumer", message.error())
                continue
            partition, number = message.partition(), int(message.value().split()[1])
            say("R" if message.value() == value(partition, number) else "F altered", partition, number, message.offset())
            self.next[partition] = message.offset() + 1


def main():
    admin = AdminClient(COMMON)
    admin.create_topics([NewTopic(TOPIC, PARTITIONS)])[TOPIC].result()
    del admin
    stop = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), stop.set()), daemon=True).start()
    producer = Producer({**COMMON, "client.id": PRODUCER_ID, "enable.idempotence": True, "linger.ms": 100})
    follower = Follower()
    sent = [0] * PARTITIONS
    begun = time.monotonic()
    while not stop.is_set():
        for turn in range(sum(sent), int((time.monotonic() - begun) * PER_SECOND)):
            partition = turn % PARTITIONS
            send(producer, partition, sent[partition])
            sent[partition] += 1
        producer.poll(0)
        follower.read(0.05)
    end = time.monotonic() + CATCH_UP_SECONDS_MAX
    while (producer.flush(0) or follower.next != sent) and time.monotonic() < end:
        follower.read(0.05)
    follower.consumer.close()
    for partition, count in enumerate(sent):
        say("E", partition, count)


main()
