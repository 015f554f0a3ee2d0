import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MessageType, NO_NODE } from '../../src/raft/index.ts';
import { bytes, Cluster } from './cluster.ts';

function requestRead(cluster: Cluster, id: number): number {
  const result = cluster.node(id).readIndex();
  assert.equal(result.outcome, 'pending');
  return result.outcome === 'pending' ? result.requestId : 0;
}

test('a read is confirmed by a round of heartbeats, at the commit index of its arrival', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  const requestId = requestRead(cluster, 1);
  cluster.collect();
  assert.deepEqual(cluster.member(1).readStates, []);
  cluster.settle();
  assert.deepEqual(cluster.member(1).readStates, [{ requestId, index: 2 }]);
});

test('reads that arrive together share one round of heartbeats', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  for (let i = 0; i < 100; i++) requestRead(cluster, 1);
  cluster.collect();
  assert.equal(cluster.messages.filter(({ type }) => type === MessageType.Heartbeat).length, 2);
  cluster.settle();
  assert.equal(cluster.member(1).readStates.length, 100);
});

test('a follower reads through its leader', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const requestId = requestRead(cluster, 2);
  cluster.settle();
  assert.deepEqual(cluster.member(2).readStates, [{ requestId, index: 1 }]);
});

test('without a leader a read is refused', () => {
  const cluster = new Cluster(3);
  assert.deepEqual(cluster.node(1).readIndex(), { outcome: 'refused', reason: 'not-leader', leader: NO_NODE });
});

test('a new leader serves no reads before it has committed an entry of its term', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  // The next leader has the entry, but does not know that it is committed. Its own first entry is not delivered.
  cluster.isolate(1);
  cluster.passes = (message) =>
    message.from !== 1 && message.to !== 1 && !(message.type === MessageType.Append && message.entries.length > 0);
  cluster.tick(40, [2, 3]);
  const leader = cluster.leaders().find((id) => id !== 1)!;
  const requestId = requestRead(cluster, leader);
  cluster.settle();
  cluster.tick(2, [2, 3]);
  assert.deepEqual(cluster.member(leader).readStates, []);
  cluster.isolate(1);
  cluster.tick(3, [2, 3]);
  assert.deepEqual(cluster.member(leader).readStates, [{ requestId, index: 3 }]);
});

test('a leader that does not know that it was replaced confirms no reads', () => {
  const cluster = new Cluster(3, { checkQuorum: false });
  cluster.elect(1);
  cluster.isolate(1);
  cluster.tick(40, [2, 3]);
  cluster.elect(2);
  requestRead(cluster, 1);
  cluster.tick(30);
  assert.equal(cluster.node(1).role, 'leader');
  assert.deepEqual(cluster.member(1).readStates, []);
});

test('answers to earlier heartbeats do not confirm a read', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  requestRead(cluster, 1);
  cluster.collect();
  cluster.deliver();
  cluster.collect();
  const answers = cluster.messages;
  cluster.messages = [];
  assert.equal(answers.length, 2);
  // The responses are late: meanwhile, there is another read, whose heartbeats are lost.
  requestRead(cluster, 1);
  cluster.collect();
  cluster.messages = [];
  for (const answer of answers) cluster.node(1).step(answer);
  cluster.collect();
  assert.equal(cluster.member(1).readStates.length, 1);
});

test('a leader that steps down reports its waiting reads as dropped', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(1);
  const requestId = requestRead(cluster, 1);
  cluster.tick(25);
  assert.deepEqual(cluster.member(1).readsDropped, [requestId]);
});

test('more waiting reads than the limit are refused', () => {
  const cluster = new Cluster(3, { pendingReadsMax: 2 });
  cluster.elect(1);
  cluster.isolate(1);
  requestRead(cluster, 1);
  requestRead(cluster, 1);
  assert.deepEqual(cluster.node(1).readIndex(), { outcome: 'refused', reason: 'reads-full', leader: 1 });
});

test('a single voter answers reads at once', () => {
  const cluster = new Cluster(1, {}, 1);
  cluster.elect(1);
  const requestId = requestRead(cluster, 1);
  cluster.collect();
  assert.deepEqual(cluster.member(1).readStates, [{ requestId, index: 1 }]);
});

test('request ids are not reused after a restart', () => {
  let draws = 0;
  const cluster = new Cluster(3, { random: () => (++draws % 97) / 97 });
  cluster.elect(1);
  const before = requestRead(cluster, 2);
  cluster.member(2).restart();
  cluster.tick(2);
  assert.notEqual(requestRead(cluster, 2), before);
});

test('waiting reads are confirmed when the leader becomes the only voter', () => {
  const cluster = new Cluster(2);
  cluster.elect(1);
  cluster.passes = ({ type }) => type !== MessageType.HeartbeatResponse;
  const requestId = requestRead(cluster, 1);
  cluster.settle();
  assert.deepEqual(cluster.member(1).readStates, []);
  cluster.node(1).proposeConfChange({ transition: 0, changes: [{ op: 1, id: 2 }], context: Buffer.alloc(0) });
  cluster.settle();
  assert.deepEqual(cluster.member(1).readStates, [{ requestId, index: 1 }]);
});
