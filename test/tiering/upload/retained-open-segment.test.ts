import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Replicas } from './replicas.ts';

const INTERVAL_MS = 10;
const IN_PIECES = { 'segment.bytes': 1 << 20, 'remote.copy.interval.ms': INTERVAL_MS };

/** Each record, of about 250 bytes, becomes an object of its own. */
async function uploadEach(replicas: Replicas, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await replicas.write('key', 'value');
    replicas.clock.advance(INTERVAL_MS);
    await replicas.copy();
  }
  assert.equal(replicas.remoteHead?.endOffset, replicas.log.logEndOffset);
}

test('the expired part of the open segment does not count for retention.bytes', async () => {
  await using replicas = await Replicas.open({ ...IN_PIECES, 'retention.bytes': 900 });
  await uploadEach(replicas, 10);
  assert.equal((await replicas.view()).records.length, 4);
  await replicas.write('key', 'value');
  await replicas.copy();
  const { length } = (await replicas.view()).records;
  assert.ok(length >= 4, `${length} records are left`);
});

test('the deleted part of the open segment does not count for retention.bytes', async () => {
  await using replicas = await Replicas.open(IN_PIECES);
  for (let at = 0; at < 10; at++) await replicas.write('key', 'deleted');
  await replicas.deleteBefore(10);
  await uploadEach(replicas, 2);
  replicas.set({ 'retention.bytes': 2_000 });
  await replicas.write('key', 'value');
  await replicas.copy();
  assert.equal(replicas.log.logStartOffset, 10);
});

test('uploaded records that a new leader has not flushed count once for retention.bytes', async () => {
  await using replicas = await Replicas.open({ ...IN_PIECES, 'retention.bytes': 2_000 }, 2);
  await uploadEach(replicas, 6);
  replicas.set({ 'remote.log.copy.disable': true });
  assert.equal(replicas.logOf(1).flushedOffset, 0);
  replicas.lead(1);
  await replicas.copy();
  assert.equal(replicas.log.logStartOffset, 0);
});
