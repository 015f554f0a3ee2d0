import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfChangeOp } from '../../src/raft/index.ts';
import { appliedData, bytes, Cluster } from './cluster.ts';

const OPTIONS = { quiesceAfterTicks: 5 };

function quiesced(cluster: Cluster): number[] {
  return cluster.members.filter(({ node }) => node.quiesced).map(({ id }) => id);
}

function quiescedCluster(options = {}): Cluster {
  const cluster = new Cluster(3, { ...OPTIONS, ...options });
  cluster.elect(1);
  cluster.tick(7);
  assert.deepEqual(quiesced(cluster), [1, 2, 3]);
  return cluster;
}

test('an idle group quiesces, and does nothing per tick afterwards', () => {
  const cluster = quiescedCluster();
  cluster.collect();
  for (let i = 0; i < 1000; i++) for (const { node } of cluster.members) node.tick();
  assert.ok(cluster.members.every(({ node }) => !node.hasReady()));
  assert.deepEqual(cluster.leaders(), [1]);
});

test('a proposal ends quiescence in the whole group', () => {
  const cluster = quiescedCluster();
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  assert.deepEqual(quiesced(cluster), []);
  assert.deepEqual(appliedData(cluster.member(3)), ['a']);
  cluster.tick(8);
  assert.deepEqual(quiesced(cluster), [1, 2, 3]);
});

test('only requests for the leader end its quiescence: a read and a transfer, but not a refused proposal', () => {
  const cluster = quiescedCluster();
  assert.equal(cluster.node(2).propose(bytes('a')).outcome, 'refused');
  assert.deepEqual(quiesced(cluster), [1, 2, 3]);
  cluster.node(1).readIndex();
  cluster.settle();
  assert.equal(cluster.member(1).readStates.length, 1);
  cluster.tick(8);
  cluster.node(1).transferLeader(2);
  cluster.settle();
  assert.deepEqual(cluster.leaders(), [2]);
});

test('followers of a dead leader elect another one after `wake`', () => {
  const cluster = quiescedCluster();
  cluster.isolate(1);
  cluster.node(2).wake();
  cluster.tick(60, [2, 3]);
  assert.equal(cluster.leaders().filter((id) => id !== 1).length, 1);
});

test('a restarted follower finds its quiesced leader again', () => {
  const cluster = quiescedCluster();
  cluster.member(3).restart();
  cluster.tick(40);
  assert.equal(cluster.node(3).leader, 1);
  assert.equal(cluster.node(1).term, 1);
});

test('a follower that lags keeps the group active', () => {
  const cluster = new Cluster(3, OPTIONS);
  cluster.elect(1);
  cluster.passes = (message) => !(message.to === 3 && message.type === 1);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.tick(30);
  assert.deepEqual(quiesced(cluster), []);
});

test('a dead follower does not keep the group active, and ends its quiescence when it is back', () => {
  const cluster = new Cluster(3, OPTIONS);
  cluster.elect(1);
  cluster.isolate(3);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.tick(30);
  assert.deepEqual(quiesced(cluster), [1, 2]);
  cluster.heal();
  cluster.tick(40);
  assert.deepEqual(appliedData(cluster.member(3)), ['a']);
  assert.deepEqual(quiesced(cluster), [1, 2, 3]);
});

test('a voter that misses the replacement of all others keeps the group active, since it would ask only them', () => {
  const cluster = new Cluster(3, OPTIONS);
  const change = (leader: number, op: ConfChangeOp, id: number) => {
    cluster.node(leader).proposeConfChange({ transition: 0, changes: [{ op, id }], context: Buffer.alloc(0) });
    cluster.settle();
    cluster.tick(2);
  };
  cluster.elect(1);
  cluster.isolate(3);
  for (const id of [4, 5]) {
    cluster.add(id, cluster.node(1).membership, OPTIONS);
    change(1, ConfChangeOp.AddVoter, id);
  }
  cluster.node(1).transferLeader(4);
  cluster.settle();
  for (const id of [1, 2]) change(4, ConfChangeOp.Remove, id);
  assert.deepEqual(cluster.node(4).membership.voters, [3, 4, 5]);
  cluster.node(4).propose(bytes('a'));
  cluster.settle();
  cluster.tick(60, [4, 5]);
  cluster.heal();
  cluster.isolate(1, 2);
  cluster.tick(40, [3, 4, 5]);
  assert.deepEqual(appliedData(cluster.member(3)), ['a']);
});

test('a leader that is cut off steps down instead of quiescing, even if its followers have the whole log', () => {
  const cluster = new Cluster(3, OPTIONS);
  cluster.elect(1);
  cluster.isolate(1);
  cluster.tick(25, [1]);
  assert.equal(cluster.node(1).quiesced, false);
  assert.notEqual(cluster.node(1).role, 'leader');
});

test('an unreachable learner keeps the group active, since it never requests votes', () => {
  const cluster = new Cluster(2, OPTIONS);
  cluster.elect(1);
  cluster.node(1).proposeConfChange({ transition: 0, changes: [{ op: 2, id: 2 }], context: Buffer.alloc(0) });
  cluster.settle();
  assert.deepEqual(cluster.node(1).membership.learners, [2]);
  cluster.isolate(2);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.tick(30);
  assert.deepEqual(quiesced(cluster), []);
  cluster.heal();
  cluster.tick(10);
  assert.deepEqual(appliedData(cluster.member(2)), ['a']);
  cluster.tick(10);
  assert.deepEqual(quiesced(cluster), [1, 2]);
});

test('a learner that has forgotten its quiesced leader finds it again', () => {
  const cluster = new Cluster(2, OPTIONS);
  cluster.elect(1);
  cluster.node(1).proposeConfChange({ transition: 0, changes: [{ op: 2, id: 2 }], context: Buffer.alloc(0) });
  cluster.settle();
  cluster.tick(10);
  assert.deepEqual(quiesced(cluster), [1, 2]);
  const { term } = cluster.node(1);
  cluster.node(2).forgetLeader();
  cluster.tick(40);
  assert.equal(cluster.node(2).leader, 1);
  assert.equal(cluster.node(1).term, term);
  assert.deepEqual(quiesced(cluster), [1, 2]);
});

test('a follower that misses the last heartbeat ends the quiescence once, and the group quiesces again', () => {
  const cluster = new Cluster(3, OPTIONS);
  cluster.elect(1);
  cluster.passes = (message) => !(message.to === 3 && message.type === 7 && message.quiesce);
  cluster.tick(10);
  assert.deepEqual(quiesced(cluster), [1, 2]);
  cluster.heal();
  cluster.tick(40);
  assert.deepEqual(quiesced(cluster), [1, 2, 3]);
  assert.equal(cluster.node(1).term, 1);
});

test('a group in a joint configuration, or with entries to apply, does not quiesce', () => {
  const cluster = new Cluster(1, OPTIONS);
  cluster.elect(1);
  cluster.tick(4);
  cluster.node(1).proposeConfChange({ transition: 2, changes: [{ op: 2, id: 2 }], context: Buffer.alloc(0) });
  cluster.settle();
  assert.deepEqual(cluster.node(1).membership.votersOutgoing, [1]);
  cluster.tick(50);
  assert.deepEqual(quiesced(cluster), []);
});

test('a group does not wait for a follower that is known to be gone, but for a quorum', () => {
  const cluster = new Cluster(3, { ...OPTIONS, isGone: (peer: number) => peer !== 1 });
  cluster.elect(1);
  cluster.isolate(3);
  cluster.tick(7, [1, 2]);
  assert.deepEqual(quiesced(cluster), [1, 2]);
  cluster.isolate(1);
  cluster.node(1).wake();
  cluster.tick(25, [1]);
  assert.equal(cluster.node(1).quiesced, false);
  assert.notEqual(cluster.node(1).role, 'leader');
});
