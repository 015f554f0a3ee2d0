// Defects that the simulator (docs/internals/simulator.md) found in the core, each as its shortest sequence.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  createRaftNode,
  type Entry,
  EntryKind,
  encodeConfChange,
  type MembershipConfig,
  MessageType,
} from '../../src/raft/index.ts';
import { MemoryStorage } from '../../tools/raft/memory-storage.ts';
import { skipPreVote } from '../../tools/raft/scenario.ts';
import { bytes, Cluster, Member } from './cluster.ts';

function change(op: ConfChange['changes'][number]['op'], id: number): ConfChange {
  return { transition: ConfChangeTransition.Auto, changes: [{ op, id }], context: Buffer.alloc(0) };
}

function members(...voters: number[]): MembershipConfig {
  return { voters, votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
}

function entry(index: number, term: number, text = ''): Entry {
  return { index, term, kind: EntryKind.Data, data: bytes(text) };
}

/**
 * A group of two. Its leader 1 has removed itself, and has one entry more than 2, which does not know of the removal.
 */
function groupOfTheRemoved(): Cluster {
  const cluster = new Cluster(2);
  cluster.elect(1);
  cluster.node(1).proposeConfChange(change(ConfChangeOp.Remove, 1));
  cluster.collect();
  cluster.deliver();
  cluster.node(1).propose(bytes('one more'));
  // From now on, 2 receives nothing: neither the other entry nor the commit index of the change.
  cluster.passes = ({ to }) => to === 1;
  cluster.settle();
  cluster.heal();
  return cluster;
}

test('a group continues after its leader removed itself and was the only one to know that this is committed', () => {
  const cluster = groupOfTheRemoved();
  assert.deepEqual(cluster.node(1).membership.voters, [2]);
  assert.deepEqual(cluster.node(2).membership.voters, [1, 2]);
  assert.ok(cluster.node(1).lastIndex > cluster.node(2).lastIndex);
  assert.deepEqual(cluster.leaders(), []);
  cluster.tick(60);
  assert.deepEqual(cluster.leaders(), [2]);
  assert.deepEqual(cluster.node(2).membership.voters, [2]);
});

test('a refused vote contains the commit index, and the candidate gives up if it learns of a membership change', () => {
  const storage = new MemoryStorage();
  storage.membership = members(1, 2, 3, 4);
  const removal = {
    ...entry(2, 1),
    kind: EntryKind.ConfChange,
    data: encodeConfChange(change(ConfChangeOp.Remove, 4)),
  };
  storage.append([entry(1, 1), removal]);
  storage.hardState = { term: 1, vote: 0, commit: 1 };
  const candidate = new Member({
    id: 4,
    storage,
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0,
  });
  candidate.drain();
  skipPreVote(candidate.node);
  candidate.drain();
  while (candidate.sync()) candidate.drain();
  assert.equal(candidate.node.role, 'candidate');
  const response = { type: MessageType.VoteResponse, to: 4, term: 2 } as const;
  candidate.node.step({ ...response, from: 1, reject: true, commit: 2, commitTerm: 1 });
  candidate.drain();
  assert.equal(candidate.node.commitIndex, 2);
  assert.deepEqual(candidate.node.membership.voters, [1, 2, 3]);
  for (const from of [2, 3]) {
    candidate.node.step({ ...response, from, reject: false, commit: 0, commitTerm: 0 });
  }
  assert.equal(candidate.node.role, 'follower', 'a removed node does not win with the votes of the old configuration');
});

test('a refused vote does not commit entries that the candidate has with another term', () => {
  const storage = new MemoryStorage();
  storage.membership = members(1, 2, 3);
  storage.append([entry(1, 1), entry(2, 1)]);
  storage.hardState = { term: 3, vote: 0, commit: 0 };
  const candidate = new Member({ id: 3, storage, electionTicks: 10, heartbeatTicks: 1, random: () => 0 });
  candidate.node.campaign();
  candidate.drain();
  const refusal = { type: MessageType.PreVoteResponse, from: 1, to: 3, term: 3, reject: true } as const;
  candidate.node.step({ ...refusal, commit: 2, commitTerm: 2 });
  assert.equal(candidate.node.commitIndex, 0);
});

test('a snapshot that arrives while committed entries are being applied is refused', () => {
  const storage = new MemoryStorage();
  storage.membership = members(1, 2);
  const addition = {
    ...entry(1, 1),
    kind: EntryKind.ConfChange,
    data: encodeConfChange(change(ConfChangeOp.AddVoter, 3)),
  };
  storage.append([addition]);
  storage.hardState = { term: 1, vote: 0, commit: 1 };
  const node = createRaftNode({ id: 2, storage, electionTicks: 10, heartbeatTicks: 1, random: () => 0 });
  assert.equal(node.ready().committed.length, 1);
  const snapshot = { index: 9, term: 1, membership: members(2, 3), data: Buffer.alloc(0) };
  const message = { type: MessageType.Snapshot, from: 1, to: 2, term: 1, snapshot } as const;
  node.step(message);
  assert.deepEqual(node.membership.voters, [1, 2], 'the entries belong to this configuration');
  assert.deepEqual(node.applyConfChange(change(ConfChangeOp.AddVoter, 3)).voters, [1, 2, 3]);
  node.onApplied(1);
  node.step(message);
  assert.deepEqual(node.membership.voters, [2, 3], 'afterwards it is welcome');
});

test('waiting reads are confirmed when only this voter is left', () => {
  const cluster = new Cluster(2, { pendingReadsMax: 1 });
  cluster.elect(1);
  cluster.settle();
  cluster.node(1).proposeConfChange(change(ConfChangeOp.Remove, 2));
  cluster.collect();
  cluster.deliver();
  while (cluster.member(2).sync());
  while (cluster.member(1).sync());
  // The response that commits the change arrives after the heartbeat of the read was lost.
  cluster.member(1).node.readIndex();
  cluster.passes = ({ type }) => type !== MessageType.Heartbeat;
  cluster.settle();
  assert.deepEqual(cluster.node(1).membership.voters, [1]);
  assert.equal(cluster.member(1).readStates.length, 1);
  assert.equal(cluster.node(1).readIndex().outcome, 'pending');
});

test('entries that newer ones in memory replace are never loaded from disk', () => {
  const storage = new MemoryStorage();
  storage.membership = members(1, 2, 3);
  storage.append([entry(1, 1, 'kept'), entry(2, 1, 'old')]);
  storage.hardState = { term: 1, vote: 0, commit: 0 };
  storage.entries = () => undefined as never;
  const node = createRaftNode({
    id: 2,
    storage,
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0,
  });
  node.step({
    type: MessageType.Append,
    from: 1,
    to: 2,
    term: 2,
    prevIndex: 1,
    prevTerm: 1,
    commit: 2,
    entries: [entry(2, 2, 'new')],
  });
  const { loads } = node.ready();
  assert.deepEqual(
    loads.map(({ from, to }) => [from, to]),
    [[1, 2]],
    'entry 2 of term 1 is still on the disk, but not of the log',
  );
});

test('old refusals and acknowledgements that arrive by turns do not make the leader send its window again', () => {
  const cluster = new Cluster(2, { appendBytesMax: 1 });
  cluster.elect(1);
  const leader = cluster.member(1);
  for (let count = 0; count < 20; count++) leader.node.propose(bytes('a'));
  assert.equal(leader.drain().length, 20);
  const response = { type: MessageType.AppendResponse, from: 2, to: 1, term: 1, hintIndex: 1, hintTerm: 1 } as const;
  const sent = [];
  for (let index = 2; index < 20; index++) {
    leader.node.step({ ...response, index, reject: true });
    leader.node.step({ ...response, index: 1, reject: false });
    sent.push(...leader.drain());
  }
  assert.equal(sent.length, 1, 'one probe');
  cluster.messages.push(...sent);
  cluster.settle();
  assert.equal(cluster.node(2).lastIndex, 21);
});
