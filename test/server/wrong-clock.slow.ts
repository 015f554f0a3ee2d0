import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLIENT_ID, Driver } from '../../sim/recovery/driver.ts';
import { PAYMENTS, pay } from '../../sim/recovery/payments.ts';
import { NODES, RecoveryCluster } from '../../sim/recovery/recovery-cluster.ts';
import { produce } from '../../sim/restore/sim-consumer.ts';
import { SimProducer } from '../../sim/restore/sim-producer.ts';
import { Trace } from '../../sim/run/trace.ts';
import { SimWorld } from '../../sim/world/host.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { ApiKey, batchHeader, buildBatch, loadApi } from '../../src/protocol/index.ts';

const DAY_MS = 86_400_000;

test('a node whose clock is behind stamps offsets, transactions, records and tombstones with the time of the majority', async () => {
  for (const key of Object.values(ApiKey)) await loadApi(key);
  const world = new SimWorld(1, [...NODES, CLIENT_ID], { usualUs: 100, usMax: 2_000 });
  const cluster = new RecoveryCluster(world, new Trace(), assert.ifError);
  const driver = new Driver(world, cluster);
  world.machine(1).jumpWallClock(-30 * DAY_MS);
  await driver.start(NODES);
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '100', 'message.timestamp.type': 'LogAppendTime' };
  await driver.on(1, (server) => server.createTopics([PAYMENTS, { name: 'latest', partitions: 1, configs }]));
  const commitOffset = () =>
    driver.asClient(NODES, 'an offset is committed', async (client) => {
      const producer = new SimProducer(client, 'payer', 2);
      await producer.start();
      await pay(producer, 1);
      await producer.end(true);
    });
  await commitOffset();
  const topics = [CONSUMER_OFFSETS, TRANSACTION_STATE, 'latest'];
  const moves = topics.map((topic) => ({ topic, partition: 0, replicas: [1] }));
  await driver.on(1, ({ parts }) => parts.node.controller.reassign(moves));
  await driver.until(
    () => topics.every((topic) => `${cluster.replica(1, topic)?.status.membership.voters}` === '1'),
    'the moves end',
  );
  const batchAt = async (topic: string, offset: number): Promise<Buffer> =>
    driver.on(1, async () => Buffer.concat((await cluster.replica(1, topic)!.read(offset, 1, true, false)).buffers));

  await world.runFor(2_000_000);
  cluster.kill(3);
  await world.runFor(20_000_000);
  const ends = topics.map((topic) => cluster.replica(1, topic)!.status.logEndOffset);
  const sinceMs = world.machine(2).clock.wallMs() - 1_000;
  await commitOffset();
  await driver.asClient([1], 'tombstones are written', async (client) => {
    for (const key of ['a', 'b']) {
      await produce(client, { topic: 'latest', partition: 0 }, buildBatch([{ key: Buffer.from(key), value: null }]));
      await client.sleep(20_000);
    }
  });
  for (const [at, topic] of topics.entries()) {
    const earlyMs = sinceMs - batchHeader.maxTimestamp(await batchAt(topic, ends[at]!), 0);
    assert.ok(earlyMs <= 0, `${topic} is stamped ${earlyMs} ms early`);
  }
  const tombstone = await batchAt('latest', 0);
  assert.ok(batchHeader.hasDeleteHorizon(tombstone, 0));
  assert.ok(batchHeader.baseTimestamp(tombstone, 0) >= sinceMs + DAY_MS);
});
