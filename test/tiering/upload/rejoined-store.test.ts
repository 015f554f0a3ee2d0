import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, keysOf, newCopier } from './support.ts';

/** A partition that has left the store while its first manifest is being written. */
async function leftDuringUpload() {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { segmentBytesMax: 1500, retentionMs: -1, remoteDeleteOnDisable: true });
  const all = newCopier(clock, [partition]);
  const [reached, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const put = all.store.put.bind(all.store);
  all.store.put = async (...given) => {
    reached.resolve();
    await gate.promise;
    return put(...given);
  };
  partition.fill(2);
  await all.copier.look();
  await reached.promise;
  partition.settings = { ...partition.settings, remoteEnabled: false };
  await all.copier.look();
  return { ...all, partition, resume: gate.resolve };
}

test('a partition that leaves the store and joins it again during a round has one round at a time', async () => {
  const { clock, copier, run, partition, resume } = await leftDuringUpload();
  partition.settings = { ...partition.settings, remoteEnabled: true };
  partition.fill(2);
  clock.advance(60_000);
  let rounds = 0;
  partition.onCopy = () => void rounds++;
  await copier.look();
  await new Promise(setImmediate);
  assert.equal(rounds, 0);
  resume();
  await run();
  assert.equal(partition.remoteHead?.endOffset, 41);
});

test('a partition that leaves the store during its first round leaves no objects', async () => {
  const { store, run, resume } = await leftDuringUpload();
  resume();
  await run();
  await run();
  assert.deepEqual(await keysOf(store), []);
});
