import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind, type Message, MessageType, NO_NODE } from '../../src/raft/index.ts';
import { appliedData, bytes, Cluster } from './cluster.ts';

test('entries that a quorum has on disk are committed and applied by all members in order', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const first = cluster.node(1).propose(bytes('a'));
  assert.deepEqual(first, { outcome: 'appended', index: 2, term: 1 });
  assert.deepEqual(cluster.node(1).proposeBatch([bytes('b'), bytes('c')]), { outcome: 'appended', index: 3, term: 1 });
  cluster.settle();
  for (const member of cluster.members) assert.deepEqual(appliedData(member), ['a', 'b', 'c']);
});

test('payloads are not copied', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const payload = bytes('a');
  cluster.node(1).propose(payload);
  cluster.settle();
  for (const { applied } of cluster.members) assert.equal(applied[applied.length - 1]!.data, payload);
});

test('a leader counts itself only when its own write is durable', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(3);
  cluster.node(1).propose(bytes('a'));
  cluster.collect();
  cluster.deliver();
  cluster.collect();
  while (cluster.member(2).sync());
  cluster.collect();
  cluster.deliver();
  assert.equal(cluster.node(1).status().peers[1]!.match, 2);
  assert.equal(cluster.node(1).commitIndex, 1, 'one of three is known to have it');
  cluster.member(1).sync();
  assert.equal(cluster.node(1).commitIndex, 2);
});

test('a leader commits entries that a quorum of others has, but applies them only when they are durable here', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  for (let i = 0; i < 3; i++) {
    cluster.collect();
    cluster.deliver();
    for (const id of [2, 3]) while (cluster.member(id).sync());
  }
  cluster.collect();
  assert.equal(cluster.node(1).commitIndex, 2);
  assert.deepEqual(appliedData(cluster.member(1)), []);
  cluster.settle();
  assert.deepEqual(appliedData(cluster.member(1)), ['a']);
});

test('a single voter commits when its write is durable', () => {
  const cluster = new Cluster(1);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.collect();
  assert.equal(cluster.node(1).commitIndex, 1);
  cluster.settle();
  assert.equal(cluster.node(1).commitIndex, 2);
});

test('several proposals are sent in one message, at the next ready', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  for (const text of ['a', 'b', 'c']) cluster.node(1).propose(bytes(text));
  cluster.collect();
  const appends = cluster.messages.filter((message) => message.type === MessageType.Append);
  assert.deepEqual(
    appends.map(({ to, entries }) => [to, entries.length]),
    [
      [2, 3],
      [3, 3],
    ],
  );
});

test('messages are limited in bytes, and an entry above the limit is sent alone', () => {
  const cluster = new Cluster(2, { appendBytesMax: 1000 });
  cluster.elect(1);
  cluster.node(1).proposeBatch([400, 400, 5000, 1].map((size) => Buffer.alloc(size)));
  cluster.collect();
  const sizes = cluster.messages.map((message) =>
    message.type === MessageType.Append ? message.entries.map(({ data }) => data.length) : [],
  );
  assert.deepEqual(sizes, [[400, 400], [5000], [1]]);
});

test('a follower that does not answer gets no more than its window, in messages and in bytes', () => {
  for (const options of [{ inflightMessagesMax: 3 }, { inflightBytesMax: 250 }]) {
    const cluster = new Cluster(2, options);
    cluster.elect(1);
    cluster.passes = ({ to }) => to !== 2;
    for (let i = 0; i < 10; i++) {
      cluster.node(1).propose(Buffer.alloc(100));
      cluster.settle();
    }
    const peer = cluster.node(1).status().peers[1]!;
    assert.ok(peer.paused);
    assert.ok(peer.inflightMessages <= 3);
    cluster.heal();
    cluster.tick(3);
    assert.equal(cluster.node(2).lastIndex, 11);
    assert.equal(cluster.node(1).status().peers[1]!.inflightMessages, 0);
  }
});

test('heartbeats alone reveal lost messages', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.passes = (message) => message.type !== MessageType.Append;
  cluster.node(1).proposeBatch([bytes('a'), bytes('b')]);
  cluster.settle();
  assert.equal(cluster.node(1).commitIndex, 1);
  cluster.heal();
  cluster.tick(2);
  for (const member of cluster.members) assert.deepEqual(appliedData(member), ['a', 'b']);
});

test('an unreachable follower is probed, and returns to pipelining when it answers', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).reportUnreachable(2);
  assert.equal(cluster.node(1).status().peers[1]!.state, 'probe');
  cluster.tick();
  assert.equal(cluster.node(1).status().peers[1]!.state, 'replicate');
});

test('an unreachable follower with nothing in flight gets new entries without waiting for a heartbeat', () => {
  const cluster = new Cluster(2);
  cluster.elect(1);
  cluster.node(1).reportUnreachable(2);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  assert.deepEqual(appliedData(cluster.member(2)), ['a']);
});

test('entries are sent again if the probe that carried them was lost', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  let attempts = 0;
  // The first attempt is an ordinary append, and the second is the probe.
  cluster.passes = (message) =>
    message.type !== MessageType.Append || message.to !== 2 || message.entries.length === 0 || ++attempts > 2;
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.tick(3);
  assert.deepEqual([attempts, appliedData(cluster.member(2))], [3, ['a']]);
});

test('the entries behind a snapshot are sent once, although its response arrives after a probe', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(3);
  const { storage, node } = cluster.member(1);
  node.proposeBatch(['a', 'b', 'c'].map(bytes));
  cluster.settle();
  storage.compact(3);
  storage.newestSnapshot = { index: 3, term: 1, membership: node.membership, data: Buffer.alloc(0) };
  const late: Message[] = [];
  const sent: string[] = [];
  cluster.passes = (message) => {
    if (message.type === MessageType.Append) sent.push(...message.entries.map(({ data }) => `${data}`));
    const isLate = message.type === MessageType.AppendResponse && !message.reject;
    if (isLate) late.push(message);
    return !isLate;
  };
  cluster.tick(3);
  assert.equal(node.status().peers[2]!.pendingSnapshot, 3);
  node.reportSnapshot(3, true);
  cluster.tick(3);
  for (const message of late.splice(0)) {
    node.step(message);
    cluster.settle();
  }
  assert.deepEqual([sent, cluster.node(3).commitIndex], [['c'], 4]);
});

test('after entries could not be sent, the leader continues with them once the earlier ones are acknowledged', () => {
  const cluster = new Cluster(2, { appendBytesMax: 1 });
  cluster.elect(1);
  cluster.node(1).proposeBatch(['a', 'b', 'c'].map(bytes));
  cluster.collect();
  cluster.messages.pop();
  cluster.node(1).reportUnreachable(2, 3);
  const sent: string[] = [];
  cluster.passes = (message) => {
    if (message.type === MessageType.Append) sent.push(...message.entries.map(({ data }) => `${data}`));
    assert.ok(message.type !== MessageType.AppendResponse || !message.reject);
    return true;
  };
  cluster.settle();
  assert.deepEqual(sent, ['a', 'b', 'c']);
});

test('conflicting log ends are resolved by terms in few messages', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  // While it is disconnected, node 1 appends many entries that no other node receives.
  cluster.isolate(1);
  for (let i = 0; i < 200; i++) cluster.node(1).propose(bytes('lost'));
  cluster.settle();
  cluster.tick(40);
  const leader = cluster.leaders().find((id) => id !== 1)!;
  cluster.node(leader).propose(bytes('kept'));
  cluster.settle();
  cluster.heal();
  let refusals = 0;
  cluster.passes = (message) => {
    if (message.type === MessageType.AppendResponse && message.reject) refusals++;
    return true;
  };
  cluster.tick(3);
  assert.deepEqual(appliedData(cluster.member(1)), ['kept']);
  assert.ok(refusals <= 3, `${refusals} refusals`);
});

test('a delayed message does not undo a newer one', () => {
  const cluster = new Cluster(2);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.collect();
  const [early] = cluster.messages;
  cluster.settle();
  cluster.node(1).propose(bytes('b'));
  cluster.settle();
  cluster.node(2).step(early!);
  assert.equal(cluster.node(2).lastIndex, 3);
});

test('proposals above the limit of uncommitted bytes are refused, except for a single large entry', () => {
  const cluster = new Cluster(3, { uncommittedBytesMax: 1000 });
  cluster.elect(1);
  cluster.isolate(1);
  assert.equal(cluster.node(1).propose(Buffer.alloc(1500)).outcome, 'appended');
  const refused = cluster.node(1).propose(Buffer.alloc(1));
  assert.deepEqual(refused, { outcome: 'refused', reason: 'uncommitted-full', leader: 1 });
  assert.equal(cluster.node(1).proposeBatch([Buffer.alloc(0), Buffer.alloc(1)]).outcome, 'refused');
  cluster.heal();
  cluster.tick(2);
  assert.equal(cluster.node(1).status().uncommittedBytes, 0);
  assert.equal(cluster.node(1).propose(Buffer.alloc(1000)).outcome, 'appended');
});

test('a follower refuses proposals, and names the leader', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  assert.deepEqual(cluster.node(2).propose(bytes('a')), { outcome: 'refused', reason: 'not-leader', leader: 1 });
  assert.deepEqual(cluster.node(3).proposeBatch([bytes('b')]), { outcome: 'refused', reason: 'not-leader', leader: 1 });
});

test('entries that are only on disk are requested, loaded and sent', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.isolate(3);
  for (const text of ['a', 'b', 'c']) cluster.node(1).propose(bytes(text));
  cluster.settle();
  const { storage, loads } = cluster.member(1);
  const onDisk = storage.entries.bind(storage);
  storage.entries = () => undefined as never;
  cluster.heal();
  for (let i = 0; i < 4 && loads.length === 0; i++) cluster.tick();
  assert.equal(loads.length, 1, 'one load for the lagging follower');
  cluster.tick(3);
  assert.equal(loads.length, 1, 'and no second one meanwhile');
  for (let load = loads.shift(); load !== undefined; load = loads.shift()) {
    cluster.node(1).onLoaded(load, onDisk(load.from, load.to, load.bytesMax));
    cluster.settle();
  }
  assert.deepEqual(appliedData(cluster.member(3)), ['a', 'b', 'c']);
});

test('committed entries that are on disk only are loaded before they are applied', () => {
  const cluster = new Cluster(1);
  cluster.elect(1);
  cluster.node(1).proposeBatch([bytes('a'), bytes('b')]);
  cluster.settle();
  const member = cluster.member(1);
  const onDisk = member.storage.entries.bind(member.storage);
  member.storage.entries = () => undefined as never;
  member.storage.hardState = { ...member.storage.hardState, commit: 3 };
  member.restart();
  cluster.settle();
  const load = member.loads.shift()!;
  assert.deepEqual([load.peer, load.from, load.to], [NO_NODE, 1, 4]);
  member.node.onLoaded(load, undefined);
  assert.ok(!member.node.hasReady(), 'not again at once');
  cluster.tick();
  const again = member.loads.shift()!;
  member.node.onLoaded(again, onDisk(again.from, again.to, again.bytesMax));
  cluster.settle();
  assert.deepEqual(appliedData(member), ['a', 'b']);
});

test('the entries being applied are limited', () => {
  const cluster = new Cluster(1, { applyBytesMax: 100 });
  cluster.elect(1);
  cluster.node(1).proposeBatch(Array.from({ length: 10 }, () => Buffer.alloc(50)));
  const { node } = cluster.member(1);
  let handedOut = 0;
  while (node.hasReady()) {
    const { append, committed } = node.ready();
    if (append !== undefined) {
      cluster.member(1).write(append);
      node.onAppended(append);
    }
    assert.ok(committed.length <= 1);
    handedOut += committed.length;
    if (committed.length > 0) node.onApplied(committed[0]!.index);
  }
  assert.equal(handedOut, 10);
});

test('a late write does not make the entry durable that replaced its own', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const append = { type: MessageType.Append, from: 1, to: 2, prevIndex: 1, prevTerm: 1, commit: 1 } as const;
  const entry = { index: 2, kind: EntryKind.Data, data: bytes('old') };
  const member = cluster.member(2);
  member.node.step({ ...append, term: 1, entries: [{ ...entry, term: 1 }] });
  member.drain();
  member.node.step({ ...append, from: 3, term: 2, entries: [{ ...entry, term: 2, data: bytes('new') }] });
  member.drain();
  assert.equal(member.works.length, 2);
  member.sync();
  assert.equal(member.node.status().durableIndex, 1);
  const answers = member.drain();
  assert.ok(answers.every((message) => message.term === 1));
  member.sync();
  assert.equal(member.node.status().durableIndex, 2);
});

test('heartbeats without changes cause no writes', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.tick(3);
  for (const { node } of cluster.members) node.tick();
  cluster.collect();
  cluster.deliver();
  cluster.collect();
  for (const { works } of cluster.members) assert.deepEqual(works, []);
});

test('a restarted node continues from its durable state', () => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  cluster.node(1).propose(bytes('a'));
  cluster.settle();
  cluster.member(2).restart();
  assert.equal(cluster.node(2).term, 1);
  assert.equal(cluster.node(2).lastIndex, 2);
  cluster.tick(3);
  assert.deepEqual(appliedData(cluster.member(2)), ['a']);
});
