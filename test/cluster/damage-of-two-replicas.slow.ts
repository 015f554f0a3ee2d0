import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { buildBatch } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const MEMBERS = { members: [1, 2] };
const RECORDS = 9;

describe('one of two replicas, with damage that the other cannot repair', () => {
  let nodes: TestNodes;
  const leaderId = (): number | undefined => nodes.leader('t')?.status.leaderId;
  const readOn = async (nodeId: number): Promise<void> =>
    (
      await nodes.nodes
        .get(nodeId)!
        .partition('t', 0)!
        .read(4, 1 << 20, true, false)
    ).release();

  beforeEach(async () => {
    nodes = new TestNodes();
    const [first] = await nodes.found([1, 2], MEMBERS);
    await nodes.createTopic('t', [1, 2]);
    const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
    for (let at = 0; at < RECORDS; at++)
      await nodes.leader('t')!.append(buildBatch([{ value: Buffer.from(`value ${at}`) }]), options);
    await first!.replicas.get('t', 0)!.closeSegment();
    await first!.kill();
    nodes.network.refusedMethods.add('replication.read-batches');
    nodes.rot(1, 't-0/00000000000000000000.log');
    await nodes.restart(1, MEMBERS);
    await nodes.sleep(20_000);
    await assert.rejects(readOn(1), { reason: 'damaged' });
    await nodes.sleep(1_000);
  });
  afterEach(() => nodes.close());

  it('becomes the leader again only after its repair', async () => {
    assert.equal(leaderId(), 2);
    const { leaderEpoch } = nodes.leader('t')!.status;
    await nodes.sleep(90_000);
    assert.equal(nodes.leader('t')!.status.leaderEpoch, leaderEpoch);
    nodes.network.refusedMethods.clear();
    await nodes.sleep(80_000);
    assert.equal(leaderId(), 1);
    await readOn(1);
  });

  it('keeps the node with the intact replica from being removed', async () => {
    const steps = nodes.nodes.get(1)!.running.admin.removeNode(2, new AbortController().signal);
    await steps[Symbol.asyncIterator]().next();
    await nodes.sleep(30_000);
    await readOn(2);
    assert.ok([1, 2].some((id) => nodes.said(id, /t-0 would be left with only damaged replicas/)));
    nodes.network.refusedMethods.clear();
    await nodes.sleep(60_000);
    assert.equal(nodes.nodes.get(1)!.metadata.state.members.has(2), false);
    await readOn(1);
  });

  const disturbances = {
    'stops for a while': async () => {
      await nodes.nodes.get(1)!.stop();
      await nodes.sleep(15_000);
      await nodes.restart(1, MEMBERS);
    },
    'restarts, and has yet to find the damage again': async () => {
      await Promise.all([1, 2].map((id) => nodes.nodes.get(id)!.kill()));
      await Promise.all([1, 2].map((id) => nodes.restart(id, MEMBERS)));
    },
    'reports nothing': async () => void nodes.network.lostMethods.add('cluster.usage'),
  };
  for (const [name, disturb] of Object.entries(disturbances))
    it(`keeps the intact replica if the node with the damage ${name}`, async () => {
      const steps = nodes.nodes.get(1)!.running.admin.removeNode(2, new AbortController().signal);
      await steps[Symbol.asyncIterator]().next();
      await nodes.sleep(30_000);
      await disturb();
      await nodes.sleep(40_000);
      await readOn(2);
    });

  it('gets a new copy if it is moved to the intact replica while that node is being removed', async () => {
    const steps = nodes.nodes.get(1)!.running.admin.removeNode(2, new AbortController().signal);
    await steps[Symbol.asyncIterator]().next();
    await nodes.sleep(30_000);
    const move = { topic: 't', partition: 0, replicas: [2] };
    await nodes.controller().controller.reassign([move], { allowReplicationFactorChange: true });
    await nodes.until(() => !nodes.nodes.get(1)!.metadata.state.members.has(2), 'node 2 is removed');
    await readOn(1);
  });

  it('is replaced by the reassignments that its node names', async () => {
    const advice = nodes.nodes.get(1)!.lines.filter((line) => line.includes('chronik cluster reassign'));
    assert.equal(advice.length, 1);
    const steps = [...advice[0]!.matchAll(/reassign t:0=(\d(?:,\d)?)/g)].map(([, ids]) => ids!.split(',').map(Number));
    assert.deepEqual(steps, [[2], [1, 2]]);
    for (const replicas of steps) {
      const { controller, metadata } = nodes.controller();
      await controller.reassign([{ topic: 't', partition: 0, replicas }], { allowReplicationFactorChange: true });
      const isComplete = (): boolean => metadata.state.assignment(metadata.topic('t')!.id, 0)!.target === undefined;
      await nodes.until(isComplete, 'the move is complete');
    }
    await nodes.until(() => nodes.nodes.get(1)!.partition('t', 0)?.status.highWatermark === RECORDS, 'the copy');
    await readOn(1);
  });
});
