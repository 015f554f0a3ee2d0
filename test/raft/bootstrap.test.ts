import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_MEMBERSHIP } from '../../src/raft/configuration.ts';
import { ConfChangeOp, initialLog, MessageType } from '../../src/raft/index.ts';
import { appliedData, bytes, Cluster } from './cluster.ts';

function foundedBy(voters: number[], learners: number[] = []): Cluster {
  const cluster = new Cluster(0);
  const { entries, hardState } = initialLog(voters, learners);
  for (const id of [...voters, ...learners]) {
    // With one entry in a message, a replica could stop anywhere in the log.
    const member = cluster.add(id, EMPTY_MEMBERSHIP, { appendBytesMax: 1 });
    member.storage.append(entries);
    member.storage.hardState = hardState;
    member.restart();
  }
  cluster.settle();
  cluster.elect(voters[0]!);
  return cluster;
}

function change(cluster: Cluster, op: ConfChangeOp, id: number): void {
  cluster.node(1).proposeConfChange({ transition: 0, changes: [{ op, id }], context: Buffer.alloc(0) });
  cluster.settle();
}

/** Node 3 is cut off and removed. Node 2 is removed, deletes its log, and is added again as an empty learner. */
function withEmptiedReplica(): Cluster {
  const cluster = foundedBy([1, 2, 3]);
  cluster.isolate(3);
  change(cluster, ConfChangeOp.Remove, 3);
  change(cluster, ConfChangeOp.Remove, 2);
  cluster.members.splice(1, 1);
  cluster.add(2, EMPTY_MEMBERSHIP);
  cluster.node(1).propose(bytes('a'));
  change(cluster, ConfChangeOp.AddLearner, 2);
  cluster.tick(2, [1]);
  return cluster;
}

test('initial voters that store the same first entries form a group', () => {
  const cluster = foundedBy([1, 2], [3]);
  assert.deepEqual(cluster.leaders(), [1]);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  assert.deepEqual(cluster.node(3).membership, { ...EMPTY_MEMBERSHIP, voters: [1, 2], learners: [3] });
  assert.deepEqual(appliedData(cluster.member(3)), ['a']);
});

test('a joining node learns the members from the log', () => {
  const cluster = foundedBy([1, 2], [3]);
  cluster.node(1).propose(bytes('a'));
  cluster.add(4, EMPTY_MEMBERSHIP);
  change(cluster, ConfChangeOp.AddVoter, 4);
  cluster.tick(2);
  assert.deepEqual(cluster.node(4).membership, { ...EMPTY_MEMBERSHIP, voters: [1, 2, 4], learners: [3] });
  assert.deepEqual(appliedData(cluster.member(4)), ['a']);
});

test('a node that was removed before gets no entries until a snapshot has told it the current members', () => {
  const cluster = withEmptiedReplica();
  assert.equal(cluster.node(2).lastIndex, 0);

  const { commitIndex: index, term, membership } = cluster.node(1);
  cluster.member(1).storage.newestSnapshot = { index, term, membership, data: Buffer.alloc(0) };
  cluster.node(1).propose(bytes('b'));
  cluster.tick(2, [1]);
  assert.deepEqual(cluster.node(2).membership, { ...EMPTY_MEMBERSHIP, voters: [1], learners: [2] });
  assert.deepEqual(appliedData(cluster.member(2)), ['b']);
});

test('an emptied replica does not elect a former member that still counts it as a voter', () => {
  const cluster = withEmptiedReplica();
  cluster.isolate(1);
  cluster.tick(60, [2, 3]);
  assert.deepEqual(cluster.leaders(), [1]);
});

test('a leader ignores the acknowledgement of entries that it does not have', () => {
  const cluster = foundedBy([1, 2, 3]);
  cluster.isolate(1);
  const leader = cluster.node(1);
  const { commitIndex, term } = leader;
  leader.propose(bytes('a'));
  cluster.settle();
  const index = leader.lastIndex + 1;
  leader.step({
    type: MessageType.AppendResponse,
    from: 2,
    to: 1,
    term,
    index,
    reject: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  assert.equal(leader.commitIndex, commitIndex);
});

test('after a late acknowledgement of an erased replica, heartbeats commit nothing on its empty successor', () => {
  const cluster = foundedBy([1, 2, 3]);
  const leader = cluster.node(1);
  const { lastIndex: index, term } = leader;
  change(cluster, ConfChangeOp.Remove, 2);
  cluster.members.splice(1, 1);
  cluster.add(2, EMPTY_MEMBERSHIP);
  cluster.isolate(2);
  change(cluster, ConfChangeOp.AddLearner, 2);
  const type = MessageType.AppendResponse;
  leader.step({ type, from: 2, to: 1, term, index, reject: false, hintIndex: 0, hintTerm: 0 });
  cluster.settle();

  cluster.heal();
  const { commitIndex, membership } = leader;
  cluster.member(1).storage.newestSnapshot = { index: commitIndex, term, membership, data: Buffer.alloc(0) };
  cluster.tick(3, [1]);
  assert.equal(cluster.node(2).commitIndex, commitIndex);
});
