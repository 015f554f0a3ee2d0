import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { backupsOf } from './support.ts';

test('a truncated segment keeps only its own topic from being saved', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const store = memoryStore();
  const { save } = backupsOf(t, cluster, store, 'table');
  await done(cluster, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
  await done(cluster, 'topic create other --partitions 1');
  for (const value of '123') await done(cluster, 'produce table --key k', `${value}\n`);
  await save();
  await partitionOf(cluster, 'table').deleteRecordsBefore(1);
  const key = (await keysOf(store, /segments/))[0]!;
  await store.put(key, (await store.get(key)).subarray(0, 50));
  for (const value of '456') await done(cluster, 'produce table --key k', `${value}\n`);
  await done(cluster, 'config set topic:table max.compaction.lag.ms=20');
  await eventually(async () => (await done(cluster, 'consume table')) === '6\n', 'the compaction');
  const { topics, failed } = await save({ topics: null });
  assert.deepEqual([topics.map(({ topic }) => topic), failed.map(({ topic }) => topic)], [['other'], ['table']]);
  assert.ok(failed[0]!.error.includes(key));
});
