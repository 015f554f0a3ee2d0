import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { partitionOf, uploaded } from './disasters.ts';
import { done, startCluster } from './lab.ts';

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
