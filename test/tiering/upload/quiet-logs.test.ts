import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Replicas } from './replicas.ts';
import { DAY_MS } from './support.ts';

const YEAR_MS = 365 * DAY_MS;

test('a segment is closed and copied after segment.ms, although no record follows', async () => {
  for (const policy of ['delete', 'compact']) {
    for (const skewMs of [0, -YEAR_MS, YEAR_MS]) {
      await using replicas = await Replicas.open({ 'segment.ms': 60_000, 'cleanup.policy': policy });
      await replicas.write('a', 'only', { timestamp: replicas.clock.wallMs() + skewMs });
      await replicas.copy();
      replicas.clock.advance(59_999);
      await replicas.copy();
      assert.equal((await replicas.stored()).endOffset, 0);
      replicas.clock.advance(1);
      await replicas.copy();
      assert.equal((await replicas.stored()).endOffset, 1, `${policy}, ${skewMs}`);
    }
  }
});

test('a full segment is copied, although only one record follows', async () => {
  await using replicas = await Replicas.open({});
  for (let count = 0; count < 5; count++) {
    await replicas.write('a', 'value');
    await replicas.copy();
  }
  assert.equal((await replicas.stored()).endOffset, 4);
});

test('a follower that begins to lead knows how long its segment has been open', async () => {
  await using replicas = await Replicas.open({ 'segment.ms': 60_000 }, 2);
  await replicas.write('a', 'only');
  await replicas.maintain(1);
  replicas.clock.advance(60_000);
  replicas.lead(1);
  await replicas.copy();
  assert.equal((await replicas.stored()).endOffset, 1);
});

test('the open segment leaves all nodes after local.retention.ms', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 60_000 }, 2);
  await replicas.write('a', 'only');
  await replicas.copy();
  replicas.clock.advance(60_001);
  await replicas.maintain(0);
  await replicas.copy();
  for (const node of [0, 1]) {
    await replicas.maintain(node);
    assert.equal(replicas.logOf(node).localStartOffset, 1);
    assert.equal((await replicas.view(node)).records.length, 1);
  }
});

test('a timestamp in the future delays neither the copies nor the local retention', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 60_000, 'remote.copy.lag.ms': 30_000 });
  await replicas.write('a', 'early', { timestamp: replicas.clock.wallMs() + YEAR_MS });
  for (let count = 0; count < 8; count++) await replicas.write('b', 'value');
  await replicas.copy();
  replicas.clock.advance(60_000);
  await replicas.copy();
  await replicas.maintain();
  assert.deepEqual([replicas.remoteHead?.endOffset, replicas.log.localStartOffset], [8, 0]);
  replicas.clock.advance(1);
  await replicas.maintain();
  assert.equal(replicas.log.localStartOffset, 8);
  assert.equal((await replicas.view()).records.length, 9);
});

test('a record with a timestamp in the future does not expire before that time', async () => {
  for (const isTiered of [true, false]) {
    await using replicas = await Replicas.open({ 'retention.ms': 60_000, 'remote.storage.enable': isTiered });
    await replicas.write('a', 'early', { timestamp: replicas.clock.wallMs() + YEAR_MS });
    for (let round = 0; round < 3; round++) {
      replicas.clock.advance(DAY_MS);
      await replicas.copy();
      await replicas.maintain();
    }
    assert.equal((await replicas.view()).records.length, 1);
  }
});
