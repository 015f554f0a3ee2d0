import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { copiedTopic } from './copied-topic.ts';
import { partitionOf, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

const keysOf = (folder: string): string[] =>
  readdirSync(`${folder}/backup`, { recursive: true, encoding: 'utf8' }).filter((key) =>
    statSync(`${folder}/backup/${key}`).isFile(),
  );

test('cluster restore prefers the uploads of a cluster to the backup that it was restored from', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1 --config cleanup.policy=compact');
    await done(source, 'produce a --key old', 'old\n');
    await done(source, `backup a --to ${folder}`);
    const store = memoryStore();
    for (const key of keysOf(folder)) await store.put(key, readFileSync(`${folder}/backup/${key}`));
    const first = await startCluster(t, store);
    await done(first, 'cluster restore');
    await done(first, 'config set topic:a remote.storage.enable=true');
    await done(first, 'produce a --key new', 'new\n');
    await uploaded(partitionOf(first, 'a'), partitionOf(first, 'a').status.logEndOffset);
    await eventually(async () => (await copiedTopic(store, 'a')) !== undefined, 'the snapshot');
    await first.stop();
    const second = await startCluster(t, store);
    await done(second, 'cluster restore');
    assert.equal(await done(second, 'consume a --format %v,'), 'old,new,');
  }));
