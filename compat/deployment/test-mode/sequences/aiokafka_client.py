"""A client for run.ts. Its consumers have the same client id, and know no leader epochs."""

import asyncio
import logging
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

# It does not look for the new leader when ListOffsets fails.
COMMON = {"bootstrap_servers": sys.argv[1], "metadata_max_age_ms": 1000}
FAST = {"auto_commit_interval_ms": 100, "heartbeat_interval_ms": 100, "fetch_max_wait_ms": 100}


async def read(name):
    consumer = AIOKafkaConsumer(**COMMON, **FAST, group_id=name)
    await consumer.start()
    if name == "assigned":
        partitions = [TopicPartition("orders", partition) for partition in (0, 1)]
        consumer.assign(partitions)
        for partition in partitions:
            consumer.seek(partition, 0)
    else:
        consumer.subscribe(["orders"])
    async for message in consumer:
        print("got", name, message.value.decode(), flush=True)


async def send(producer, values):
    sent = [await producer.send("orders", value.encode(), partition=index % 2) for index, value in enumerate(values)]
    await asyncio.gather(*sent)


async def write(plain, transactional):
    while line := await asyncio.to_thread(sys.stdin.readline):
        how, *values = line.split()
        if how == "commit":
            async with transactional.transaction():
                await send(transactional, values)
        else:
            await send(plain, values)
        print("done", flush=True)
    sys.exit()


async def main():
    async with (
        AIOKafkaProducer(**COMMON, enable_idempotence=True) as plain,
        AIOKafkaProducer(**COMMON, transactional_id="shop") as transactional,
    ):
        print("ready classic assigned", flush=True)
        await asyncio.gather(read("classic"), read("assigned"), write(plain, transactional))


logging.disable()
asyncio.run(main())
