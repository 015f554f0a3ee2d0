import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { MembershipWatch, type MembershipWatchOptions } from '../../src/cluster/members/membership-watch.ts';
import { TestNodes } from './nodes.ts';

it('a node takes itself for removed only if a peer with newer metadata says so', async () => {
  let end = 12;
  const options = {
    nodeId: 5,
    peers: [2],
    calls: { serve: () => undefined, call: () => Promise.resolve({ isMember: false, end }) },
    // As after a start, before the node knows how much of its log is committed.
    metadata: { state: { members: new Map() }, appliedEnd: 0 },
    partition: { status: { logEndOffset: 159 } },
    checkReplica: () => Promise.resolve(),
    transport: { peer: () => ({ state: 'up' }) },
  };
  const watch = new MembershipWatch(options as unknown as MembershipWatchOptions);
  assert.equal(await watch.isRemoved(), false, 'the metadata of node 2 may be older than this member');
  end = 160;
  assert.equal(await watch.isRemoved(), true);
});

describe('a node that only learns the metadata', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('a learner of the metadata that was removed while disconnected stops when it reconnects', async () => {
    await nodes.found([1, 2, 3, 4, 5, 6]);
    const controller = nodes.controller();
    const six = nodes.nodes.get(6)!;
    await nodes.until(() => controller.running.partition.status.membership.learners.includes(6), 'node 6 is a learner');
    nodes.network.isolate(6);
    await nodes.until(() => controller.metadata.fencedBrokers.has(6), 'node 6 is fenced');
    for await (const _ of controller.running.admin.removeNode(6, new AbortController().signal));
    assert.equal(controller.metadata.state.members.has(6), false);
    nodes.network.heal();
    await nodes.until(() => six.fatal.length > 0, 'node 6 stops');
    assert.match(six.fatal[0]!.message, /no longer a member/);
  });
});
