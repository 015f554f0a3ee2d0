import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const MEMBERS = { members: THREE, featureLevel: { min: 1, max: 2 } };
const APPEND = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;

test('a second damaged replica of a quiet partition stays, however long the first waits for its removal', async () => {
  const nodes = new TestNodes();
  try {
    await nodes.found(THREE, MEMBERS);
    await nodes.createTopic('t', THREE);
    const write = async (): Promise<number> =>
      (await nodes.leader('t')!.append(buildBatch([{ value: Buffer.alloc(2_000, 'x') }]), APPEND)).errorCode;
    const replicaOn = (id: number) => nodes.nodes.get(id)!.replicas.get('t', 0)!;
    for (let at = 0; at < 20; at++) assert.equal(await write(), 0);
    await nodes.sleep(500);
    // After a restart, the records are no longer in memory.
    for (const id of [2, 3]) {
      await replicaOn(id).closeSegment();
      await nodes.nodes.get(id)!.kill();
      await nodes.restart(id, MEMBERS);
      await nodes.sleep(3_000);
    }
    assert.equal(await write(), 0);
    await nodes.sleep(2_000);

    nodes.network.refusedMethods.add('replication.read-batches');
    nodes.network.lostMethods.add('controller.replica-damaged');
    // The report of the controller's own node does not cross the network.
    const followers = nodes.controller().nodeId === 2 ? [3, 2] : [2, 3];
    for (const id of followers) {
      nodes.rot(id, 't-0/00000000000000000000.log');
      assert.equal((await replicaOn(id).damage.find()).length, 1);
      await nodes.sleep(2_000);
    }
    const offline = (): readonly number[] => followers.filter((id) => replicaOn(id).status.failure !== undefined);
    assert.deepEqual(offline(), followers.slice(0, 1));
    await nodes.sleep(40_000);
    assert.deepEqual(offline(), followers.slice(0, 1));

    nodes.network.lostMethods.clear();
    const areRebuilt = (): boolean => followers.every((id) => nodes.nodes.get(id)!.replicas.metrics.rebuilds === 1);
    await nodes.sleep(40_000);
    await nodes.until(areRebuilt, 'both are rebuilt');
  } finally {
    await nodes.close();
  }
});
