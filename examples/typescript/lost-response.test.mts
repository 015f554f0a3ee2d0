import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startTestServer } from 'chronik-stream/testing';
import { Kafka } from 'kafkajs';

for (const idempotent of [false, true])
  test(`a lost response, idempotent: ${idempotent}`, async () => {
    await using kafka = await startTestServer({ topics: ['orders'] });
    await kafka.addFault({ api: 'Produce', topic: 'orders', action: 'lose-response', times: 1 });

    const producer = new Kafka({ brokers: kafka.brokers }).producer({ idempotent });
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'order 1' }] });
    await producer.disconnect();

    assert.equal((await kafka.records('orders')).length, idempotent ? 1 : 2);
  });
