import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const BATCHES = 30;

test('a replica that returns to a partition is no voter before it has the records', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [one, , three] = await nodes.found([1, 2, 3]);
  const replica = () => one!.partition('t', 0);
  const moveTo = (id: number) => three!.controller.reassign([{ topic: 't', partition: 0, replicas: [id] }]);
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [1]]]) };
  await three!.controller.createTopic({ ...topic, configs: new Map() }, { validateOnly: false });
  await nodes.until(() => replica()?.status.isLeader === true, 'node 1 leads');
  // More than one message of the leader holds, so that the first would end before the move to node 2.
  for (let count = 0; count < BATCHES; count++) {
    const options = { acks: -1, origin: 'client', timeoutMs: 2_000, apiVersion: 9 } as const;
    const batch = buildBatch([{ key: null, value: Buffer.alloc(100_000) }]);
    assert.equal((await replica()!.append(batch, options)).errorCode, ErrorCode.NONE);
  }
  await moveTo(2);
  await nodes.until(() => replica() === undefined, 'the replica has left node 1');

  await moveTo(1);
  await nodes.until(() => replica()?.status.membership.voters.includes(1) === true, 'node 1 is a voter');
  assert.equal(replica()!.status.logEndOffset, BATCHES);
});
