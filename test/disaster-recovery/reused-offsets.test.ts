import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../src/disaster-recovery/format/metadata-snapshot.ts';
import { OPERATIONS_LEVEL } from '../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, run, startCluster } from './lab.ts';

/** Leaves what a cluster below level 8 had copied before its first record. */
async function asBeforeRecords(store: ObjectStore): Promise<void> {
  for await (const { key } of store.list('clusters/')) {
    if (/\/(watermarks|points)\//.test(key)) await store.remove([key]);
    if (!key.includes('/metadata/')) continue;
    const { state, retentionDefaults } = decodeMetadataSnapshot(await store.get(key));
    const events = [...state.snapshot()].map((event) =>
      event.kind === 'feature-level' ? { ...event, level: OPERATIONS_LEVEL } : event,
    );
    await store.put(key, await encodeMetadataSnapshot(events, systemClock, retentionDefaults));
  }
}

test('chronik restore fails for a topic that has other records at its saved offsets', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, 'topic create orders --partitions 1');
    await done(lost, 'produce orders', 'saved\n');
    await done(lost, `backup orders --to ${folder}`);
    await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
    await lost.stop();
    await asBeforeRecords(store);

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    await done(cluster, 'produce orders', 'new\n');
    assert.equal(cluster.servers[0]!.partitions.get('orders', 0)!.status.highWatermark, 1);
    const { code, stderr } = await run(cluster, `restore --from ${folder}`);
    assert.equal(code, 1, stderr);
    assert.match(stderr, /--as/);
  }));
