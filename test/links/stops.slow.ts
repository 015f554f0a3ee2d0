import assert from 'node:assert/strict';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  alterLink,
  changeSettings,
  commitOffsets,
  committedOffsets,
  createTopics,
  deleteRecordsBefore,
  deleteTopics,
  KafkaClient,
  ResourceType,
  sendRecords,
} from '../../src/client/index.ts';
import { createPartitionsApi } from '../../src/protocol/generated/create-partitions.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { end, LINK, link, read, type Side, startSide, until, untilCopied, untilPartition, write } from './support.ts';

const FAST = { settings: { 'link.sync.interval.ms': 100 } };

const untilStopped = (target: Side, topic: string) => untilPartition(target, topic, ({ state }) => state === 'stopped');

async function pause(target: Side, topic: string): Promise<void> {
  await alterLink(target.client, LINK, 'pause');
  await untilPartition(target, topic, ({ state }) => state === 'paused');
}

function deleteBefore({ client }: Side, topic: string, offset: number): Promise<unknown> {
  return deleteRecordsBefore(client, [{ topic, partition: 0, before: 0, after: offset, records: offset }]);
}

test('a copy stops for good at the offset where its source has lost records, also after a restart', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-link-'));
  t.after(() => rm(folder, { recursive: true }));
  const port = await freePort();
  const start = async (name: string) => {
    const server = await Chronik.start({
      host: '127.0.0.1',
      port,
      storage: { folder: join(folder, name) },
      topics: ['orders'],
    });
    const client = new KafkaClient([{ host: '127.0.0.1', port }]);
    const stop = (): Promise<void> => {
      client.close();
      return server.stop();
    };
    t.after(stop);
    return { client, addresses: [server.bootstrapServers], stop };
  };
  await using target = await startSide(FAST);
  let source = await start('ahead');
  await write(source, 'orders', ['a', 'b']);
  await source.stop();
  await cp(join(folder, 'ahead'), join(folder, 'behind'), { recursive: true });
  source = await start('ahead');
  await write(source, 'orders', ['c', 'd']);
  await link(source, target);
  await untilCopied(target, 'orders', 4);
  const commit = (after: number) => commitOffsets(source.client, 'billing', 'orders', [{ partition: 0, after }]);
  const reaches = (offset: number) =>
    eventually(async () => (await committedOffsets(target.client, 'billing'))[0]?.committed === offset, `${offset}`);
  await commit(3);
  await reaches(3);
  await source.stop();
  await target.cluster.stopNode(1);

  // A replica without the last records leads in a later epoch, and grows beyond the end of the copy.
  await (await start('behind')).stop();
  source = await start('behind');
  await write(source, 'orders', ['x']);
  await write(source, 'orders', ['y']);
  await write(source, 'orders', ['z']);
  await commit(5);
  await target.cluster.startNode(1);
  const { reason, stopOffset, endOffset, message } = await untilStopped(target, 'orders');
  assert.deepEqual({ reason, stopOffset, endOffset }, { reason: 'truncated', stopOffset: 2, endOffset: 4 });
  assert.match(message!, /from offset 2 on/);
  // The group has read x, y and z, but perhaps not c and d.
  await reaches(2);

  await alterLink(target.client, LINK, 'promote', { quietMs: 0, acceptsGaps: true });
  await until(target, ({ waitingFor }) => waitingFor?.startsWith('orders-0: the source has lost'));
  await source.stop();
  await target.cluster.stopNode(1);
  await target.cluster.startNode(1);
  assert.equal((await untilStopped(target, 'orders')).reason, 'truncated');
  const [ended] = (await end(target, 'failover')).topics[0]!.partitions;
  assert.deepEqual([ended!.lagRecords, ended!.reason, ended!.stopOffset], [-1, 'truncated', 2]);
  assert.deepEqual(await write(target, 'orders', ['e']), [4]);
});

test('a copy stops when its source is created again, and starts anew when it is deleted', async () => {
  await using source = await startSide({ topics: ['orders'] });
  await using target = await startSide(FAST);
  await write(source, 'orders', ['a']);
  await link(source, target);
  await untilCopied(target, 'orders', 1);
  await deleteTopics(source.client, ['orders']);
  await createTopics(source.client, [{ name: 'orders', partitions: 1, replicationFactor: -1, settings: [] }]);
  for (const value of ['x', 'y']) await write(source, 'orders', [value]);
  const { reason, endOffset } = await untilStopped(target, 'orders');
  assert.deepEqual({ reason, endOffset }, { reason: 'recreated', endOffset: 1 });
  await deleteTopics(target.client, ['orders']);
  await untilCopied(target, 'orders', 2);
  assert.deepEqual(await read(target, 'orders'), await read(source, 'orders'));
});

test('a copy follows the log start, stops at records that were deleted first, and continues if gaps are accepted', async () => {
  await using source = await startSide({ topics: ['orders', 'emptied'] });
  await using target = await startSide(FAST);
  for (const topic of ['orders', 'emptied']) await write(source, topic, ['a', 'b', 'c']);
  await deleteBefore(source, 'orders', 1);
  await deleteBefore(source, 'emptied', 3);
  await link(source, target);
  await untilPartition(target, 'emptied', ({ startOffset, endOffset }) => startOffset === 3 && endOffset === 3);
  await untilPartition(target, 'orders', ({ startOffset, endOffset }) => startOffset === 1 && endOffset === 3);
  await pause(target, 'orders');
  await write(source, 'orders', ['d', 'e', 'f']);
  await deleteBefore(source, 'orders', 5);
  await alterLink(target.client, LINK, 'resume');
  const { reason, stopOffset, message } = await untilStopped(target, 'orders');
  assert.deepEqual({ reason, stopOffset }, { reason: 'deleted', stopOffset: 3 });
  assert.match(message!, /offsets 3 to 4/);
  assert.equal((await read(target, 'orders')).length, 2);

  await alterLink(target.client, LINK, 'resume', { acceptsGaps: true });
  await untilPartition(target, 'orders', ({ state, startOffset }) => state === 'copying' && startOffset === 5);
  assert.deepEqual(await read(target, 'orders'), await read(source, 'orders'));
});

for (const [deleteRetentionMs, outcome] of [
  [1, 'stops'],
  [86_400_000, 'continues'],
] as const) {
  test(`a copy that was behind ${outcome} at a gap of compaction if delete.retention.ms is ${deleteRetentionMs}`, async () => {
    const configs = {
      'cleanup.policy': 'compact',
      'max.compaction.lag.ms': 50,
      'delete.retention.ms': deleteRetentionMs,
    };
    await using source = await startSide({
      settings: { 'log.cleaner.backoff.ms': 20 },
      topics: [{ name: 'stock', configs }],
    });
    await using target = await startSide(FAST);
    await write(source, 'stock', ['kept', 'deleted']);
    await link(source, target);
    await untilCopied(target, 'stock', 2);
    await pause(target, 'stock');
    await sendRecords(source.client, { topic: 'stock', partition: 0 }, [
      { key: Buffer.from('deleted'), value: null, timestamp: Date.now() },
    ]);
    // A tombstone is removed by the second pass, and each pass needs new records.
    let last = 0;
    await eventually(async () => {
      [last] = (await write(source, 'stock', ['busy'])) as [number];
      const records = await read(source, 'stock');
      return !records.some((each) => each.startsWith(outcome === 'stops' ? '2:' : '3:'));
    }, 'the source compacts');
    await alterLink(target.client, LINK, 'resume');
    if (outcome === 'continues') await untilCopied(target, 'stock', last + 1);
    else {
      const { reason, stopOffset } = await untilStopped(target, 'stock');
      assert.deepEqual({ reason, stopOffset }, { reason: 'tombstones', stopOffset: 2 });
    }
  });
}

for (const change of [
  ['delete.retention.ms', '86400000'],
  ['cleanup.policy', 'delete'],
] as const) {
  test(`a copy that has missed a tombstone stops although the source has set ${change.join('=')} since`, async () => {
    const configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 50, 'delete.retention.ms': 1 };
    const settings = { 'log.cleaner.backoff.ms': 20 };
    await using source = await startSide({ settings, topics: [{ name: 'stock', configs }] });
    await using target = await startSide(FAST);
    await write(source, 'stock', ['kept', 'deleted']);
    await link(source, target);
    await untilCopied(target, 'stock', 2);
    await pause(target, 'stock');
    const tombstone = { key: Buffer.from('deleted'), value: null, timestamp: Date.now() };
    await sendRecords(source.client, { topic: 'stock', partition: 0 }, [tombstone]);
    await eventually(async () => {
      await write(source, 'stock', ['busy']);
      return !(await read(source, 'stock')).some((each) => each.startsWith('2:'));
    }, 'the source compacts');
    const resource = { resourceType: ResourceType.Topic, resourceName: 'stock' };
    await changeSettings(source.client, resource, [change], []);
    await alterLink(target.client, LINK, 'resume');
    const { reason, stopOffset } = await untilPartition(
      target,
      'stock',
      ({ state, endOffset }) => state === 'stopped' || endOffset > 2,
    );
    assert.deepEqual({ reason, stopOffset }, { reason: 'tombstones', stopOffset: 2 });
  });
}

test('a transaction whose marker was in an accepted gap does not stay open', async () => {
  await using source = await startSide({ topics: ['orders'] });
  await using target = await startSide(FAST);
  const port = Number(source.addresses[0]!.split(':')[1]);
  const [first, second] = [
    await TransactionalClient.start(port, 'a', 2),
    await TransactionalClient.start(port, 'b', 2),
  ];
  const third = await TransactionalClient.start(port, 'c', 2);
  using _ = { [Symbol.dispose]: () => [first, second, third].map((each) => each.close()) };
  for (const producer of [first, second]) await producer.produce('orders', 0, 'aborted');
  // The third keeps the copy from getting the markers of the others.
  await third.produce('orders', 0, 'committed');
  for (const producer of [second, first]) await producer.end(false);
  await link(source, target, { acceptsGaps: true });
  await untilCopied(target, 'orders', 2);
  await pause(target, 'orders');
  await third.end(true);
  const [last] = await write(source, 'orders', ['plain']);
  await eventually(async () => (await read(source, 'orders')).length === 2, 'the markers');
  await deleteBefore(source, 'orders', 4);
  await alterLink(target.client, LINK, 'resume');
  await untilPartition(target, 'orders', ({ startOffset, endOffset }) => startOffset === 4 && endOffset > last!);
  assert.deepEqual(await read(target, 'orders'), await read(source, 'orders'));
});

test('a partition that the source adds stops if it loses records before its first fetch', async () => {
  await using source = await startSide();
  await using target = await startSide(FAST);
  await createTopics(source.client, [{ name: 'orders', partitions: 1, replicationFactor: -1, settings: [] }]);
  await write(source, 'orders', ['a', 'b']);
  await deleteBefore(source, 'orders', 1);
  await link(source, target);
  await untilCopied(target, 'orders', 2);
  await pause(target, 'orders');
  const topics = [{ name: 'orders', count: 2, assignments: null }];
  await source.client.ask(createPartitionsApi, { topics, timeoutMs: 30_000, validateOnly: false }, 2);
  await write(source, 'orders', ['c', 'd', 'e'], 1);
  await deleteRecordsBefore(source.client, [{ topic: 'orders', partition: 1, before: 0, after: 2, records: 2 }]);
  await alterLink(target.client, LINK, 'resume');
  const stopped = await untilPartition(target, 'orders', ({ state }) => state === 'stopped', 1);
  assert.match(stopped.message!, /deleted offsets 0 to 1 before they were copied/);
  await deleteTopics(target.client, ['orders']);
  await untilCopied(target, 'orders', 3, 1);
});
