import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionLog } from '../../src/log/index.ts';
import { type AppendWork, type Entry, EntryKind, type HardState } from '../../src/raft/index.ts';
import { LogWrites } from '../../src/replication/group/log-writes.ts';
import { GroupMetrics } from '../../src/replication/metrics.ts';

function entry(index: number, term = 1): Entry {
  return { index, term, kind: EntryKind.Data, data: Buffer.alloc(10) };
}

function work(entries: readonly Entry[], hardState?: HardState): AppendWork {
  return { hardState, mustSync: true, mayWait: false, snapshot: undefined, entries, responses: [] };
}

/** Writes to a log that keeps the terms of its entries and records all calls. */
function opened() {
  const calls: string[] = [];
  const terms = [0];
  const log = {
    durableAppend: 0,
    commitIndex: 0,
    hardState: { term: 1, vote: 1, commit: 0 },
    get lastIndex() {
      return terms.length - 1;
    },
    termAt: (index: number) => terms[index],
    flushCached: () => undefined,
    get lastAppend() {
      return calls.length;
    },
    propose: () => log.append([entry(terms.length)]),
    append(entries: readonly Entry[], hardState?: HardState): number {
      if (entries.length > 0) terms.length = entries[0]!.index;
      terms.push(...entries.map(({ term }) => term));
      if (hardState !== undefined) log.hardState = hardState;
      return calls.push(`append ${entries.map(({ index }) => index)}`);
    },
  };
  const partitionLog = log as unknown as PartitionLog;
  const onTruncated = (index: number): void => void calls.push(`truncate ${index}`);
  return {
    log,
    calls,
    writes: new LogWrites(partitionLog, new GroupMetrics(0), { onTruncating: onTruncated }),
  };
}

test('a work without entries completes only when the proposals before it are durable', () => {
  const { log, calls, writes } = opened();
  for (const _ of [1, 2]) writes.propose(Buffer.alloc(10), undefined, false, 0);
  const response = work([]);
  writes.add(response, undefined);
  log.durableAppend = 1;
  assert.deepEqual([writes.takeDurable(), writes.takeProposed()], [undefined, true]);
  log.durableAppend = 2;
  assert.deepEqual([writes.takeDurable(), writes.takeProposed(), writes.takeProposed()], [response, true, false]);
  assert.deepEqual(calls, ['append 1', 'append 2']);
});

test('a work with only a commit index writes nothing, and completes together with the works before it', () => {
  const { log, calls, writes } = opened();
  const works = [work([entry(1), entry(2)]), work([], { term: 1, vote: 1, commit: 2 })];
  for (const each of works) writes.add(each, undefined);
  assert.equal(writes.takeDurable(), undefined);
  log.durableAppend = 1;
  assert.deepEqual([writes.takeDurable(), writes.takeDurable()], works);
  writes.add(work([], { term: 2, vote: 3, commit: 2 }), undefined);
  assert.deepEqual(calls, ['append 1,2', 'append '], 'a vote is written');
});

test('entries of another leader replace conflicting ones, which is reported before', () => {
  const { calls, writes } = opened();
  writes.add(work([entry(1), entry(2), entry(3)]), undefined);
  writes.add(work([entry(1), entry(2, 2)]), undefined);
  assert.deepEqual(calls, ['append 1,2,3', 'truncate 2', 'append 2']);
});
