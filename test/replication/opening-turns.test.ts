import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { OpeningTurns } from '../../src/replication/opening-turns.ts';

test('replicas are opened in order, few in each of the first turns and more in later ones', async () => {
  const deferred: (() => void)[] = [];
  const turns = new OpeningTurns((callback) => deferred.push(callback), DEFAULT_LIMITS);
  const opened: number[] = [];
  for (let replica = 0; replica < 300; replica++) void Promise.resolve(turns.take()).then(() => opened.push(replica));
  const counts: number[] = [];
  for (let before = 0; deferred.length > 0; deferred.shift()!()) {
    await Promise.resolve();
    counts.push(opened.length - before);
    before = opened.length;
  }
  assert.deepEqual(counts, [...new Array(64).fill(4), 16, 16, 12]);
  assert.deepEqual(opened, [...new Array(300).keys()]);
  assert.equal(turns.take(), undefined);
});
