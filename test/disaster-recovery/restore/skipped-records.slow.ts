import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../../src/base/index.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import { SAFETY_LEVEL } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader } from '../../../src/protocol/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { copiedTopic } from '../copied-topic.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

async function saveAndLose(lost: LostCluster, store: ObjectStore, folder: string): Promise<void> {
  await done(lost, 'produce orders --key saved', 'value\n');
  await done(lost, `backup orders --to ${folder}`);
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
}

async function setFeatureLevel(store: ObjectStore, level: number): Promise<void> {
  for await (const { key } of store.list('clusters/')) {
    if (!key.includes('/metadata/')) continue;
    const { state, retentionDefaults } = decodeMetadataSnapshot(await store.get(key));
    const events = [...state.snapshot()].map((event) => (event.kind === 'feature-level' ? { ...event, level } : event));
    await store.put(key, await encodeMetadataSnapshot(events, systemClock, retentionDefaults));
  }
}

async function assertRefused(cluster: LostCluster, folder: string): Promise<void> {
  const { code, stderr } = await run(cluster, `restore --from ${folder}`);
  assert.equal(code, 1, stderr);
  assert.match(stderr, /--as/);
}

test('chronik restore fails for a topic that has skipped exactly its saved records', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, 'topic create orders --partitions 1');
    await saveAndLose(lost, store, folder);
    await setFeatureLevel(store, SAFETY_LEVEL - 1);

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(cluster.servers[0]!.partitions.get('orders', 0)!.status.highWatermark, 1);
    await assertRefused(cluster, folder);
  }));

test('chronik restore fails for a topic that has skipped its saved records, also after compaction', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    const compacted = '--config cleanup.policy=compact --config max.compaction.lag.ms=20';
    await done(lost, `topic create orders --partitions 1 ${compacted}`);
    await saveAndLose(lost, store, folder);

    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, store, { settings });
    await done(cluster, 'cluster restore');
    await eventually(async () => {
      await done(cluster, 'produce orders --key new', 'value\n');
      const read = await cluster.servers[0]!.partitions.get('orders', 0)!.read(0, 1, true, false);
      const batch = Buffer.concat(read.buffers);
      read.release();
      return batch.length > 0 && batchHeader.baseOffset(batch, 0) > 0;
    }, 'the removal of the placeholder');
    await assertRefused(cluster, folder);
  }));
