import type { AppendWork, HardState } from '../../../src/raft/index.ts';
import type { EntryLog } from '../storage/entry-log.ts';

/**
 * Checks that recovery found everything that was reported durable, and a prefix of what was only passed to the log,
 * with hard states and entries in order. After a failed write the log drops entries but still stores hard states, so
 * each of the two may then end anywhere. Returns undefined if `found` is such a state, otherwise what is wrong with it.
 */
export function explainRecovery(
  synced: EntryLog,
  unsynced: readonly AppendWork[],
  found: EntryLog,
  hasFailed = false,
): string | undefined {
  const isFound = hasFailed ? isAnyPrefix(synced, unsynced, found) : isPrefix(synced.copy(), unsynced, found);
  if (isFound) return undefined;
  const works = unsynced.map(({ hardState, entries }) => {
    const state = hardState === undefined ? '' : describeState(hardState);
    return `${state} entries ${entries.map(({ index, term }) => `${index}/${term}`).join(' ')}`;
  });
  return `recovery found ${describe(found)}, but synced was ${describe(synced)} and unsynced [${works.join('; ')}]`;
}

function isPrefix(expected: EntryLog, unsynced: readonly AppendWork[], found: EntryLog): boolean {
  if (isSame(expected, found)) return true;
  for (const { hardState, snapshot, entries } of unsynced) {
    // The hard state is stored with the snapshot or not at all.
    if (snapshot !== undefined) expected.restart(snapshot);
    if (hardState !== undefined || snapshot !== undefined) {
      expected.hardState = hardState ?? expected.hardState;
      if (isSame(expected, found)) return true;
    }
    for (const entry of entries) {
      expected.append([entry]);
      if (isSame(expected, found)) return true;
    }
  }
  return false;
}

function isAnyPrefix(synced: EntryLog, unsynced: readonly AppendWork[], found: EntryLog): boolean {
  const states = [synced.hardState, ...unsynced.flatMap(({ hardState }) => hardState ?? [])];
  const withoutStates = unsynced.map((work) => ({ ...work, hardState: undefined }));
  return states.some((hardState) => {
    const expected = synced.copy();
    expected.hardState = hardState;
    return isPrefix(expected, withoutStates, found);
  });
}

function isSame(left: EntryLog, right: EntryLog): boolean {
  if (left.lastIndex !== right.lastIndex || !isSameState(left, right)) return false;
  const first = Math.max(left.firstIndex, right.firstIndex) - 1;
  for (let index = left.lastIndex; index >= first; index--) {
    if (left.term(index) !== right.term(index)) return false;
  }
  return true;
}

/**
 * The commit index is a hint, which recovery may raise from other knowledge. Whether it is right is checked when the
 * node starts.
 */
function isSameState({ hardState, lastIndex }: EntryLog, found: EntryLog): boolean {
  const { term, vote, commit, isCaching } = found.hardState;
  const isCommitFitting = commit >= Math.min(hardState.commit, lastIndex) && commit <= found.lastIndex;
  return term === hardState.term && vote === hardState.vote && isCaching === hardState.isCaching && isCommitFitting;
}

function describe(log: EntryLog): string {
  return `${describeState(log.hardState)} last ${log.lastIndex}/${log.lastTerm}`;
}

function describeState({ term, vote, commit }: HardState): string {
  return `(term ${term} vote ${vote} commit ${commit})`;
}
