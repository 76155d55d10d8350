"""A steady application on confluent-kafka (see harness/steady.py): steady_client.py BOOTSTRAP TOPIC."""
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer


def delivered(error, message):
    print(f"error produce: {error}" if error else f"acked {message.value().decode()}")


def main(bootstrap, topic):
    ended = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), ended.set()), daemon=True).start()
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "group.protocol": "consumer",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic], on_assign=lambda *_: print("assigned"), on_revoke=lambda *_: print("revoked"))
    sent = 0
    read = set()
    while not ended.is_set() or len(read) < sent:
        if not ended.is_set():
            producer.produce(topic, str(sent), key=str(sent), on_delivery=delivered)
            sent += 1
        producer.poll(0)
        messages = consumer.consume(500, 0.01)
        for message in messages:
            if message.error():
                print(f"error consume: {message.error()}")
            else:
                read.add(message.value())
                print(f"read {message.value().decode()}")
        try:
            if messages:
                consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(f"error commit: {error}")
    producer.flush()


main(*sys.argv[1:])
