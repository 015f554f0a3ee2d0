import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { IndexCache } from '../../src/log/segment/index-cache.ts';
import { SegmentIndex } from '../../src/log/segment/segment-index.ts';
import { noOp } from './batches.ts';
import { CountedNode } from './counted-node.ts';
import { settle } from './snapshot-parts.ts';

const BATCHES = 800;
const FIRST = 'orders-0/00000000000000000000';
const SEGMENT_FILES = /^orders-0\//;

/** An open segment of 4 MB, with 20 no-ops after every 200 batches. */
async function filled(): Promise<CountedNode> {
  const node = await new CountedNode().open();
  while (node.log.logEndOffset < BATCHES) {
    await node.fill(200, 5_000);
    for (let at = 0; at < 20; at++) node.log.append([noOp(node.log.lastIndex + 1)]);
  }
  await node.log.resume();
  await node.flush();
  await node.manager.checkpoint();
  return node;
}

async function fetch({ log }: CountedNode, offset: number): Promise<void> {
  const read = await log.read({ offset, endOffset: offset + 1, bytesMax: 1, atLeastOneBatch: true });
  assert.equal(read.buffers[0]!.readBigInt64BE(0), BigInt(offset));
  read.release();
}

async function checkSearches(node: CountedNode): Promise<void> {
  for (const offset of [BATCHES - 1, 0, 1, 127, 128, 199, 200, 401, 650]) {
    await fetch(node, offset);
    assert.equal((await node.log.offsetForTimestamp(10 * offset, BATCHES))?.offset, offset);
    const index = offset + 1 + 20 * Math.floor(offset / 200);
    const read = await node.log.entries(index, index + 1, 1);
    assert.equal(read.entries[0]!.data.readBigInt64BE(0), BigInt(offset));
    read.release();
  }
}

for (const [how, bytesMax] of [
  ['stop', 50_000],
  ['power loss', 1 << 20],
] as const) {
  test(`after a ${how}, neither the first read nor the first roll scans the open segment`, async () => {
    const node = await filled();
    await node.restart(how);
    assert.ok((await node.count('read', SEGMENT_FILES, () => fetch(node, BATCHES - 1))) < bytesMax);
    await node.restart(how);
    assert.equal(await node.count('read', /\.log$/, () => node.log.closeSegment()), 0);
    await checkSearches(node);
  });
}

for (const [what, spoil] of Object.entries({
  missing: ({ disk }: CountedNode) => disk.removeFile(`${FIRST}.raft`),
  damaged: ({ disk }: CountedNode) => disk.rot(`${FIRST}.raft`, 28 * 700 + 8, 1),
})) {
  test(`an index that is ${what} is built once for all readers, and stored`, async () => {
    const node = await filled();
    await node.restart('stop', () => spoil(node));
    const readers = () => Promise.all([700, 700, 700].map((offset) => fetch(node, offset)));
    assert.equal(Math.round((await node.count('read', SEGMENT_FILES, readers)) / node.log.sizeBytes), 1);
    await settle();
    assert.equal(node.log.segments.open!.index.pending.length, 0);
    await node.restart('stop');
    assert.ok((await node.count('read', SEGMENT_FILES, readers)) < 100_000);
    await checkSearches(node);
  });
}

test("a closed segment keeps no rows in memory, and has Kafka's index files", async () => {
  const node = await filled();
  await node.log.closeSegment();
  assert.equal(node.log.segments.all[0]!.index.pending.length, 0);
  const [log, offsets, times] = ['.log', '.index', '.timeindex'].map((suffix) => node.disk.contents(FIRST + suffix));
  assert.deepEqual([offsets!.length / 8, times!.length / 12], [BATCHES - 1, BATCHES]);
  for (let at = 0; at < offsets!.length; at += 8)
    assert.equal(Number(log!.readBigInt64BE(offsets!.readInt32BE(at + 4))), offsets!.readInt32BE(at));
  for (let at = 0; at < times!.length; at += 12)
    assert.equal(Number(times!.readBigInt64BE(at)), 10 * times!.readInt32BE(at + 8));
});

test('the index files of release 0.5 are converted without reading the segment', async () => {
  const node = await filled();
  await node.log.closeSegment();
  await node.restart('stop', async () => {
    const raft = Buffer.alloc(8 + 4 * BATCHES, 'CHRX');
    raft.writeUInt32BE(node.log.sizeBytes, 8);
    for (let at = 1; at < BATCHES; at++) raft.writeInt32BE(at + 20 * Math.floor(at / 200), 8 + 4 * at);
    const others = ['.index', '.timeindex'].map((suffix) => node.disk.contents(FIRST + suffix));
    raft.writeUInt32BE(crc32c(Buffer.concat([raft.subarray(8), ...others])), 4);
    const file = await node.disk.mount().open(`${FIRST}.raft`, { write: true });
    await file.truncate(0);
    await file.write(raft, 0, raft.length, 0);
  });
  assert.ok((await node.count('read', /\.log$/, () => fetch(node, 700))) < 50_000);
  await checkSearches(node);
});

test('the cache drops the least recently used pages, and keeps no failure', async () => {
  const cache = new IndexCache(25_000);
  let loaded = '';
  for (const key of 'abacab') await cache.get(key, 10_000, async () => (loaded += key));
  assert.equal(loaded, 'abcb');
  await assert.rejects(cache.get('d', 1, () => Promise.reject(new Error('no handle'))));
  assert.equal(await cache.get('d', 1, async () => 'page'), 'page');
});

test('positions beyond 2 GiB of a segment get no row', () => {
  const index = new SegmentIndex({ baseOffset: 0, firstIndex: 1 });
  for (const sizeBytes of [2 ** 31 - 100, 2 ** 31 + 100])
    index.noteBatch({ sizeBytes, maxTimestamp: -1, maxTimestampOffset: -1 }, 10, 11, 0);
  assert.equal(index.pendingRow(index.rowCount - 1).position, 2 ** 31 - 100);
});
