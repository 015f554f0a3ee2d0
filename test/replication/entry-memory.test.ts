import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BufferPool } from '../../src/base/index.ts';
import type { PartitionLog } from '../../src/log/index.ts';
import { type Entry, EntryKind, type Message, MessageType } from '../../src/raft/index.ts';
import { BatchMemory } from '../../src/replication/group/batch-memory.ts';
import { GroupMemory } from '../../src/replication/group/group-memory.ts';
import { batch, dataEntry } from '../log/batches.ts';
import { NONE, TestCluster } from './support/cluster.ts';

const SIZE_BYTES = 64 * 1024;

function kept(): { memory: BatchMemory; pool: BufferPool; data: Buffer; letGo: () => void } {
  const pool = new BufferPool();
  const memory = new BatchMemory(pool);
  const { bytes, onReleased } = memory.keep(7, Buffer.alloc(SIZE_BYTES), undefined);
  return { memory, pool, data: bytes, letGo: onReleased! };
}

test('the memory of a batch returns to the pool when the log and the last message have released it', () => {
  const { memory, pool, data, letGo } = kept();
  const sent = memory.retain([{ index: 7, data }]);
  letGo();
  assert.equal(pool.freeBytes, 0);
  sent!();
  assert.equal(pool.freeBytes, SIZE_BYTES);
});

test('transferred memory is given back after its last use', () => {
  let givenBack = 0;
  const memory = { sizeBytes: SIZE_BYTES, take: () => () => givenBack++ };
  const { onReleased } = new BatchMemory(new BufferPool()).keep(7, Buffer.alloc(SIZE_BYTES), memory);
  onReleased!();
  assert.equal(givenBack, 1);
});

function entry(index: number): Entry {
  return { index, term: 1, kind: EntryKind.Data, data: Buffer.alloc(10) };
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
  return { memory: new GroupMemory(new BufferPool(), { hold } as unknown as PartitionLog), held };
}

test('entries that the Raft node reads are kept until its messages are sent, and messages keep what they contain', () => {
  const { memory, held } = opened();
  memory.holdRead([entry(1), entry(2)]);
  let sent: (() => void) | undefined;
  memory.whileSending(() => {
    assert.deepEqual(held, [0, 1, 1, 0]);
    sent = memory.hold([entry(2)]);
  });
  assert.deepEqual(held, [0, 0, 1, 0]);
  sent!();
  assert.deepEqual(held, [0, 0, 0, 0]);
});

test('entries that the Raft node reads while messages are sent are kept for the next messages', () => {
  for (const shownBefore of [false, true]) {
    const { memory, held } = opened();
    if (shownBefore) memory.holdRead([entry(1)]);
    memory.whileSending(() => {
      memory.holdRead([entry(2)]);
      memory.whileSending(() => memory.holdRead([entry(3)]));
      assert.deepEqual(held, [0, shownBefore ? 1 : 0, 0, 1]);
    });
    assert.deepEqual(held, [0, 0, 0, 1]);
    memory.whileSending(() => undefined);
    assert.deepEqual(held, [0, 0, 0, 0]);
  }
});

test('entries that a failed Raft node has read are never released', () => {
  const { memory, held } = opened();
  memory.holdRead([entry(1)]);
  memory.abandon();
  memory.whileSending(() => undefined);
  assert.deepEqual(held, [0, 1, 0, 0]);
});

test('the memory of a received entry is not reused before the entry is durable, even with older writes in progress', async () => {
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
  const append = (from: number, ofTerm: number, entries: readonly Entry[], release: () => void): void => {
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
    cluster.world.machine(1).run(() => group.step(message, release));
  };

  append(2, term + 1, [entryOf(prevIndex + 1, term + 1), entryOf(prevIndex + 2, term + 1)], () => undefined);
  await cluster.world.runFor(10);
  append(3, term + 2, [], () => undefined);
  for (let us = 0; log.durableIndex < prevIndex + 2; us += 5) {
    assert.ok(us < 100_000, 'the entries of the first leader are on disk');
    await cluster.world.runFor(5);
  }
  let durableAtRelease: number | undefined;
  append(3, term + 2, [entryOf(prevIndex + 1, term + 2)], () => {
    durableAtRelease = log.durableIndex;
  });
  assert.equal(log.durableIndex, prevIndex);
  await cluster.runFor(100);
  assert.equal(durableAtRelease, prevIndex + 1);
});
