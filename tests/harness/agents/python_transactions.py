"""confluent-kafka's transactional producers, which live from one command to the next (see harness/transactions.py)."""
import contextlib

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

SECONDS_MAX = 60
_producers = {}


def _open(command):
    producer = Producer({"bootstrap.servers": command["bootstrap"], "transactional.id": command["id"],
                         "transaction.timeout.ms": command["timeout_ms"], "linger.ms": 0})
    _producers[command["producer"]] = producer
    producer.init_transactions(SECONDS_MAX)


def _begin(command, value, partitions):
    producer = _producers[command["producer"]]
    errors = []
    # Left to itself the client takes up to a second to look a new topic up.
    producer.list_topics(command["topic"], SECONDS_MAX)
    producer.begin_transaction()
    for partition in range(partitions):
        producer.produce(command["topic"], value, partition=partition, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    for error in filter(None, errors):
        raise KafkaException(error)
    return producer


def _send(command):
    _begin(command, command["value"], command["partitions"])


def _end(command):
    producer = _producers[command["producer"]]
    (producer.commit_transaction if command["commit"] else producer.abort_transaction)(SECONDS_MAX)


def _copy(command):
    with _consumer(command) as consumer:
        consumer.subscribe([command["source"]])
        message = _next(consumer)
        producer = _begin(command, message.value(), 1)
        offset = TopicPartition(message.topic(), message.partition(), message.offset() + 1)
        producer.send_offsets_to_transaction([offset], consumer.consumer_group_metadata(), SECONDS_MAX)
        _end(command)


def _close(command):
    del _producers[command["producer"]]


def _consumer(command):
    return contextlib.closing(Consumer({
        "bootstrap.servers": command["bootstrap"], "group.id": command["group"], "isolation.level": "read_committed",
        "enable.auto.commit": False, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 100}))


def _next(consumer):
    message = consumer.poll(SECONDS_MAX)
    if message is None:
        raise TimeoutError("no record in time")
    if message.error():
        raise KafkaException(message.error())
    return message


def transaction(command):
    {"open": _open, "send": _send, "copy": _copy, "end": _end, "close": _close}[command["step"]](command)
    return {}


def read_committed(command):
    values = []
    with _consumer(command) as consumer:
        consumer.assign([TopicPartition(command["topic"], command["partition"], 0)])
        while command["value"] not in values:
            values.append(_next(consumer).value().decode())
    return {"values": values}
