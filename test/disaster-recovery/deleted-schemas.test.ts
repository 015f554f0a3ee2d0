import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { done, startCluster } from './lab.ts';
import { batchAt } from './stored-topic.ts';

test('the snapshot of an earlier topic of the schema registry is not used for the present one', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create registry --partitions 1');
  const listed = async () => [...(await listClusters(store)).values()][0]!;
  await eventually(async () => {
    const found = await listed();
    return (
      found !== undefined &&
      (await readClusterSource(store, found, 'registry')).metadata?.topic('registry') !== undefined
    );
  }, 'the snapshot of the metadata');
  await cluster.stop();
  const found = await listed();
  const metadata = found.copies.get('metadata')![0]!;
  await store.put('other', batchAt(0, 1));
  const isUsed = async (series: string, laterMs: number): Promise<boolean> => {
    const copy = { ...metadata, key: 'other', modifiedMs: metadata.modifiedMs + laterMs };
    const copies = new Map([...found.copies, [series, [copy]]]);
    return (await readClusterSource(store, { ...found, copies }, 'registry')).schemas !== undefined;
  };
  assert.deepEqual(
    [await isUsed('schemas/1', -1), await isUsed('schemas/1', 1), await isUsed('schemas', -1)],
    [false, true, true],
  );
});
