"""Consumers of librdkafka in known states: consumers.py BOOTSTRAP STATE... See states.ts. Ends with its input."""
import os
import sys
import threading
import time

from confluent_kafka import Consumer, TopicPartition

bootstrap, states = sys.argv[1], sys.argv[2:]


def consume(state, seconds=float('inf')):
    """Runs one consumer until it crashes or stops, or for `seconds`."""
    name = f'librdkafka-{state}'
    settings = {'bootstrap.servers': bootstrap, 'group.id': name, 'log_level': 3}
    if state != 'new':
        settings['auto.offset.reset'] = 'earliest'
    if state == 'crashing':
        # By default the offset of a record is stored before the application has processed it.
        settings['enable.auto.offset.store'] = False
    consumer = Consumer(settings)
    consumer.subscribe([name])
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        message = consumer.poll(0.5)
        if message is None or message.error():
            continue
        if message.value() == b'poison':
            if state in ('crashing', 'stopped'):
                break
            if state == 'stuck':
                threading.Event().wait()
            if state == 'paused':
                consumer.pause([TopicPartition(name, message.partition())])
        if state == 'crashing':
            consumer.store_offsets(message)
        if state == 'slow':
            time.sleep(1)
    consumer.close()


def repeat(state, seconds=float('inf')):
    while True:
        consume(state, seconds)
        time.sleep(5)


def start(target, *parameters):
    threading.Thread(target=target, args=parameters, daemon=True).start()


for each in states:
    if each == 'crashing':
        start(repeat, each)
    else:
        start(consume, each)
    if each == 'rebalancing':
        start(repeat, each, 8)
print('started', flush=True)
sys.stdin.read()
os._exit(0)
