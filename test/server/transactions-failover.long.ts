import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, logLevel, type Producer } from 'kafkajs';
import { startTestCluster } from '../../src/server/testing.ts';

const PARTITIONS = [0, 1, 2];

/** Writes a value to all partitions in a transaction. True: it is committed. */
async function write(producer: Producer, value: string): Promise<boolean> {
  const transaction = await producer.transaction();
  try {
    // One partition at a time: when leaders change, kafkajs repeats or forgets partitions of a request to several brokers.
    for (const partition of PARTITIONS) await transaction.send({ topic: 'orders', messages: [{ partition, value }] });
    await transaction.commit();
    return true;
  } catch {
    await transaction.abort().catch(() => {});
    return false;
  }
}

test('transactions are visible completely or not at all while each node of a cluster is stopped once', async () => {
  await using cluster = await startTestCluster({ topics: [{ name: 'orders', partitions: PARTITIONS.length }] });
  const kafka = new Kafka({
    brokers: cluster.bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 50, retries: 30 },
  });
  const producer = kafka.producer({ transactionalId: 'tx', maxInFlightRequests: 1, idempotent: true });
  await producer.connect();
  const committed = new Set<string>();
  let sent = 0;
  const writeSome = async (): Promise<void> => {
    for (let wanted = committed.size + 5; committed.size < wanted; sent++) {
      if (await write(producer, `${sent}`)) committed.add(`${sent}`);
    }
  };
  await writeSome();
  for (const nodeId of [1, 2, 3]) {
    const stopped = cluster.stopNode(nodeId);
    await writeSome();
    await stopped;
    await writeSome();
    await cluster.startNode(nodeId);
  }
  assert.equal(await write(producer, 'last'), true);
  await producer.disconnect();

  const read = PARTITIONS.map((): string[] => []);
  const consumer = kafka.consumer({ groupId: 'readers', readUncommitted: false });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await new Promise<void>((resolve, reject) => {
    const eachMessage = async ({ partition, message }: { partition: number; message: { value: Buffer | null } }) => {
      read[partition]!.push(String(message.value));
      if (read.every((values) => values.includes('last'))) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  for (const values of read) {
    assert.deepEqual(values, read[0], 'all partitions have the same transactions');
    assert.equal(new Set(values).size, values.length, 'each once');
    for (const value of committed) assert.ok(values.includes(value), `transaction ${value} is there`);
  }
});
