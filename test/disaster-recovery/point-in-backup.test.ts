import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { partitionOf, TIERED } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('topic restore hides a transaction that was open at the point, also in the segments of a backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'plain\n');
    const producer = await TransactionalClient.start(Number(source.bootstrapServers.split(':')[1]), 'p', 2);
    await eventually(async () => (await producer.produce('orders', 0, 'late')) === 0, 'a record');
    await sleep(10);
    const point = new Date().toISOString();
    await sleep(10);
    await producer.end(true);
    producer.close();
    await eventually(() => partitionOf(source, 'orders').status.lastStableOffset === 3, 'the marker');
    await done(source, `backup orders --to ${folder}`);

    const restored = await startCluster(t, memoryStore());
    await done(restored, `cluster restore --from ${folder}/backup`);
    await done(restored, `topic restore orders --as before --to ${point}`);
    assert.equal(await done(restored, 'consume before'), 'plain\n');
  }));
