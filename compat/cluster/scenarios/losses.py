"""The client of the scenario majority-lost: losses.py BOOTSTRAP write | open | read GROUP"""

import json
import os
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

SERVERS = {"bootstrap.servers": sys.argv[1]}
TOPICS = {
    "tiered": {"remote.storage.enable": "true", "segment.bytes": "1048576", "local.retention.bytes": "1"},
    "compacted": {"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0"},
    "transactions": {},
}
LAST_VALUES = {"kept": "second-record", "tiered": "29", "compacted": "other", "transactions": "after-recovery"}


def send(producer, topic, value, key=None):
    producer.produce(topic, value, key)
    assert producer.flush(30) == 0


def transactional(name, timeout_ms):
    producer = Producer({**SERVERS, "transactional.id": name, "transaction.timeout.ms": timeout_ms})
    producer.init_transactions(30)
    return producer


def write():
    admin = AdminClient(SERVERS)
    for created in admin.create_topics([NewTopic(name, 1, 3, config=each) for name, each in TOPICS.items()]).values():
        created.result()
    producer = Producer(SERVERS)
    send(producer, "compacted", "replaced", "key")
    send(producer, "compacted", "current", "key")
    for number in range(30):
        send(producer, "tiered", str(number).ljust(100_000))
    ending = transactional("c", 60_000)
    for value, end in [("committed", ending.commit_transaction), ("aborted", ending.abort_transaction)]:
        ending.begin_transaction()
        send(ending, "transactions", value)
        end(30)
    # As if the group had read four records that the survivor has missed.
    consumer = Consumer({**SERVERS, "group.id": "ahead"})
    consumer.commit(offsets=[TopicPartition("kept", 0, 5)], asynchronous=False)
    consumer.close()
    # Closes the segment with the first two records, which is older than segment.ms by now.
    time.sleep(0.2)
    send(producer, "compacted", "other", "other key")


def leave_open():
    producers = [transactional("a", 8_000), transactional("b", 600_000)]
    for producer in producers:
        producer.begin_transaction()
        send(producer, "transactions", "open")
    os._exit(0)


def read():
    settings = {"group.id": sys.argv[3], "isolation.level": "read_committed", "auto.offset.reset": "error"}
    consumer = Consumer({**SERVERS, **settings})
    # The group "ahead" reads "kept" from its committed offset.
    resumed = ["kept"] if sys.argv[3] == "ahead" else []
    consumer.assign([TopicPartition(topic, 0) if topic in resumed else TopicPartition(topic, 0, 0) for topic in LAST_VALUES])
    values = {topic: [] for topic in LAST_VALUES}
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline and any(last not in values[topic] for topic, last in LAST_VALUES.items()):
        message = consumer.poll(0.2)
        if message is not None:
            assert message.error() is None, message.error()
            values[message.topic()].append(message.value().decode().strip())
    consumer.close()
    print(json.dumps(values))


{"write": write, "open": leave_open, "read": read}[sys.argv[2]]()
