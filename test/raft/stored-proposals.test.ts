// A leader that gives its entries to the storage itself.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Entry, EntryKind, MessageType } from '../../src/raft/index.ts';
import { appliedData, bytes, Cluster, type Member } from './cluster.ts';

function store({ node, storage }: Member, text: string): Entry {
  const entry = {
    index: node.lastIndex + 1,
    term: node.term,
    kind: EntryKind.Data,
    data: bytes(text),
    sizeBytes: text.length,
  };
  assert.equal(node.refusal(entry.data.length), undefined);
  storage.append([entry]);
  node.proposeStored(entry, false);
  return entry;
}

function led(voters: number): Cluster {
  const cluster = new Cluster(voters);
  cluster.elect(1);
  cluster.settle();
  return cluster;
}

test('a sole voter commits an entry when it is durable, without any output', () => {
  const leader = led(1).member(1);
  const { node } = leader;
  const [first, second] = [store(leader, 'a'), store(leader, 'b')];
  assert.deepEqual([node.commitIndex, node.hasReady()], [first.index - 1, false]);
  node.onStored(first.index, first.term);
  node.skipApplying();
  assert.deepEqual([node.commitIndex, node.hasReady()], [first.index, false]);
  node.onStored(second.index, second.term);
  assert.equal(node.commitIndex, second.index);
});

test('a leader counts itself only when its entry is durable', () => {
  const cluster = led(3);
  cluster.isolate(3);
  const { index, term } = store(cluster.member(1), 'a');
  cluster.settle();
  assert.deepEqual([cluster.node(2).lastIndex, cluster.node(1).commitIndex], [index, index - 1]);
  cluster.node(1).onStored(index, term);
  cluster.settle();
  assert.equal(appliedData(cluster.member(2)).at(-1), 'a');
});

test('a deposed leader campaigns without the bytes of entries whose write ended in an older term', () => {
  const cluster = led(3);
  const entry = store(cluster.member(1), 'a');
  cluster.settle();
  const node = cluster.node(1);
  assert.equal(node.commitIndex, entry.index);
  node.step({
    type: MessageType.Heartbeat,
    from: 2,
    to: 1,
    term: node.term + 1,
    commit: 0,
    readId: 0,
    sentTick: 0,
    quiesce: false,
  });
  node.onStored(entry.index, entry.term);
  Object.defineProperty(entry, 'data', { get: () => assert.fail('the entry was evicted') });
  node.step({ type: MessageType.TimeoutNow, from: 2, to: 1, term: node.term });
  assert.equal(node.role, 'candidate');
});

test('a follower refuses a proposal', () => {
  assert.notEqual(led(3).node(2).refusal(1), undefined);
});
