import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSnapshotKey, snapshotPrefix, versionName } from '../../../src/disaster-recovery/format/keys.ts';
import {
  OffsetSnapshots,
  type OffsetSnapshotsOptions,
} from '../../../src/disaster-recovery/snapshots/offset-snapshots.ts';
import {
  SchemaSnapshots,
  type SchemaSnapshotsOptions,
} from '../../../src/disaster-recovery/snapshots/schema-snapshots.ts';
import { SnapshotSeries } from '../../../src/disaster-recovery/snapshots/snapshot-series.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { eventually } from '../../support/patience.ts';
import { keysOf } from '../disasters.ts';
import { done, startCluster } from '../lab.ts';
import { batchAt } from '../stored-topic.ts';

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

const SNAPSHOTS = /\/(metadata|offsets|schemas|watermarks)\//;

async function kindsIn(store: ObjectStore): Promise<number> {
  return new Set((await keysOf(store, SNAPSHOTS)).map((key) => parseSnapshotKey(key)?.kind)).size;
}

async function rounds(store: ObjectStore, count: number): Promise<void> {
  const round = async () => parseSnapshotKey((await keysOf(store, /\/alive\//)).at(-1) ?? '')?.counter ?? 0;
  const end = (await round()) + count;
  await eventually(async () => (await round()) >= end, 'the rounds');
}

test('an idle cluster writes the snapshots again that the store has lost, also when it stops, and no others', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create _schemas --partitions 1 --config cleanup.policy=compact');
  await done(cluster, 'group reset-offsets billing --topic _schemas --to-latest');
  await rounds(store, 4);
  await store.remove(await keysOf(store, SNAPSHOTS));
  await rounds(store, 7);
  assert.equal(await kindsIn(store), 4);

  const rare = () => keysOf(store, /\/(offsets|schemas)\//);
  const before = await rare();
  await rounds(store, 6);
  assert.deepEqual(await rare(), before);

  await store.remove(await keysOf(store, SNAPSHOTS));
  await cluster.stop();
  assert.equal(await kindsIn(store), 4);
});

test('a version is lost if the store has only older ones, and not if another writer has replaced it', async (t) => {
  const store = memoryStore();
  const prefix = snapshotPrefix('abc', 'offsets', 1);
  const keyOf = (term: number, counter = 0): string => prefix + versionName({ term, counter });
  const series = new SnapshotSeries(store, prefix, { term: 5, isLatest: async () => true });
  assert.equal(series.noticeLoss([]), false);
  await series.write(Buffer.from('below the mount point'), t.signal);
  assert.equal(series.noticeLoss([keyOf(5)]), false);
  assert.equal(series.noticeLoss([keyOf(6)]), false);

  await store.remove([keyOf(5)]);
  await store.put(keyOf(4), Buffer.from('on the disk'));
  assert.equal(series.noticeLoss([keyOf(4), keyOf(9).replace('/1/', '/2/')]), true);
  await series.write(Buffer.from('again'), t.signal);
  assert.deepEqual(await keysOf(store, SNAPSHOTS), [keyOf(5, 1)]);
});

test('a leader that has not committed in its term does not replace the snapshot of the schemas', async (t) => {
  const store = memoryStore();
  const writeAs = (leaderEpoch: number, highWatermark: number, isConfirmed: boolean): Promise<void> => {
    const partition = {
      topicId: 'CCCCCCCCCCCCCCCCCCCCCC',
      status: { isLeader: true, leaderEpoch, logStartOffset: 0, localStartOffset: 0, highWatermark, logEndOffset: 2 },
      confirmLeadership: async () => isConfirmed,
      read(offset: number) {
        const batch = batchAt(offset, 1);
        return { buffers: [batch], sizeBytes: batch.length, nextOffset: offset + 1, release: () => {} };
      },
    };
    const options = { store, metadata: { clusterId: 'AAAAAAAAAAAAAAAAAAAAAQ' }, partitions: { get: () => partition } };
    return new SchemaSnapshots({ ...options, schemaTopic: '_schemas' } as unknown as SchemaSnapshotsOptions).write(
      t.signal,
    );
  };
  await writeAs(1, 2, true);
  await writeAs(2, 1, false);
  let newest = '';
  for await (const { key } of store.list('clusters/')) newest = key;
  assert.deepEqual(await store.get(newest), Buffer.concat([batchAt(0, 1), batchAt(1, 1)]));
});
