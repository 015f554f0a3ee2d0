import assert from 'node:assert/strict';
import { it } from 'node:test';
import {
  askMembership,
  MembershipWatch,
  type MembershipWatchOptions,
} from '../../src/cluster/members/membership-watch.ts';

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

it('of two equally new answers, that of release 0.4 does not count, since it does not mention folders', async () => {
  const answers = [
    { isMember: false, end: 12 },
    { isMember: false, hasOtherFolder: true, end: 12 },
  ];
  const options = {
    nodeId: 5,
    calls: { call: (peer: number) => Promise.resolve(answers[peer]) },
    transport: { peer: () => ({ state: 'up' }) },
  } as unknown as MembershipWatchOptions;
  assert.equal(await askMembership(options, [0, 1]), answers[1]);
  assert.equal(await askMembership(options, [1, 0]), answers[1]);
});
