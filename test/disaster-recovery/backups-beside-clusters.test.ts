import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('where a backup lies in the store of a cluster, commands say which they read, and can read either', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create a --partitions 1 ${TIERED}`);
    await done(cluster, 'produce a', 'old\n');
    await done(cluster, `backup a --to ${folder}`);
    await done(cluster, 'produce a', 'new\n');
    await upload(partitionOf(cluster, 'a'), 2);
    for (const command of ['backup verify', 'backup list', 'restore a --as saved']) {
      const { code, stderr } = await run(cluster, `${command} --from ${folder}`);
      assert.deepEqual([code, /only the backup .* add --tiered/.test(stderr)], [0, true], stderr);
    }
    assert.doesNotMatch((await run(cluster, `backup verify --from ${folder}/backup`)).stderr, /--tiered/);
    await done(cluster, `restore a --as tiered --from ${folder} --tiered`);
    assert.equal(await done(cluster, 'consume saved --format %v,'), 'old,');
    assert.equal(await done(cluster, 'consume tiered --format %v,'), 'old,new,');
    await store.remove(await keysOf(store, /^topics\/a\/.*segments/));
    assert.equal((await run(cluster, `backup verify a --from ${folder} --tiered`)).code, 1);
  }));

test('a backup refuses a place in which a cluster was restored', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    await done(source, 'produce a', 'old\n');
    await done(source, `backup a --to ${folder}`);
    const drill = await startCluster(t, memoryStore());
    await done(drill, `cluster restore --from file://${folder}/backup`);
    await done(source, `backup a --to ${folder}`);

    const store = await openObjectStore(`file://${folder}/backup`);
    const restored = await startCluster(t, store);
    await done(restored, 'cluster restore');
    await restored.stop();
    const before = await keysOf(store, /./);
    await done(source, 'produce a', 'new\n');
    const { code, stderr } = await run(source, `backup a --to ${folder}`);
    assert.deepEqual([code, /is the object store of a cluster/.test(stderr)], [1, true], stderr);
    assert.deepEqual(await keysOf(store, /./), before);
  }));

test('a backup refuses a partition that a cluster has uploaded to a store without snapshots', (t) =>
  withFolder(async (folder) => {
    const own = memoryStore();
    const cluster = await startCluster(t, own);
    await done(cluster, `topic create a --partitions 1 ${TIERED}`);
    await done(cluster, 'produce a', 'one\n');
    await upload(partitionOf(cluster, 'a'), 1);
    await done(cluster, 'produce a', 'two\n');
    const store = await openObjectStore(`file://${folder}/backup`);
    const uploads = await keysOf(own, /^topics/);
    for (const key of uploads) await store.put(key, await own.get(key));
    const { code, stderr } = await run(cluster, `backup a --to ${folder}`);
    assert.deepEqual([code, /is the object store of a cluster/.test(stderr)], [1, true], stderr);
    assert.deepEqual(await keysOf(store, /./), uploads);
  }));

test('all readers prefer the uploads of a cluster to the backup in which it was restored', (t) =>
  withFolder(async (folder) => {
    const reader = await startCluster(t, memoryStore());
    await done(reader, 'topic create a --partitions 2');
    for (const partition of [0, 1]) await done(reader, `produce a --partition ${partition}`, `old${partition}\n`);
    await done(reader, `backup a --to ${folder}`);
    await done(reader, 'topic delete a');
    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/backup`));
    await done(cluster, 'cluster restore');
    await done(cluster, 'config set topic:a remote.storage.enable=true');
    await done(cluster, 'topic alter a --partitions 3');
    for (const partition of [0, 2]) {
      await done(cluster, `produce a --partition ${partition}`, `new${partition}\n`);
      await uploaded(partitionOf(cluster, 'a', partition), partitionOf(cluster, 'a', partition).status.logEndOffset);
    }
    await cluster.stop();

    const from = `--from file://${folder}/backup`;
    await done(reader, `restore a --as restored ${from}`);
    await done(reader, `topic attach attached --topic a ${from}`);
    for (const topic of ['restored', 'attached']) {
      const values = (await done(reader, `consume ${topic}`)).trim().split('\n');
      assert.deepEqual(values.sort(), ['new0', 'new2', 'old0', 'old1'], topic);
    }
    const verified: { records: number }[] = JSON.parse(await done(reader, `backup verify ${from} --output json`));
    assert.deepEqual(
      verified.map(({ records }) => records),
      [2, 1, 1],
    );
  }));

test('a backup keeps the records that a restored cluster has lost', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(
      lost,
      'topic create events --config remote.storage.enable=true --config remote.copy.interval.ms=3600000',
    );
    await done(lost, 'topic create table --config cleanup.policy=compact');
    await done(lost, 'produce events', 'copied\n');
    await eventually(
      () => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await done(lost, 'produce events', 'saved\n');
    await done(lost, 'produce table --key k', 'saved\n');
    await done(lost, `backup events table --to ${folder}`);
    await done(lost, 'produce events', 'lost\n');
    await lost.stop();

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    await done(cluster, 'produce events', 'new\n');
    await done(cluster, `backup events --to ${folder} --new-cluster`);
    for (let attempt = 0; attempt < 2; attempt++) {
      const { code, stderr } = await run(cluster, `backup table --to ${folder}`);
      assert.deepEqual([code, /table-0 was restored without offset 0/.test(stderr)], [1, true], stderr);
    }
    const restored = async (topic: string): Promise<string> => {
      await done(cluster, `restore ${topic} --from ${folder} --as ${topic}-copy`);
      return done(cluster, `consume ${topic}-copy --format %o=%v,`);
    };
    assert.equal(await restored('events'), '0=copied,1=saved,1000000003=new,');
    assert.equal(await restored('table'), '0=saved,');
  }));

test('a backup reports the records that were written and deleted since it found the partition empty', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create a --partitions 1');
    await done(cluster, `backup a --to ${folder}`);
    await done(cluster, 'produce a', '1\n2\n3\n');
    await done(cluster, 'topic delete-records a --all --yes');
    assert.match((await run(cluster, `backup a --to ${folder}`)).stderr, /no records with offsets 0 to 2/);
    await done(cluster, 'produce a', '4\n');
    assert.doesNotMatch((await run(cluster, `backup a --to ${folder}`)).stderr, /no records/);
  }));
