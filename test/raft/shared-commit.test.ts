// A node without a leader answers a refused pre-vote with its commit index, if that is higher than the refuser's.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind, type Message, MessageType } from '../../src/raft/index.ts';
import { bytes, Cluster, type Member } from './cluster.ts';

const TERM = 3;

/** 1 has the longest log and waits for 3, which is gone. Only 2 knows that the joint configuration has ended. */
function stuckGroup(refuserTerm = TERM): Cluster {
  const cluster = new Cluster(0);
  const joint = { voters: [1, 2], votersOutgoing: [1, 3], learners: [], learnersNext: [], autoLeave: true };
  const entries = [
    { index: 1, term: 1, kind: EntryKind.Data, data: bytes('first') },
    { index: 2, term: 1, kind: EntryKind.ConfChange, data: Buffer.alloc(0) },
    { index: 3, term: 1, kind: EntryKind.Data, data: bytes('last') },
  ];
  for (const { id, term, commit, lastIndex } of [
    { id: 1, term: refuserTerm, commit: 1, lastIndex: 3 },
    { id: 2, term: TERM, commit: 2, lastIndex: 2 },
  ]) {
    const member = cluster.add(id, joint);
    member.storage.append(entries.slice(0, lastIndex));
    member.storage.hardState = { ...member.storage.hardState, term, commit };
    member.restart();
  }
  cluster.settle();
  return cluster;
}

function refusal(term: number, commit: number) {
  const commitTerm = commit === 0 ? 0 : 1;
  return { type: MessageType.PreVoteResponse, from: 1, to: 2, term, reject: true, commit, commitTerm } as const;
}

function replies(member: Member, message: Message): Message[] {
  member.node.step(message);
  const messages = member.drain();
  while (member.sync()) messages.push(...member.drain());
  return messages;
}

for (const [name, term] of [
  ['an equal', TERM],
  ['a lower', TERM - 1],
  ['a higher', TERM + 1],
] as const) {
  test(`a refuser with ${name} term learns that the joint configuration has ended, and is elected`, () => {
    const cluster = stuckGroup(term);
    assert.deepEqual(cluster.node(1).membership.votersOutgoing, [1, 3]);
    cluster.elect(2);
    assert.equal(cluster.node(1).commitIndex, 2);
    assert.deepEqual(cluster.node(1).membership.votersOutgoing, []);
    cluster.elect(1);
    assert.deepEqual(cluster.leaders(), [1]);
  });

  test(`a refusal with ${name} term gets no reply if its commit index is equal, higher or 0`, () => {
    for (const commit of [2, 3, 0]) assert.deepEqual(replies(stuckGroup().member(2), refusal(term, commit)), []);
  });
}

test('the reply is addressed to the replica that refused', () => {
  assert.deepEqual(replies(stuckGroup().member(2), { ...refusal(TERM, 1), fromReplica: 7 }), [
    { ...refusal(TERM, 2), from: 2, to: 1, fromReplica: 0, toReplica: 7 },
  ]);
});

for (const [role, leader] of [
  ['follower', 1],
  ['leader', 2],
] as const) {
  test(`a ${role} in a group with a leader does not reply to a refusal`, () => {
    const cluster = new Cluster(2);
    cluster.elect(leader);
    cluster.node(leader).propose(bytes('second'));
    cluster.tick(2);
    const member = cluster.member(2);
    assert.equal(member.node.commitIndex, 2);
    for (const term of [member.node.term, member.node.term - 1])
      assert.deepEqual(replies(member, refusal(term, 1)), []);
  });
}

test('a shared commit index does not cost a pre-candidate the vote of its sender', () => {
  const member = new Cluster(3).member(2);
  member.node.campaign();
  const { term } = member.node;
  replies(member, refusal(term, 0));
  replies(member, { ...refusal(term + 1, 0), reject: false });
  assert.equal(member.node.role, 'candidate');
});
