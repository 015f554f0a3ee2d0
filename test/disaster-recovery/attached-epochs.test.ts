import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('the epochs of an attached partition are ahead of its source, also if the store had nothing of it', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await startCluster(t, await openObjectStore(url));
    await done(source, 'topic create orders --partitions 2 --config remote.storage.enable=true');
    await done(source, 'produce orders --partition 1', 'first\n');
    const stored = source.servers[0]!.partitions.get('orders', 1)!;
    await eventually(() => stored.status.remoteHead?.endOffset === 1, 'the copy');

    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/own`));
    await done(cluster, `topic attach orders --from ${url}`);
    const statusOf = (partition: number) => cluster.servers[0]!.partitions.get('orders', partition)?.status;
    await eventually(() => [0, 1].every((partition) => statusOf(partition)?.isLeader), 'the leaders');
    const areAhead = [0, 1].map((partition) => statusOf(partition)!.leaderEpoch > stored.status.leaderEpoch + 1_000);
    const added = await run(cluster, 'topic alter orders --partitions 3');
    await Promise.all([source.stop(), cluster.stop()]);
    assert.match(added.stderr, /has the partitions of its source/);
    assert.deepEqual(areAhead, [true, true]);
  }));
