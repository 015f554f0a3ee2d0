import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MessageType, NO_NODE } from '../../src/raft/index.ts';
import { skipPreVote } from '../../tools/raft/scenario.ts';
import { appliedData, bytes, Cluster } from './cluster.ts';

test('a follower that hears no leader campaigns after its timeout and is elected', () => {
  const cluster = new Cluster(3);
  cluster.tick(10);
  assert.deepEqual(cluster.leaders(), []);
  cluster.tick();
  assert.deepEqual(cluster.leaders(), [1]);
  for (const { node } of cluster.members) assert.equal(node.leader, 1);
});

test('election timeouts are spread over once to twice the configured ticks', () => {
  for (const [random, ticks] of [
    [0, 10],
    [0.999, 19],
  ] as const) {
    const cluster = new Cluster(1, { random: () => random });
    cluster.tick(ticks - 1);
    assert.equal(cluster.node(1).role, 'follower');
    cluster.tick();
    assert.equal(cluster.node(1).role, 'leader');
  }
});

test("a candidate's own vote counts only when it is durable", () => {
  const cluster = new Cluster(3);
  skipPreVote(cluster.node(1));
  cluster.collect();
  assert.deepEqual(cluster.messages, [], 'no vote is asked for before term and vote are durable');
  assert.equal(cluster.node(1).role, 'candidate');
  cluster.settle();
  assert.equal(cluster.node(1).role, 'leader');
});

test('a vote is sent only when it is durable, and survives a restart', () => {
  const cluster = new Cluster(3);
  skipPreVote(cluster.node(1));
  cluster.collect();
  cluster.member(1).sync();
  cluster.collect();
  cluster.deliver();
  cluster.collect();
  assert.deepEqual(cluster.messages, [], 'voters write before they answer');
  cluster.member(2).sync();
  cluster.member(2).restart();
  cluster.node(2).step({
    type: MessageType.Vote,
    from: 3,
    to: 2,
    term: 1,
    lastIndex: 0,
    lastTerm: 0,
    transfer: false,
  });
  const answers = [...cluster.member(2).drain(), ...cluster.member(2).works.flatMap(({ responses }) => responses)];
  assert.deepEqual(
    answers.map((answer) => 'reject' in answer && answer.reject),
    [true],
  );
});

test('a failed pre-vote never raises a term', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(3);
  cluster.tick(100);
  assert.equal(cluster.node(3).role, 'pre-candidate');
  assert.equal(cluster.node(3).term, 1);
  cluster.heal();
  cluster.tick(30);
  assert.deepEqual(cluster.leaders(), [1]);
  assert.equal(cluster.node(1).term, 1);
  assert.equal(cluster.node(3).leader, 1);
});

test('a node that lacks entries does not delay the election of the only node that can win', () => {
  const cluster = new Cluster(3);
  cluster.elect(2);
  cluster.isolate(1);
  cluster.node(2).propose(bytes('a'));
  cluster.settle();
  cluster.isolate(2);
  // Node 1 has the shorter timeout, so it always campaigns first.
  cluster.tick(20, [1, 3]);
  assert.deepEqual([cluster.node(3).role, cluster.node(3).term], ['leader', 2]);
});

test('followers that hear a leader ignore candidates', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.elect(2);
  assert.deepEqual(cluster.leaders(), [1]);
  assert.equal(cluster.node(3).term, 1);
});

test('a leader without a quorum steps down, and the others elect another one', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(1);
  cluster.tick(20);
  assert.equal(cluster.node(1).role === 'leader', false);
  cluster.tick(20);
  assert.deepEqual(cluster.leaders(), [2]);
});

test('a leader that can send but not receive is replaced', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.passes = ({ to }) => to !== 1;
  cluster.tick(60);
  const [leader] = cluster.leaders();
  assert.ok(leader === 2 || leader === 3);
});

test('a candidate with a shorter log cannot win', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(3);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.isolate(1);
  for (let i = 0; i < 5; i++) {
    cluster.tick(20, [2, 3]);
    assert.notEqual(cluster.node(3).role, 'leader');
  }
  assert.deepEqual(
    cluster.leaders().filter((id) => id !== 1),
    [2],
  );
  assert.deepEqual(appliedData(cluster.member(3)), ['a']);
});

test('learners do not campaign, but vote when asked', () => {
  const cluster = new Cluster(1, {}, 1);
  cluster.node(2).campaign();
  cluster.tick(50, [2]);
  assert.equal(cluster.node(2).role, 'follower');
  cluster.node(2).step({ type: MessageType.Vote, from: 9, to: 2, term: 5, lastIndex: 0, lastTerm: 0, transfer: false });
  cluster.member(2).drain();
  const [work] = cluster.member(2).works;
  const answer = work!.responses[0]!;
  assert.ok(answer.type === MessageType.VoteResponse && !answer.reject && work!.hardState?.vote === 9);
});

test('a follower that forgets its leader can vote at once', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(2).forgetLeader();
  assert.equal(cluster.node(2).leader, NO_NODE);
  cluster.isolate(1);
  cluster.elect(3);
  assert.ok(cluster.leaders().includes(3));
});

test('followers vote for their leader after it has stepped down', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.tick();
  cluster.isolate(1);
  cluster.tick(25, [1]);
  assert.notEqual(cluster.node(1).role, 'leader');
  assert.equal(cluster.node(2).leader, 1);
  cluster.heal();
  cluster.node(1).campaign();
  cluster.settle();
  assert.deepEqual(cluster.leaders(), [1]);
});

test('a leader whose storage fails steps down and stays silent until its node is created again', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).onStorageFailed();
  assert.deepEqual(cluster.node(1).propose(bytes('a')), {
    outcome: 'refused',
    reason: 'storage-failed',
    leader: NO_NODE,
  });
  cluster.tick(60);
  assert.equal(cluster.node(1).role, 'follower');
  assert.equal(cluster.leaders().length, 1);
  cluster.member(1).restart();
  cluster.tick(5);
  assert.equal(cluster.node(1).leader, cluster.leaders()[0]);
});

test('a leader whose disk hangs steps down, even if heartbeats are answered', () => {
  const cluster = new Cluster(3, { storageStallTicks: 15 });
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.collect();
  const stalled = cluster.member(1);
  for (let i = 0; i < 14; i++) {
    for (const { node } of cluster.members) node.tick();
    cluster.collect();
    cluster.deliver();
    for (const member of cluster.members) if (member !== stalled) while (member.sync());
  }
  assert.equal(cluster.node(1).role, 'leader');
  cluster.node(1).tick();
  assert.equal(cluster.node(1).role, 'follower');
});

test('elections in quick succession increase the election timeout up to a limit, and a lasting leader reduces it', () => {
  const timeouts = (electionBackoffMax: number): number[] => {
    const cluster = new Cluster(3, { random: () => 0, electionBackoffMax });
    cluster.isolate(1);
    const { node } = cluster.member(1);
    const ticks: number[] = [];
    for (let term = 0; term < 7; term++) {
      let waited = 0;
      for (; node.role !== 'pre-candidate'; waited++) {
        node.tick();
        cluster.settle();
      }
      ticks.push(waited);
      // The pre-vote succeeds, and the election gets no votes.
      const response = { type: MessageType.PreVoteResponse, reject: false, commit: 0, commitTerm: 0 } as const;
      node.step({ ...response, from: 2, to: 1, term: node.term + 1 });
      cluster.settle();
    }
    return ticks;
  };
  assert.deepEqual(timeouts(1), [10, 10, 10, 10, 10, 10, 10]);
  assert.deepEqual(timeouts(8), [10, 10, 10, 20, 40, 80, 80]);
});

test('a candidate does not campaign again before its vote requests have left', () => {
  const cluster = new Cluster(3, { random: () => 0, electionBackoffMax: 8 });
  const { node } = cluster.member(1);
  skipPreVote(node);
  cluster.collect();
  for (let ticks = 0; ticks < 50; ticks++) node.tick();
  assert.deepEqual([node.term, node.role], [1, 'candidate']);
  cluster.settle();
  assert.equal(node.role, 'leader');
});
