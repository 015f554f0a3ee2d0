import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { created } from '../../src/coordinator/transaction/core/transitions.ts';
import { TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { recoveryReport } from '../../src/server/recover/recovery-report.ts';
import { transactionBatch } from '../coordinator/support/transaction-batch.ts';
import { TestNodes } from './nodes.ts';

const THREE = {
  members: [1, 2, 3],
  settings: { 'balancer.enable': 'false', 'transaction.state.log.num.partitions': '1' },
};

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members, THREE);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

async function killAll(): Promise<void> {
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
}

async function startWithoutMajority(id: number): Promise<void> {
  const node = await nodes.open(id, THREE);
  node.start().catch(() => {});
  await nodes.sleep(4_000);
  await node.kill();
}

async function recover(...ids: number[]): Promise<void> {
  await nodes.recover(ids, () => true);
  await Promise.all(ids.map((id) => nodes.restart(id, THREE)));
}

it('a recovery uses no offset twice if a survivor is an old copy with the only replica', async () => {
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.nodes.get(3)!.kill();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, THREE);
  const used = await write();
  await killAll();
  putBack();

  await recover(1, 3);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});

it('a recovery uses no offset twice in a lost partition that has skipped offsets before', async () => {
  const putBack = nodes.snapshot(3);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  await nodes.nodes.get(3)!.kill();
  putBack();
  await nodes.restart(3, THREE);
  const used = await write();
  await killAll();

  await recover(1);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});

it('a recovery reports damaged records of a coordinator, and reads those behind them', async () => {
  const topic = { name: TRANSACTION_STATE, numPartitions: -1, replicationFactor: -1, configs: new Map() };
  const options = { validateOnly: false, internal: true };
  await nodes.controller().controller.createTopic({ ...topic, assignments: new Map([[0, [1]]]) }, options);
  await nodes.until(() => nodes.leader(TRANSACTION_STATE) !== undefined, 'it has a leader');
  for (const [producerId, transactionalId] of ['before', 'damaged', 'behind'].entries()) {
    const batch = transactionBatch([{ transactionalId, value: created(producerId, 60_000, 0) }]);
    const how = { acks: -1, origin: 'coordinator', timeoutMs: 5_000, apiVersion: 9 } as const;
    await nodes.leader(TRANSACTION_STATE)!.append(batch, how);
  }
  await Promise.all([...nodes.nodes.values()].map((node) => node.stop()));
  nodes.rot(1, `${TRANSACTION_STATE}-0/00000000000000000000.log`, /dam/);

  await nodes.recover([1], (plan, endings) => {
    assert.match(recoveryReport(plan, endings), /skip-damage.*\n {2}__transaction_state-0 on node 1: /);
    assert.match(String([...endings.values()][0]!.batches[0]), /before.*behind/s);
    return true;
  });
});

it('a recovery keeps the newest replica if only its deleted records are damaged', async () => {
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await nodes.leader('t')!.deleteRecordsBefore(3);
  await nodes.sleep(1_100);
  await nodes.nodes.get(2)!.kill();
  await nodes.write('t', 5, 10);
  await killAll();
  nodes.rot(1, 't-0/00000000000000000000.log', /^.{70}/s);
  await nodes.recover([1, 2], ({ partitions }) => {
    assert.equal(partitions.find(({ topic }) => topic === 't')!.endOffset, 10);
    return false;
  });
});

it('a recovery does not prefer an old copy that has elected itself to a replica with later records', async () => {
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  const putBack = nodes.snapshot(3);
  await nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas: [3, 1] }]);
  await nodes.sleep(3_000);
  await nodes.write('t', 5, 10);
  await killAll();
  putBack();
  await startWithoutMajority(3);
  await nodes.recover([1, 3], ({ partitions }) => {
    assert.equal(partitions.find(({ topic }) => topic === 't')!.endOffset, 10);
    return false;
  });
});

it('a recovery uses no offset twice if an old copy was recognized, but found no controller', async () => {
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  const putBack = nodes.snapshot(3);
  const used = await write();
  await nodes.sleep(3_000);
  for (const id of [2, 3]) await nodes.nodes.get(id)!.kill();
  putBack();
  await startWithoutMajority(3);
  await killAll();
  await recover(1, 3);
  assert.ok((await write()) > used);
});

it('a recovery repairs a replica from a crashed leader whose stored commit index lags', async () => {
  await nodes.createTopic('t', [3, 1, 2]);
  await nodes.write('t', 80, 2_000);
  const crash = nodes.snapshot(3);
  await nodes.nodes.get(3)!.kill();
  crash();
  await nodes.sleep(1_000);
  await write();
  await killAll();
  nodes.rot(1, 't-0/00000000000000000000.log');
  await nodes.recover([1, 3], ({ partitions }) => {
    const { endOffset, damage } = partitions.find(({ topic }) => topic === 't')!;
    assert.deepEqual([endOffset, damage], [81, undefined]);
    return false;
  });
});

it('a recovery refuses a folder that an earlier one has given up, even if its metadata is longer', async () => {
  await nodes.nodes.get(1)!.kill();
  await nodes.sleep(2_000);
  for (let count = 0; count < 10; count++) await nodes.createTopic(`missed${count}`, [2]);
  await killAll();
  await recover(1);
  await killAll();
  await assert.rejects(recover(1, 2), /An earlier recovery has given up .*: recover without it/);
});

it('a recovery takes older metadata if the newest has damaged events that no other survivor has', async () => {
  await nodes.nodes.get(2)!.kill();
  await nodes.sleep(2_000);
  await nodes.createTopic('unknown', [1]);
  await killAll();
  nodes.rot(1, '__meta-0/00000000000000000000.log', /unkn/);
  await nodes.recover([1, 2], ({ controller, unknownLogs }) => {
    assert.deepEqual([controller.record.nodeId, unknownLogs.map(({ topic }) => topic)], [2, ['unknown']]);
    return false;
  });
});

it('a recovery uses no offset twice if the metadata that it keeps is from before a move', async () => {
  await nodes.createTopic('t', [1]);
  await nodes.restart(4, { ...THREE, members: [1, 2, 3, 4] });
  await nodes.sleep(2_000);
  await nodes.nodes.get(2)!.kill();
  await nodes.sleep(2_000);
  await nodes.createTopic('unknown', [1]);
  await nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas: [3, 4, 1] }]);
  await nodes.sleep(4_000);
  await nodes.nodes.get(1)!.kill();
  await nodes.sleep(2_000);
  const used = await write();
  await killAll();
  nodes.rot(1, '__meta-0/00000000000000000000.log', /unkn/);
  await recover(1, 2);
  assert.ok((await write()) > used);
});
