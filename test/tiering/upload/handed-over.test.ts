import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, keysOf, newCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1, fileDeleteDelayMs: 3_600_000 };

/** A cluster that has uploaded four segments, and its copy, which leads in a later term. */
async function twoClusters() {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const [own, other] = [
    new FakePartition(clock, SETTINGS),
    new FakePartition(clock, { ...SETTINGS, fileDeleteDelayMs: 0 }),
  ];
  const state = { isReplaced: false };
  const copier = newCopier(clock, [], {
    store,
    detectsCopies: () => true,
    hasTakenOver: () => true,
    isReplaced: () => state.isReplaced,
    partitions: () => (state.isReplaced ? [] : [own]),
  });
  own.fill(4);
  await copier.run();
  const segments = own.segments.map((each) => ({ ...each }));
  Object.assign(other, { remoteHead: own.remoteHead, segments, leaderEpoch: own.leaderEpoch + 1 });
  const pass = async (minutes: number, copiers = [copier]): Promise<void> => {
    for (let minute = 0; minute < minutes; minute++) {
      clock.advance(60_000);
      for (const each of copiers) await each.run();
    }
  };
  /** The copy owns the store for a while, and hands it back. */
  const handOver = async (): Promise<void> => {
    state.isReplaced = true;
    const owner = newCopier(clock, [other], { store, detectsCopies: () => true });
    await pass(25, [copier, owner]);
    await owner.copier.close();
    state.isReplaced = false;
  };
  const manifests = async () => (await keysOf(store)).filter((key) => key.includes('/manifests/'));
  return { own, other, copier, pass, handOver, manifests };
}

test('deletions that waited while another cluster owned the store are dropped', async () => {
  const { own, copier, pass, handOver, manifests } = await twoClusters();
  const common = own.remoteHead!.manifest;
  own.fill(1);
  await copier.run();
  await handOver();
  assert.deepEqual(await manifests(), [common]);
  await pass(60);
  assert.ok((await manifests()).includes(common));
});

test('the manifest of the former owner goes soon after the missing one is written again', async () => {
  const { own, other, pass, handOver, manifests } = await twoClusters();
  other.fill(1);
  await handOver();
  await pass(45);
  assert.deepEqual(await manifests(), [own.remoteHead!.manifest]);
});

test('the search for orphans has a deleted manifest written again', async () => {
  const { own, copier, pass, manifests } = await twoClusters();
  await copier.store.remove(await manifests());
  await pass(25);
  assert.deepEqual(await manifests(), [own.remoteHead!.manifest]);
});
