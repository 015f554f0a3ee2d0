import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, startCluster } from './lab.ts';

test('replicas keep the records that were uploaded to a folder which only the leader has', (t) =>
  withFolder(async (folder) => {
    const warnings: string[] = [];
    const note = (_fields: unknown, message: string): void => void warnings.push(message);
    // Without a store, each node opens that of its settings.
    const cluster = await startCluster(t, undefined as unknown as ObjectStore, {
      nodes: 3,
      settings: { 'log.retention.check.interval.ms': 20 },
      settingsOfNodes: [1, 2, 3].map((nodeId) => ({ 'object.store.url': `${folder}/${nodeId}` })),
      logger: { ...silentLogger, warn: note, error: note },
    });
    const settings = '--config remote.storage.enable=true --config local.retention.ms=1';
    await done(cluster, `topic create orders --partitions 1 --replication-factor 3 ${settings}`);
    await done(cluster, 'produce orders', 'one\n');

    const hasDeleted = (): boolean =>
      cluster.servers.some(({ partitions }) => {
        const status = partitions.get('orders', 0)?.status;
        return status?.isLeader === false && status.localStartOffset > 0;
      });
    await eventually(() => hasDeleted() || /object\.store\.url/.test(warnings.join()), 'a warning');
    const isDeleted = hasDeleted();
    await cluster.stop();
    assert.equal(isDeleted, false);
  }));
