"""A client for run.ts. Its consumers have the same client id."""

import os
import sys
import threading

from confluent_kafka import Consumer, Producer, TopicPartition

COMMON = {"bootstrap.servers": sys.argv[1], "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 200, "log_level": 0}
FAST = {"auto.commit.interval.ms": 100, "fetch.wait.max.ms": 100, "fetch.error.backoff.ms": 50}
READERS = {"classic": {"heartbeat.interval.ms": 100}, "modern": {"group.protocol": "consumer"}, "assigned": {}}


def say(line):
    os.write(1, f"{line}\n".encode())


def read(name):
    consumer = Consumer({**COMMON, **FAST, "group.id": name, **READERS[name]})
    if name == "assigned":
        consumer.assign([TopicPartition("orders", partition, 0) for partition in (0, 1)])
    else:
        consumer.subscribe(["orders"])
    while True:
        message = consumer.poll(1)
        if message is not None and message.error() is None:
            say(f"got {name} {message.value().decode()}")


plain = Producer({**COMMON, "enable.idempotence": True})
transactional = Producer({**COMMON, "transactional.id": "shop"})
transactional.init_transactions()
say(f"ready {' '.join(READERS)}")
for reader in READERS:
    threading.Thread(target=read, args=[reader], daemon=True).start()

for line in sys.stdin:
    how, *values = line.split()
    producer = transactional if how == "commit" else plain
    if how == "commit":
        producer.begin_transaction()
    for index, value in enumerate(values):
        producer.produce("orders", value, partition=index % 2)
    producer.flush()
    if how == "commit":
        producer.commit_transaction()
    say("done")
