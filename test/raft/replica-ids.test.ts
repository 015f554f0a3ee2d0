import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_MEMBERSHIP, reconfigure } from '../../src/raft/configuration.ts';
import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  changesToSoleVoter,
  decodeConfChange,
  encodeConfChange,
  type MemberChange,
  MessageType,
} from '../../src/raft/index.ts';
import { Cluster, type Member } from './cluster.ts';

const THREE = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };

function change(...changes: MemberChange[]): ConfChange {
  return { transition: ConfChangeTransition.Auto, changes, context: Buffer.alloc(0) };
}

/** Gives the node an empty log with this id. It begins with the first members, as after replaying the first entries. */
function replace(cluster: Cluster, id: number, replicaId: number): Member {
  cluster.members.splice(cluster.members.indexOf(cluster.member(id)), 1);
  const member = cluster.add(id, THREE);
  Object.assign(member.storage, { replicaId });
  member.restart();
  return member;
}

test('a replica neither votes nor campaigns in the place of its predecessor', () => {
  const cluster = new Cluster(3);
  cluster.isolate(1);
  const successor = replace(cluster, 2, 1);
  cluster.tick(50);
  assert.deepEqual(cluster.leaders(), []);
  assert.equal(successor.node.role, 'follower');
});

test('a replica gets entries only once it is added with its id, and then passes through earlier memberships', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const successor = replace(cluster, 2, 4);
  cluster.tick(5);
  assert.equal(successor.node.lastIndex, 0);
  for (const each of [
    { op: ConfChangeOp.Remove, id: 2 },
    { op: ConfChangeOp.AddLearner, id: 2, replicaId: 4 },
    { op: ConfChangeOp.AddVoter, id: 2, replicaId: 4 },
  ]) {
    assert.equal(cluster.node(1).proposeConfChange(change(each)).outcome, 'appended');
    cluster.tick(2);
  }
  assert.deepEqual(successor.node.membership, { ...THREE, replicaIds: { 2: 4 } });
  cluster.node(1).transferLeader(2);
  cluster.settle();
  assert.deepEqual(cluster.leaders(), [2]);
});

test('the acknowledgement of another replica on the node of a member does not count', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(1);
  const leader = cluster.node(1);
  leader.propose(Buffer.from('a'));
  cluster.settle();
  const { term, lastIndex: index } = leader;
  const response = { type: MessageType.AppendResponse, from: 2, to: 1, term, index, reject: false };
  leader.step({ ...response, hintIndex: 0, hintTerm: 0, fromReplica: 1, toReplica: 0 });
  assert.equal(leader.commitIndex, index - 1);
  leader.step({ ...response, hintIndex: 0, hintTerm: 0 });
  assert.equal(leader.commitIndex, index);
});

test('a change without ids and epoch has the encoding that earlier releases read', () => {
  const plain = change({ op: ConfChangeOp.AddLearner, id: 4 });
  assert.equal(encodeConfChange(plain).toString('hex'), '01000001024010000000000000');
  for (const each of [
    plain,
    { ...plain, epoch: 3 },
    change({ op: ConfChangeOp.AddVoter, id: 4, replicaId: 2 ** 40 }),
  ]) {
    assert.deepEqual(decodeConfChange(encodeConfChange(each)), each);
  }
});

test('a joint configuration cannot have two replicas on one node', () => {
  const both = change({ op: ConfChangeOp.Remove, id: 3 }, { op: ConfChangeOp.AddLearner, id: 3, replicaId: 1 });
  assert.equal(reconfigure(THREE, both).ok, false);
});

test('a survivor whose log still names its predecessor becomes the only voter with its own id', () => {
  let membership = THREE;
  for (const each of changesToSoleVoter(THREE, [], 2, 5)) {
    const result = reconfigure(membership, each);
    assert.ok(result.ok);
    membership = { ...result.membership, voters: [...result.membership.voters] };
  }
  assert.deepEqual(membership, { ...THREE, voters: [2], replicaIds: { 2: 5 } });
});
