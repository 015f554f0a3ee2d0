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
  // With several nodes it sometimes joins twice at once, and then waits for its other self until a timeout.
  const timeouts = { sessionTimeout: 10_000, rebalanceTimeout: 2_000 };
  const consumer = kafka.consumer({ groupId, ...timeouts, heartbeatInterval: 100, maxWaitTimeInMs: 100, retry });
  await consumer.subscribe({ topic: 'orders' });
  const run = () =>
    consumer.run({ eachMessage: async ({ message }) => console.log(`got ${groupId} ${message.value}`) });
  // It gives up if it looks for its coordinator just when the node is down.
  consumer.on(consumer.events.CRASH, ({ payload }) => void (payload.restart || setTimeout(run, 100)));
  await run();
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
