"""An idempotent producer and a group's consumer with librdkafka's default timeouts and backoffs.

rdkafka_numbers.py TOPIC: writes numbered records until "finish" on standard input, then reads the topic anew. Prints JSON as
rdkafka_load.py does; `failed` counts the records that were refused, lost, stored twice, or never reached the consumer.
"""

import collections
import json
import sys
import threading
import time

from common import BOOTSTRAP, SECURITY
from confluent_kafka import Consumer, KafkaError, Producer

TOPIC = sys.argv[1]
PAUSE_SECONDS = 0.02
END_SECONDS = 120
COMMON = {**SECURITY, "bootstrap.servers": BOOTSTRAP}


class Load:
    def __init__(self):
        self.waiting = {}
        self.sent = self.failed = 0
        self.acked, self.read = set(), set()
        self.longest = 0.0
        self.error = ""
        self.stopping = threading.Event()

    def delivered(self, error, message):
        number = int(message.value())
        self.longest = max(self.longest, time.monotonic() - self.waiting.pop(number))
        if error is None:
            self.acked.add(number)
        else:
            self.fail(1, str(error))

    def fail(self, count, reason):
        if count:
            self.failed += count
            self.error = f"{count} {reason}"

    def report(self, kind):
        """A gap is the time for which a record waits for its acknowledgement."""
        gap = time.monotonic() - next(iter(self.waiting.values()), time.monotonic())
        facts = {"sent": self.sent, "acked": len(self.acked), "failed": self.failed, "read": len(self.read), "error": self.error}
        gaps = {"gapMs": round(1000 * gap), "longestGapMs": round(1000 * max(gap, self.longest))}
        print(json.dumps({kind: {**facts, **gaps, "behind": len(self.acked - self.read)}}), flush=True)

    def obey(self):
        for line in sys.stdin:
            if line.strip() == "finish":
                break
            self.longest = 0.0
        self.stopping.set()

    def run(self):
        producer = Producer({**COMMON, "enable.idempotence": True})
        consumer = Consumer({**COMMON, "group.id": TOPIC, "auto.offset.reset": "earliest"})
        consumer.subscribe([TOPIC])
        print(json.dumps({"ready": True}), flush=True)
        end = reported = 0
        while not end or ((self.waiting or self.acked - self.read) and time.monotonic() < end):
            if not self.stopping.is_set():
                self.waiting[self.sent] = time.monotonic()
                producer.produce(TOPIC, str(self.sent), str(self.sent), on_delivery=self.delivered)
                self.sent += 1
            elif not end:
                end = time.monotonic() + END_SECONDS
            producer.poll(0)
            self.read.update(int(each.value()) for each in consumer.consume(10_000, PAUSE_SECONDS) if not each.error())
            if time.monotonic() - reported > 0.25:
                reported = time.monotonic()
                self.report("stat")
        consumer.close()


def stored():
    consumer = Consumer({**COMMON, "group.id": f"{TOPIC}-again", "auto.offset.reset": "earliest", "enable.partition.eof": True})
    unread = set(consumer.list_topics(TOPIC, END_SECONDS).topics[TOPIC].partitions)
    consumer.subscribe([TOPIC])
    counts = collections.Counter()
    end = time.monotonic() + END_SECONDS
    while unread and time.monotonic() < end:
        for message in consumer.consume(10_000, 0.5):
            if not message.error():
                counts[int(message.value())] += 1
            elif message.error().code() == KafkaError._PARTITION_EOF:
                unread.discard(message.partition())
    consumer.close()
    return counts


load = Load()
threading.Thread(target=load.obey, daemon=True).start()
load.run()
counts = stored()
load.fail(len(load.waiting), "were never acknowledged")
load.fail(len(load.acked - load.read), "did not reach the consumer")
load.fail(sum(counts.values()) - len(counts), "were stored twice")
load.fail(len(load.acked - counts.keys()), "were lost")
load.report("finished")
