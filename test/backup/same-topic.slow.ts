import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { partitionOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { backupsOf } from './support.ts';

test('the topic with the saved id gets the given settings, or asks for them, unless it is left as it is', async (t) => {
  const [store, backup] = [memoryStore(), memoryStore()];
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await done(lost, 'topic create other --partitions 1');
  await lost.stop();
  const snapshots = memoryStore();
  for await (const { key } of store.list('')) await snapshots.put(key, await store.get(key));
  /** Returns a cluster with the ids of the lost one, and a new, empty partition in each topic. */
  const successor = async (from: typeof store) => {
    const cluster = await startCluster(t, from);
    await done(cluster, 'cluster restore');
    for (const topic of ['orders', 'other']) await done(cluster, `topic alter ${topic} --partitions 2`);
    return cluster;
  };
  const [saved, cluster] = await Promise.all([successor(store), successor(snapshots)]);
  for (const topic of ['orders', 'other']) {
    await eventually(() => partitionOf(saved, topic, 1)?.status.isLeader === true, 'the leader');
    const batch = buildBatch([{ timestamp: Date.now() - 30 * 86_400_000, value: Buffer.from('old') }]);
    await partitionOf(saved, topic, 1).append(batch, { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 });
    await backupsOf(t, saved, backup, topic).save();
  }
  const restore = async (topic: string, settings: Record<string, string>) => {
    const notes: string[] = [];
    const options = { as: undefined, settings, onNote: (text: string) => notes.push(text) };
    assert.deepEqual((await backupsOf(t, cluster, backup, topic).restore(options)).failed, []);
    const { configs } = cluster.servers[0]!.parts.node.metadata.state.topic(topic)!;
    return { notes: notes.join('\n'), retention: configs.get('retention.ms') };
  };
  assert.deepEqual(await restore('orders', { 'retention.ms': '-1' }), { notes: '', retention: '-1' });
  await assert.rejects(restore('other', {}), /Add --config retention.ms=-1/);
  assert.match((await restore('other', { 'retention.ms': '604800000' })).notes, /deleted again/);
  const repeated = await restore('orders', { 'retention.ms': '1' });
  assert.equal(repeated.retention, '-1');
  assert.match(repeated.notes, /--config has no effect/);
  assert.doesNotMatch(repeated.notes, /deleted again/);
});
