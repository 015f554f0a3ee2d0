"""Logs in with each line of standard input (see compat/protocol/logins.ts), writes a record and reads it back.

The argument names the client: confluent-kafka, kafka-python or aiokafka.
"""

import asyncio
import ssl
import sys

TOPIC = "logins"
SECONDS = 15


def settings(protocol, mechanism, user, password, ca, own):
    """What librdkafka calls them."""
    config = {"security.protocol": protocol}
    if protocol.endswith("SSL"):
        config["ssl.ca.location"] = ca
    if own:
        config |= {"ssl.certificate.location": own, "ssl.key.location": own}
    if mechanism:
        config |= {"sasl.mechanism": mechanism, "sasl.username": user, "sasl.password": password}
    return config


def confluent(name, bootstrap, *login):
    from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition

    problems = []

    def failed(error):
        if error.code() == KafkaError._AUTHENTICATION:
            problems.append(error.str())

    config = {"bootstrap.servers": bootstrap, "error_cb": failed, **settings(*login)}
    places = []
    producer = Producer(config)
    producer.produce(TOPIC, name, partition=0, on_delivery=lambda error, message: places.append(error or message))
    for _ in range(SECONDS * 10):
        producer.poll(0.1)
        if problems:
            raise RuntimeError(problems[0])
        if places:
            break
    consumer = Consumer({**config, "group.id": "logins"})
    consumer.assign([TopicPartition(TOPIC, 0, places[0].offset())])
    message = consumer.poll(SECONDS)
    consumer.close()
    return message.value().decode()


def context(protocol, ca, own):
    if not protocol.endswith("SSL"):
        return None
    made = ssl.create_default_context(cafile=ca)
    if own:
        made.load_cert_chain(own)
    return made


def kafka_python(name, bootstrap, protocol, mechanism, user, password, ca, own):
    from kafka import KafkaConsumer, KafkaProducer, TopicPartition

    config = {"bootstrap_servers": bootstrap, "security_protocol": protocol, "ssl_context": context(protocol, ca, own)}
    if mechanism:
        config |= {"sasl_mechanism": mechanism, "sasl_plain_username": user, "sasl_plain_password": password}
    producer = KafkaProducer(**config, max_block_ms=SECONDS * 1000)
    sent = producer.send(TOPIC, name.encode(), partition=0).get(SECONDS)
    producer.close()
    consumer = KafkaConsumer(**config, consumer_timeout_ms=SECONDS * 1000)
    consumer.assign([TopicPartition(TOPIC, 0)])
    consumer.seek(TopicPartition(TOPIC, 0), sent.offset)
    value = next(consumer).value.decode()
    consumer.close()
    return value


async def aio(name, bootstrap, protocol, mechanism, user, password, ca, own):
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

    config = {"bootstrap_servers": bootstrap, "security_protocol": protocol, "ssl_context": context(protocol, ca, own)}
    if mechanism:
        config |= {"sasl_mechanism": mechanism, "sasl_plain_username": user, "sasl_plain_password": password}
    producer = AIOKafkaProducer(**config)
    try:
        await producer.start()
        sent = await producer.send_and_wait(TOPIC, name.encode(), partition=0)
    finally:
        await producer.stop()
    consumer = AIOKafkaConsumer(**config)
    try:
        await consumer.start()
        consumer.assign([TopicPartition(TOPIC, 0)])
        consumer.seek(TopicPartition(TOPIC, 0), sent.offset)
        return (await asyncio.wait_for(consumer.getone(), SECONDS)).value.decode()
    finally:
        await consumer.stop()


CLIENTS = {
    "confluent-kafka": confluent,
    "kafka-python": kafka_python,
    "aiokafka": lambda *arguments: asyncio.run(aio(*arguments)),
}

for line in sys.stdin:
    name, *arguments = line.rstrip("\n").split("\t")
    try:
        value = CLIENTS[sys.argv[1]](name, *arguments)
        print(name, "ok" if value == name else f"read {value}", sep="\t", flush=True)
    except Exception as error:  # noqa: BLE001
        print(name, f"{type(error).__name__}: {error}".replace("\n", " "), sep="\t", flush=True)
