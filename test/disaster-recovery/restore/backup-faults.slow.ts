import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { memoryStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { copiedTopic } from '../copied-topic.ts';
import { partitionOf, uploaded } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

const from = (folder: string): string => `--from ${pathToFileURL(`${folder}/backup`).href}`;
const keysOf = (folder: string): string[] =>
  readdirSync(`${folder}/backup`, { recursive: true, encoding: 'utf8' }).filter((key) =>
    statSync(`${folder}/backup/${key}`).isFile(),
  );
const pathOf = (folder: string, key: RegExp): string =>
  `${folder}/backup/${keysOf(folder).find((each) => key.test(each))}`;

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

for (const [partitions, changed] of [
  [1, 0],
  [2, 0],
  [2, 1],
] as const) {
  test(`cluster restore begins no damaged topic, so it goes on after a backup has changed partition ${changed} of ${partitions}`, (t) =>
    withFolder(async (folder) => {
      const source = await startCluster(t, memoryStore());
      await done(source, 'topic create other --partitions 1');
      await done(source, `topic create a --partitions ${partitions} --config cleanup.policy=compact`);
      for (let at = 0; at < partitions; at++) await done(source, `produce a --key k --partition ${at}`, 'v\n');
      await done(source, `backup a other --to ${folder}`);
      const path = pathOf(folder, new RegExp(`^topics/a/.*/${changed}/segments/`));
      const good = readFileSync(path);
      writeFileSync(path, Buffer.alloc(good.length));
      const cluster = await startCluster(t, memoryStore());
      const restore = `cluster restore ${from(folder)}`;
      assert.equal((await run(cluster, restore)).code, 1);
      writeFileSync(path, good);
      await done(source, `produce a --key later --partition ${changed}`, 'later\n');
      await done(source, `backup a other --to ${folder}`);
      await done(cluster, restore);
      assert.match(await done(cluster, 'consume a'), /later/);
    }));
}

test('cluster restore names damaged group offsets of a backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    await done(source, 'group reset-offsets billing --topic a --to-latest');
    await done(source, `backup a --groups billing --to ${folder}`);
    writeFileSync(pathOf(folder, /^groups/), '{');
    const { code, stdout, stderr } = await run(await startCluster(t, memoryStore()), `cluster restore ${from(folder)}`);
    assert.equal(code, 1);
    assert.match(stdout + stderr, /group offsets in groups\/.*damaged/);
  }));

test('cluster restore refuses a backup that lacks markers, also without its description', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    const port = Number(source.bootstrapServers.split(':')[1]);
    const [p, q] = [await TransactionalClient.start(port, 'p', 2), await TransactionalClient.start(port, 'q', 2)];
    t.after(() => [p, q].map((each) => each.close()));
    for (const each of [p, q]) await eventually(async () => (await each.produce('a', 0, 'v')) === 0, 'a record');
    const reach = (end: number) => eventually(() => partitionOf(source, 'a').status.highWatermark >= end, 'a marker');
    await p.end(false);
    await reach(3);
    await done(source, `backup a --to ${folder}`);
    await q.end(true);
    await reach(4);
    await done(source, 'topic delete-records a --all --yes');
    await done(source, 'produce a', 'new\n');
    await done(source, `backup a --to ${folder} --accept-gaps *`);
    const target = await startCluster(t, memoryStore());
    assert.match((await run(target, `cluster restore ${from(folder)}`)).stderr, /a is a backup with a gap/);
    rmSync(pathOf(folder, /topic\.json$/));
    assert.match((await run(target, `cluster restore ${from(folder)}`)).stderr, /topic.json is damaged or missing/);
  }));
