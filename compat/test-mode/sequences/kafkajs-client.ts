// A client for run.ts. kafkajs has no consumers without a group.
import { createInterface } from 'node:readline';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 200 };
const kafka = new Kafka({ brokers: process.argv[2]!.split(','), logLevel: logLevel.NOTHING, retry });
const options = { idempotent: true, maxInFlightRequests: 1, retry, createPartitioner: Partitioners.DefaultPartitioner };
const [plain, transactional] = [kafka.producer(options), kafka.producer({ ...options, transactionalId: 'shop' })];
await Promise.all([plain.connect(), transactional.connect()]);

// Both have the same client id.
console.log('ready billing audit');
for (const groupId of ['billing', 'audit']) {
  const consumer = kafka.consumer({ groupId, heartbeatInterval: 100, maxWaitTimeInMs: 100, retry });
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async ({ message }) => console.log(`got ${groupId} ${message.value}`) });
}

for await (const line of createInterface(process.stdin)) {
  const [how, ...values] = line.split(' ');
  const transaction = how === 'commit' ? await transactional.transaction() : undefined;
  // One partition at a time: its retries repeat the partitions that have succeeded, with new sequence numbers.
  for (const [index, value] of values.entries())
    await (transaction ?? plain).send({ topic: 'orders', messages: [{ value, partition: index % 2 }] });
  await transaction?.commit();
  console.log('done');
}
process.exit();
