import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../src/log/index.ts';
import { overridden } from '../log/overridden.ts';
import { TestCluster } from './support/cluster.ts';

const SYNC_MS = 12_000;

test('a snapshot arrives although the sync of a received segment takes longer than the leader waits', async () => {
  const settings = { retentionMs: -1, segmentBytesMax: 50_000, fileDeleteDelayMs: 0 };
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    settings,
    commitsLogStart: () => true,
    tailBytesMax: 1 << 14,
  });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['first']);
  cluster.kill(3);
  for (let at = 0; at < 10; at++) await cluster.append(['z'.repeat(20_000)]);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(6));
  await cluster.runFor(3_000);
  void cluster.nodes.get(1)!.logs.runPeriodicTasks();
  await cluster.until(() => cluster.log(1).firstIndex > 6);

  const disk = cluster.world.disk(3);
  const mount = disk.mount.bind(disk);
  disk.mount = () => {
    const mounted = mount();
    const open: Disk['open'] = async (path, options) => {
      const file = await mounted.open(path, options);
      if (!/\.log\.\d+\.received$/.test(path)) return file;
      const sync = async (): Promise<void> => {
        await new Promise<void>((resolve) => cluster.world.machine(3).clock.setTimer(SYNC_MS, resolve));
        await file.sync();
      };
      return overridden(file, { sync });
    };
    return overridden(mounted, { open });
  };
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);
  for (let seconds = 0; seconds < 600 && cluster.log(3).logEndOffset < 11; seconds++) await cluster.runFor(1_000);
  assert.equal(cluster.log(3).logEndOffset, 11);
});
