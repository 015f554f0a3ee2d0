import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotPrefix, versionName } from '../../src/disaster-recovery/format/keys.ts';
import {
  OffsetSnapshots,
  type OffsetSnapshotsOptions,
} from '../../src/disaster-recovery/snapshots/offset-snapshots.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';

test('an empty partition replaces the snapshot of a history that was given up, and writes no other', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const store = Object.assign(memoryStore(clock), { isStarting: true });
  const keyOf = (term: number): string => snapshotPrefix(CLUSTER_ID, 'offsets', 1) + versionName({ term, counter: 0 });
  await store.put(keyOf(3), Buffer.from('lost'));
  const empty = { leaderEpoch: 7, highWatermark: 0, groups: () => [], committed: async () => true };
  const copies = new OffsetSnapshots({
    store,
    clock,
    metadata: { clusterId: CLUSTER_ID },
    partitions: { get: () => undefined },
    groups: { coordinatedGroups: () => [0, 1].map((partition) => ({ ...empty, partition })) },
  } as unknown as OffsetSnapshotsOptions);
  const round = async (): Promise<string[]> => {
    await copies.write(new AbortController().signal);
    const keys: string[] = [];
    for await (const { key } of store.list('')) keys.push(key);
    return keys;
  };
  assert.deepEqual(await round(), [keyOf(3)]);
  store.isStarting = false;
  assert.deepEqual(await round(), [keyOf(7)]);
  assert.deepEqual(await round(), [keyOf(7)]);
});
