import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SharedBuffer } from '../../src/base/index.ts';
import type { PartitionLog } from '../../src/log/index.ts';
import { type Entry, EntryKind, type Message, MessageType } from '../../src/raft/index.ts';
import { GroupMemory } from '../../src/replication/group/group-memory.ts';
import { batch, dataEntry } from '../log/batches.ts';
import { NONE, TestCluster } from './support/cluster.ts';

function entry(index: number, sizeBytes = 100_000): Entry {
  return { index, term: 1, kind: EntryKind.Data, data: Buffer.alloc(sizeBytes) };
}

/** A group's memory, with a log that counts how often each entry is held. */
function opened(): { memory: GroupMemory; held: number[] } {
  const held = [0, 0, 0, 0];
  const count = (entries: readonly Entry[], by: number): void => {
    for (const { index } of entries) held[index] = held[index]! + by;
  };
  const hold = (entries: readonly Entry[]): (() => void) => {
    count(entries, 1);
    return () => count(entries, -1);
  };
  return { memory: new GroupMemory({ hold } as unknown as PartitionLog), held };
}

test('entries that the Raft node reads are kept until its messages are sent, and messages keep their large ones', () => {
  const { memory, held } = opened();
  memory.holdRead([entry(1), entry(2)]);
  const reads = memory.takeReads();
  assert.equal(memory.hold([entry(1, 10)]), undefined);
  const sent = memory.hold([entry(1, 10), entry(2)]);
  memory.holdRead([entry(3)]);
  for (const release of reads) release();
  assert.deepEqual(held, [0, 0, 1, 1]);
  sent!();
  for (const release of memory.takeReads()) release();
  assert.deepEqual(held, [0, 0, 0, 0]);
});

test('the memory of a received entry is not reused before it is written, even if the entry is truncated meanwhile', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() !== undefined);
  assert.equal((await cluster.append(['first'])).errorCode, NONE);
  await cluster.runFor(1_000);
  for (const node of [2, 3]) cluster.kill(node);
  await cluster.runFor(5_000);
  const [partition] = cluster.nodes.get(1)!.replicas.all();
  const { group, log } = partition!;
  const { lastIndex: prevIndex, lastTerm: prevTerm, commitIndex: commit, logEndOffset } = log;
  const { term } = group;
  const entryOf = (index: number, ofTerm: number): Entry =>
    dataEntry(index, batch({ baseOffset: logEndOffset + index - prevIndex - 1, term: ofTerm }), ofTerm);
  const append = (from: number, ofTerm: number, received: Entry): void => {
    const entries = [received];
    const message: Message = {
      type: MessageType.Append,
      from,
      to: 1,
      term: ofTerm,
      prevIndex,
      prevTerm,
      commit,
      entries,
    };
    const memory = new SharedBuffer(received.data, { release: () => assert.fail('the log still needs the bytes') });
    cluster.world.machine(1).run(() => group.step(message, memory));
    memory.release();
  };

  append(2, term + 1, entryOf(prevIndex + 1, term + 1));
  append(3, term + 2, entryOf(prevIndex + 1, term + 2));
  assert.equal(log.durableIndex, prevIndex);
  await cluster.runFor(100);
  assert.deepEqual([log.durableIndex, log.lastTerm], [prevIndex + 1, term + 2]);
});
