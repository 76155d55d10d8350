"""aiokafka for the tests: one JSON command a line in, one JSON answer a line out (see harness/agents.py)."""
import asyncio
import base64
import json
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

READ_SECONDS_MAX = 90
PRODUCERS = {}


def from_text(text):
    return None if text is None else base64.b64decode(text)


async def produce(command):
    codec = None if command["codec"] == "none" else command["codec"]
    async with AIOKafkaProducer(bootstrap_servers=command["bootstrap"], compression_type=codec, acks="all",
                                enable_idempotence=command.get("idempotent", False), **command.get("config", {})) as producer:
        sent = [await producer.send(command["topic"], from_text(record["value"]), from_text(record["key"]),
                                    record["partition"], record["timestamp"],
                                    [(name, from_text(data)) for name, data in record["headers"]])
                for record in command["records"]]
        return {"results": [{"offset": stored.offset} for stored in await asyncio.gather(*sent)]}


async def resume(command):
    """The offsets that it reads of partition 0, from where the group is up to `until`."""
    offsets = []
    async with AIOKafkaConsumer(bootstrap_servers=command["bootstrap"], group_id=command["group"],
                                client_id=command["group"], enable_auto_commit=False) as consumer:
        consumer.assign([TopicPartition(command["topic"], 0)])
        while command["until"] - 1 not in offsets:
            offsets.append((await asyncio.wait_for(consumer.getone(), READ_SECONDS_MAX)).offset)
    return {"offsets": offsets}


async def transaction(command):
    """One step of a producer that lives from one command to the next (see harness/transactions.py)."""
    producer = PRODUCERS.get(command["producer"])
    match command["step"]:
        case "open":
            PRODUCERS[command["producer"]] = producer = AIOKafkaProducer(
                bootstrap_servers=command["bootstrap"], transactional_id=command["id"],
                transaction_timeout_ms=command["timeout_ms"])
            await producer.start()
        case "send":
            await producer.begin_transaction()
            for partition in range(command["partitions"]):
                await producer.send_and_wait(command["topic"], command["value"].encode(), partition=partition)
        case "end":
            await (producer.commit_transaction() if command["commit"] else producer.abort_transaction())
        case "close":
            await producer.stop()
        case step:
            raise ValueError(f"no step {step}")
    return {}


async def read_committed(command):
    values = []
    async with AIOKafkaConsumer(bootstrap_servers=command["bootstrap"], isolation_level="read_committed",
                                auto_offset_reset="earliest") as consumer:
        consumer.assign([TopicPartition(command["topic"], command["partition"])])
        while command["value"] not in values:
            values.append((await asyncio.wait_for(consumer.getone(), READ_SECONDS_MAX)).value.decode())
    return {"values": values}


OPERATIONS = {f.__name__: f for f in (produce, resume, transaction, read_committed)}


def main():
    loop = asyncio.new_event_loop()
    for line in sys.stdin:
        command = json.loads(line)
        try:
            answer = loop.run_until_complete(OPERATIONS[command["op"]](command))
        except Exception as error:  # An answer must come, whatever it is.
            answer = {"error": type(error).__name__, "message": str(error)}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
