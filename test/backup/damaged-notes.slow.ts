import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { keysOf } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';
import { removePoints } from './support.ts';

test('without points, a damaged description of one generation concerns only the topics of that name', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    for (const topic of ['a', 'b']) await done(cluster, `topic create ${topic} --partitions 1`);
    await done(cluster, `backup a --to ${folder}`);
    const store = await openObjectStore(`file://${folder}/backup`);
    const [old] = await keysOf(store, /topic\.json/);
    await store.put(old!, Buffer.from('{'));
    await done(cluster, 'topic delete a');
    await done(cluster, 'topic create a --partitions 1');
    for (const topic of ['a', 'b']) await done(cluster, `produce ${topic}`, 'new\n');
    const { topicId } = JSON.parse(await done(cluster, `backup a b --to ${folder} --json`)).topics[0];
    await removePoints(store);

    const target = await startCluster(t, memoryStore());
    for (const command of ['restore', 'backup list', 'backup verify']) {
      const { code, stdout, stderr } = await run(target, `${command} --from ${folder}`);
      assert.equal(code, 1);
      assert.match(stdout, /^b /m);
      assert.match(stderr, /topic.json is damaged/);
    }
    // The damaged one may be the newest, and the numbers are not known either.
    assert.equal(target.servers[0]!.partitions.get('a', 0), undefined);
    assert.equal((await run(target, `restore a --from ${folder} --generation 1`)).code, 1);
    await done(target, `restore a --from ${folder} --generation=${topicId}`);
    for (const topic of ['a', 'b']) assert.equal(await done(target, `consume ${topic}`), 'new\n');
  }));

test('without points, damaged offsets of a group keep nothing else from being restored or checked', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    const store = await openObjectStore(`file://${folder}/backup`);
    for (const topic of ['a', 'b']) {
      await done(cluster, `topic create ${topic} --partitions 1`);
      await done(cluster, `produce ${topic}`, 'one\n');
      await done(cluster, `group reset-offsets of-${topic} --topic ${topic} --to-latest`);
      await done(cluster, `backup ${topic} --to ${folder} --groups of-${topic}`);
      if (topic === 'a') await store.put((await keysOf(store, /^groups/))[0]!, Buffer.from('{'));
    }
    await removePoints(store);

    const target = await startCluster(t, memoryStore());
    await done(target, `backup verify b --from ${folder}`);
    await done(target, `restore b --from ${folder}`);
    assert.match(await done(target, 'group list'), /of-b/);
    for (const command of ['restore', 'backup verify']) {
      const { code, stdout, stderr } = await run(target, `${command} --from ${folder}`);
      assert.equal(code, 1);
      assert.match(stdout, /^a /m);
      assert.match(stderr, /groups\/.* is damaged/);
    }
    assert.equal(await done(target, 'consume a'), 'one\n');
  }));
