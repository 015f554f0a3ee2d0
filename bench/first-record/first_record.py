"""Prints the milliseconds until the broker is ready and until a record is read. The arguments are "mock", or the command of Chronik."""

import json
import subprocess
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition

start = time.perf_counter()
if sys.argv[1] == "mock":
    server = None
    host = Producer({"test.mock.num.brokers": 1})
    [broker] = host.list_topics("orders", timeout=60).brokers.values()
    servers = f"{broker.host}:{broker.port}"
else:
    server = subprocess.Popen([*sys.argv[1:], "--topics", "orders"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    servers = json.loads(server.stdout.readline())["bootstrapServers"]
ready = time.perf_counter()

producer = Producer({"bootstrap.servers": servers})
producer.produce("orders", "first", partition=0)
producer.flush()
consumer = Consumer({"bootstrap.servers": servers, "group.id": "unused", "enable.auto.commit": False})
consumer.assign([TopicPartition("orders", 0, 0)])
assert consumer.poll(60).value() == b"first"
print("RESULT", round((ready - start) * 1000), round((time.perf_counter() - start) * 1000))
consumer.close()
if server is not None:
    server.communicate()
