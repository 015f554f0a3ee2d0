import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, run, startCluster } from './lab.ts';

test('chronik restore fails for a topic that a restored cluster has without its saved records', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, 'topic create orders --partitions 1');
    await done(lost, 'produce orders', 'saved\n');
    await done(lost, `backup orders --to ${folder}`);
    await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
    await lost.stop();

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(await done(cluster, 'consume orders'), '');
    const { code, stderr } = await run(cluster, `restore --from ${folder}`);
    assert.equal(code, 1, stderr);
    assert.match(stderr, /--as/);
  }));
