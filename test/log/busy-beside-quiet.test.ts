import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { CountedNode } from './counted-node.ts';
import { readAll } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const THROUGH_WAL = { directSegmentWrites: () => false };

function partitions(node: CountedNode, count: number) {
  return Promise.all(Array.from({ length: count }, (_, at) => node.partition(at + 1)));
}

test('producers go on while a checkpoint syncs, and the next one syncs what they wrote', async () => {
  const node = await new CountedNode({}, { ...THROUGH_WAL, tailBytesMax: 1 << 16, walBytesMax: 16 << 20 }).open();
  await node.fill(1, 100);
  await node.flush();
  const stuck = Promise.withResolvers<void>();
  node.delay = (operation, path) => (operation === 'sync' && path.endsWith('.log') ? stuck.promise : undefined);
  const checkpoint = node.manager.checkpoint();
  await settle();
  void node.fill(64, 5_000);
  await settle();
  assert.equal(node.log.highWatermark, 65);
  stuck.resolve();
  await checkpoint;
  await node.manager.checkpoint();
  await node.restart('power loss');
  assert.equal((await readAll(node.log)).length, 65);
});

test('direct writes wait for a slow checkpoint at the size of the WAL, since a replay holds them in memory', async () => {
  const node = await new CountedNode().open();
  const stuck = Promise.withResolvers<void>();
  node.delay = (_operation, path) => (path.startsWith('checkpoint') ? stuck.promise : undefined);
  const filling = node.fill(200, 50_000);
  await settle();
  assert.ok(node.manager.metrics.directSegmentBytes > 2e6 && node.log.sizeBytes < 6e6, `${node.log.sizeBytes} bytes`);
  stuck.resolve();
  await filling;
});

test('commits that wait for a checkpoint see no progress in the reads of consumers', async () => {
  const node = await new CountedNode().open();
  const stuck = Promise.withResolvers<void>();
  const other = await node.partition(1);
  await other.append();
  await other.log.closeSegment();
  node.delay = (_operation, path) => (path.startsWith('checkpoint') ? stuck.promise : undefined);
  const filling = node.fill(200, 50_000);
  await settle();
  const [before] = node.manager.awaitedDiskWork;
  for (let count = 0; count < 300; count++) await readAll(other.log);
  assert.ok(before !== undefined && node.manager.awaitedDiskWork[0] === before, 'reads are no progress');
  stuck.resolve();
  await filling;
});

test('commits that wait for a checkpoint of many files see the progress of its syncs', async () => {
  const node = await new CountedNode({}, { clock: systemClock }).open();
  const quiet = await partitions(node, 150);
  await Promise.all(quiet.map((each) => each.append()));
  for (const { log } of quiet) await log.closeSegment();
  const [first, stuck] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  node.delay = (operation, path) => {
    if (operation !== 'sync') return undefined;
    return /^orders-[1-9]/.test(path) ? first.promise : path.startsWith('checkpoint') ? stuck.promise : undefined;
  };
  const filling = node.fill(200, 50_000);
  await settle();
  const [before] = node.manager.awaitedDiskWork;
  first.resolve();
  await settle();
  assert.ok(![undefined, before].includes(node.manager.awaitedDiskWork[0]));
  stuck.resolve();
  await filling;
});

test('other jobs get their turn after a slow checkpoint, although enough for the next was written meanwhile', async () => {
  const node = await new CountedNode().open();
  const stuck = Promise.withResolvers<void>();
  node.delay = (_operation, path) => (path.startsWith('checkpoint') ? stuck.promise : undefined);
  await node.fill(48, 50_000);
  stuck.resolve();
  for (let job = 0; job < 5; job++) await node.flush();
  assert.equal(node.manager.metrics.checkpointCount, 1);
});

test("producers go on while another log's segment is being closed", async () => {
  const node = await new CountedNode({}, { tailBytesMax: 1 << 16 }).open();
  const other = await node.partition(1);
  await other.append();
  node.delay = (_operation, path) => (path.startsWith('orders-1/') ? new Promise(() => {}) : undefined);
  void other.log.closeSegment();
  void node.fill(64, 5_000);
  await settle();
  assert.equal(node.log.highWatermark, 64);
});

test('reusing WAL files takes as many syncs beside ten times the quiet logs, and loses none of their records', async () => {
  const syncs: number[] = [];
  for (const count of [70, 700]) {
    const node = await new CountedNode({}, { ...THROUGH_WAL, clock: systemClock, walBytesMax: 8 << 20 }).open();
    await Promise.all((await partitions(node, count)).map((quiet) => quiet.append()));
    syncs.push(await node.count('sync', /\.log$/, () => node.fill(200, 50_000)));
    assert.ok(node.disk.paths().filter((path) => path.endsWith('.wal')).length <= 8);
    await node.restart('power loss');
    for (const { log } of await partitions(node, count)) assert.equal((await readAll(log)).length, 1);
    await node.manager.close();
  }
  assert.ok(syncs[1]! < 2 * syncs[0]!, `${syncs} syncs`);
});

test('readers that take turns in many logs get each byte from the disk once', async () => {
  const node = await new CountedNode().open();
  for (const writer of await partitions(node, 20)) await node.fill(16, 20_000, writer);
  await node.restart('stop');
  const logs = (await partitions(node, 20)).map(({ log }) => log);
  const batchBytes = logs[0]!.sizeBytes / 16;
  const readBytes = await node.count('read', /\.log$/, async () => {
    for (let offset = 0; offset < 16; offset++) {
      for (const log of logs)
        (await log.read({ offset, endOffset: 16, bytesMax: batchBytes, atLeastOneBatch: true })).release();
    }
  });
  assert.equal(readBytes, 20 * 16 * batchBytes);
});

test('after a late commit, a flush goes out in paced pieces, until memory is short or the node stops', async () => {
  for (const end of ['memory', 'stop']) {
    const sizes = { tailBytesMax: 16 << 20, walBytesMax: 256 << 20 };
    const node = await new CountedNode({}, { ...THROUGH_WAL, ...sizes, yieldsToCommits: true }).open();
    await node.fill(1, 100);
    node.delay = (_operation, path) => void (path.endsWith('.wal') && node.clock.advance(30));
    await node.fill(1, 100);
    node.delay = () => undefined;
    const pieces = () =>
      settle().then(() => node.disk.contents('orders-0/00000000000000000000.log').length / (256 << 10));
    await node.fill(30, 50_000);
    assert.equal(await pieces(), 1);
    node.clock.advance(15);
    assert.equal(await pieces(), 2);
    if (end === 'stop') await node.manager.close();
    else {
      await node.fill(280, 50_000);
      node.clock.advance(15);
      assert.ok((await pieces()) > 20);
    }
    await node.restart('power loss');
    assert.equal((await readAll(node.log)).length, end === 'stop' ? 32 : 312);
  }
});
