import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainRecovery } from '../../sim/group/checks/recovery-check.ts';
import { EntryLog } from '../../sim/group/storage/entry-log.ts';
import { type AppendWork, type Entry, EntryKind, type HardState } from '../../src/raft/index.ts';

function entry(index: number, term: number): Entry {
  return { index, term, kind: EntryKind.Data, data: Buffer.from(`${index}/${term}`) };
}

function work(hardState: HardState | undefined, ...entries: Entry[]): AppendWork {
  return { hardState, mustSync: true, mayWait: false, snapshot: undefined, entries, responses: [] };
}

function logOf(hardState: HardState, ...entries: Entry[]): EntryLog {
  const log = new EntryLog();
  log.store(work(hardState, ...entries));
  return log;
}

const before = { term: 1, vote: 0, commit: 1 };
const after = { term: 2, vote: 3, commit: 1 };
const synced = logOf(before, entry(1, 1), entry(2, 1));
const unsynced = [work(after, entry(2, 2), entry(3, 2))];

test('recovery may return the synced entries, and any prefix of the others', () => {
  assert.equal(explainRecovery(synced, unsynced, logOf(before, entry(1, 1), entry(2, 1))), undefined);
  assert.equal(explainRecovery(synced, unsynced, logOf(after, entry(1, 1), entry(2, 1))), undefined);
  assert.equal(explainRecovery(synced, unsynced, logOf(after, entry(1, 1), entry(2, 2))), undefined);
  assert.equal(explainRecovery(synced, unsynced, logOf(after, entry(1, 1), entry(2, 2), entry(3, 2))), undefined);
});

test('recovery that loses or invents an entry or a vote is detected', () => {
  assert.match(explainRecovery(synced, unsynced, logOf(before, entry(1, 1)))!, /last 1\/1/);
  assert.match(explainRecovery(synced, [], logOf({ ...before, term: 0 }, entry(1, 1), entry(2, 1)))!, /term 0/);
  assert.match(explainRecovery(synced, unsynced, logOf(before, entry(1, 1), entry(2, 2)))!, /last 2\/2/);
  assert.match(explainRecovery(synced, [], logOf(before, entry(1, 1), entry(2, 1), entry(3, 1)))!, /last 3\/1/);
});
