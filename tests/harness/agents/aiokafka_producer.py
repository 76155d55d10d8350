"""One idempotent aiokafka producer that lives on: each line that comes in is sent, and its offset or error printed."""
import asyncio
import sys

from aiokafka import AIOKafkaProducer
from aiokafka.errors import KafkaError


async def main(bootstrap, topic):
    async with AIOKafkaProducer(bootstrap_servers=bootstrap, enable_idempotence=True) as producer:
        while line := await asyncio.to_thread(sys.stdin.readline):
            try:
                print((await producer.send_and_wait(topic, line.strip().encode())).offset, flush=True)
            except KafkaError as error:
                print(type(error).__name__, flush=True)


asyncio.run(main(*sys.argv[1:]))
