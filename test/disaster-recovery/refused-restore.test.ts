import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('a restore that refuses a topic with other records leaves its cleanup policy alone', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const saved = await startCluster(t, store, { settings: { 'log.cleanup.policy': 'compact' } });
    await done(saved, 'topic create events --partitions 1 --config remote.storage.enable=true');
    await done(saved, 'produce events --key k', 'saved\n');
    await eventually(
      () => saved.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await saved.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create events --partitions 1 --config retention.ms=-1 --config retention.bytes=-1');
    await done(cluster, 'produce events --key k', 'one\ntwo\n');
    const { stdout, stderr } = await run(cluster, `restore events --from ${folder}`);
    assert.match(stdout + stderr, /has other records than the backup/);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe events --json'));
    assert.deepEqual(configs, { 'retention.ms': '-1', 'retention.bytes': '-1' });
  }));
