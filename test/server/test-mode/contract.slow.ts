// The contract of docs/testing.md, with generated tests that share one cluster and its running clients.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Partitioners } from 'kafkajs';
import { SeededRandom } from '../../../sim/world/random.ts';
import { randomBelow } from '../../../src/base/index.ts';
import { startTestCluster, startTestServer, type TestCluster } from '../../../src/server/testing.ts';
import { eventually, PATIENCE_MS } from '../../support/patience.ts';
import { AssignedReader } from './assigned-reader.ts';
import { kafkajs, values } from './support.ts';

const TESTS = Number(process.env['CONTRACT_TESTS'] ?? 12);
const SEED = Number(process.env['CONTRACT_SEED'] ?? 1);
const topics = [{ name: 'orders', partitions: 2 }];
const settings = { 'raft.heartbeat.interval.ms': 30, 'raft.election.timeout.ms': 300 };

/** Starts at the end and has no committed offset after a reset, which is the easiest way to miss a record. */
async function subscriber(kafka: TestCluster) {
  const options = { groupId: 'billing', heartbeatInterval: 20, maxWaitTimeInMs: 20, rebalanceTimeout: 1_000 };
  const consumer = kafkajs(kafka).consumer(options);
  const seen: string[] = [];
  await consumer.subscribe({ topic: 'orders' });
  const run = () => consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) });
  // It gives up if it looks for its coordinator just when the node is down.
  consumer.on(consumer.events.CRASH, ({ payload }) => void (payload.restart || setTimeout(run, 100)));
  await run();
  await kafka.waitForGroup('billing', { members: 1, timeoutMs: PATIENCE_MS });
  return { seen, [Symbol.asyncDispose]: () => consumer.disconnect() };
}

async function check(kafka: TestCluster): Promise<void> {
  const random = new SeededRandom(SEED);
  const pick = <Item>(items: readonly Item[]): Item => items[randomBelow(random, items.length)]!;
  const nodes = kafka.brokers.map((_, index) => index + 1);
  await using subscribed = await subscriber(kafka);
  const readers = [new AssignedReader(kafka, 0), new AssignedReader(kafka, 1)];
  const producer = kafkajs(kafka).producer({
    transactionalId: 'shop',
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await using stack = new AsyncDisposableStack();
  stack.defer(() => producer.disconnect());
  for (const reader of readers) stack.defer(() => reader.close());
  await producer.connect();
  await Promise.all(readers.map((reader) => reader.read()));

  const disturbances: Record<string, () => Promise<unknown>> = {
    nothing: async () => {},
    slowOffsets: () => kafka.addFault({ api: pick(['OffsetFetch', 'ListOffsets']), action: 'delay', ms: 30, times: 2 }),
    pendingCommit: () => kafka.addFault({ api: 'OffsetCommit', action: 'delay', ms: 1_000_000 }),
    lostFetch: () => kafka.addFault({ api: 'Fetch', clientId: 'kafkajs', action: 'lose-response', times: 1 }),
    rebalance: () => kafka.waitForGroup('billing', { timeoutMs: PATIENCE_MS }).then(() => kafka.rebalance('billing')),
    restart: () => kafka.restartNode(pick(nodes)),
    ...(nodes.length > 1 && {
      move: () => kafka.moveLeader({ topic: 'orders', partition: pick([0, 1]) }),
      kill: () => kafka.killNode(pick(nodes)),
    }),
  };
  const history: string[] = [];
  for (let number = 0; number < TESTS; number++) {
    const where = `seed ${SEED}, test ${number}, after ${history.slice(-3).join(', ')}`;
    const written = Array.from({ length: 1 + randomBelow(random, 4) }, (_, index) => `${number}.${index}`);
    const records = written.map((value) => ({ value, partition: pick([0, 1]) }));
    if (pick([true, false])) await kafka.produce('orders', records);
    else {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages: records });
      await transaction.commit();
    }
    assert.deepEqual((await values(kafka)).sort(), written, where);
    assert.deepEqual((await Promise.all(readers.map((reader) => reader.read()))).flat().sort(), written, where);
    await eventually(() => subscribed.seen.length >= written.length, `the records in ${where}`);
    await kafka.waitForGroup('billing', { until: 'no-lag', timeoutMs: PATIENCE_MS });
    assert.deepEqual(subscribed.seen.splice(0).sort(), written, where);

    const [name, disturb] = pick(Object.entries(disturbances));
    history.push(name);
    await disturb();
    await kafka.reset();
  }
}

test('running clients get the records of each test once, from one node', async () => {
  await using kafka = await startTestServer({ topics });
  await check(kafka);
});

test('running clients get the records of each test once, from three nodes', async () => {
  await using kafka = await startTestCluster({ topics, settings });
  await check(kafka);
});

test('a reader whose search for a position fails once does not go on at its offset of the last test', async () => {
  await using kafka = await startTestServer({ topics });
  const reader = new AssignedReader(kafka, 0);
  using stack = new DisposableStack();
  stack.defer(() => reader.close());
  await kafka.produce('orders', [{ value: '0.0', partition: 0 }]);
  assert.deepEqual(await reader.read(), ['0.0']);
  await kafka.reset();

  await kafka.produce('orders', [{ value: '1.0', partition: 0 }]);
  const fault = {
    api: 'ListOffsets',
    clientId: 'assigned',
    action: 'error',
    error: 'NOT_LEADER_OR_FOLLOWER',
    times: 1,
  } as const;
  await kafka.addFault(fault);
  assert.deepEqual(await reader.read(), ['1.0']);
});

test('a reader does not go on at its offset of the last test if its partition has no leader during the reset', async () => {
  await using kafka = await startTestCluster({ topics });
  const reader = new AssignedReader(kafka, 0);
  using stack = new DisposableStack();
  stack.defer(() => reader.close());
  // At most one of two nodes is the controller, whose election the reset would wait for.
  for (const node of [1, 2]) {
    await kafka.moveLeader({ topic: 'orders', partition: 0, node });
    await kafka.produce('orders', [{ value: `${node}.0`, partition: 0 }]);
    assert.deepEqual(await reader.read(), [`${node}.0`]);
    await kafka.killNode(node);
    await kafka.reset();
  }
  await kafka.produce('orders', [{ value: '3.0', partition: 0 }]);
  assert.deepEqual(await reader.read(), ['3.0']);
});
