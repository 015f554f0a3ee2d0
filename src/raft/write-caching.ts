import type { Core, Sender } from './core.ts';
import { type AppendMessage, type CachedMessage, type LogEndMessage, MessageType } from './message-types.ts';
import type { Progress } from './progress.ts';
import { majority } from './quorum.ts';
import type { AppendWork } from './ready.ts';
import { type Index, NO_NODE } from './types.ts';

// Write caching: entries count for clients once a quorum has them in memory, and are written later. Raft still commits
// only what a quorum has on disk, so logs cannot diverge, whatever is lost. A node marks its hard state before it
// acknowledges from memory. If it starts with that mark, it is uncertain: see `areVotesSufficient` in rules.ts.

/** Ticks without an acknowledgement from memory after which the mark is removed. */
const UNMARK_AFTER_TICKS = 2;
/** A power of two; see `isNewTermDue`. */
const NEW_TERM_AFTER_TIMEOUTS = 4;

// --- leaders ---

/**
 * Whether new entries may wait in memory. Not while a voter is missing: the next failure would then lose records, and
 * leave too few certain votes for an election.
 */
export function mayCache(core: Core): boolean {
  return core.caching.syncIndex < core.log.lastIndex && mayCacheNext(core);
}

function mayCacheNext(core: Core): boolean {
  const { caching, log } = core;
  if (caching.syncIndex > log.committed) return false;
  return !caching.isVoterGone && core.leadTransferee === NO_NODE && core.tracker.allVoters.every(isReplicating);
}

const isReplicating = ({ state }: Progress): boolean => state === 'replicate';

/** Whether this leader counts the entries in its own memory. */
export function isLeaderCaching(core: Core): boolean {
  return core.caching.syncIndex < core.log.lastIndex && cachesNext(core);
}

/** Whether `isLeaderCaching` holds after a further entry that may be cached. */
export function cachesNext(core: Core): boolean {
  return core.role === 'leader' && mayCacheNext(core) && core.caching.markedTerm === core.term;
}

/**
 * Whether this leader should begin a new term, because a voter that has cached entries is gone. That voter may return
 * uncertain, and its vote would then count only for a candidate with an entry of a later term.
 */
export function needsNewTerm({ tracker, settings, id, self }: Core): boolean {
  const { voters, votersOutgoing } = tracker;
  if (self === undefined || votersOutgoing.length > 0 || !voters.some(({ mayBeMarked }) => mayBeMarked)) return false;
  const gone = voters.filter((voter) => voter.id !== id && settings.isGone(voter.id));
  return gone.some(({ mayBeMarked }) => mayBeMarked) && voters.length - gone.length >= majority(voters.length);
}

/**
 * Called once per election timeout. Proposals are refused during an attempt, so the first one waits for a voter that is
 * only restarting, and the time until the next one doubles.
 */
export function isNewTermDue(core: Core): boolean {
  const { caching } = core;
  caching.goneTimeouts = needsNewTerm(core) ? caching.goneTimeouts + 1 : 0;
  return caching.goneTimeouts >= NEW_TERM_AFTER_TIMEOUTS && Number.isInteger(Math.log2(caching.goneTimeouts));
}

/** For a candidate that has won: whether a majority could have acknowledged an entry without any certain voter of it. */
export function mayHaveLostEntries({ tracker }: Core): boolean {
  return [tracker.voters, tracker.votersOutgoing].some((half) => {
    const others = half.filter(({ vote, isVoteUncertain }) => vote !== true || isVoteUncertain);
    // One of two voters keeps its vote even if its log is an old copy, so it cannot speak for the other.
    return others.length >= (half.length === 2 ? 1 : majority(half.length));
  });
}

/** Called before the leader hands out entries. */
export function cacheOwnEntries(core: Core): void {
  if (isLeaderCaching(core)) {
    noteAcknowledged(core);
    if (core.self !== undefined) core.self.cachedMatch = core.log.lastIndex;
  } else if (mayCache(core)) mark(core);
}

/** As `cacheOwnEntries`, for an entry that is in no work, and so must not delay the next one. */
export function cacheStoredEntry(core: Core): void {
  const { write } = core.caching;
  cacheOwnEntries(core);
  core.caching.write = write;
}

/** The index up to which a quorum has the log, in memory or on disk; at least the commit index. */
export function cachedIndex(core: Core): Index {
  const { caching, log, rules } = core;
  if (core.role !== 'leader' || caching.syncIndex >= log.lastIndex) return log.committed;
  // The leader's first entry is never cached, so all that follow are of its own term.
  if (!rules.mayPassSyncedEntry(caching.syncIndex, log.committed)) return log.committed;
  return Math.max(log.committed, rules.cachedQuorumIndex(core.tracker));
}

export function onCached(core: Core, peer: Progress, { index }: CachedMessage): void {
  if (peer.state !== 'replicate' || index <= peer.cachedMatch) return;
  peer.cachedMatch = index;
  peer.inflights.freeUpTo(index);
  peer.flowPaused = false;
  if (peer.next <= core.log.lastIndex) core.appendsWanted = true;
}

/** The end of a leader's log covers everything that the sender can have acknowledged in this term or before. */
export function onLogEndRequest(core: Core, request: LogEndMessage): void {
  const { from, requestId } = request;
  const { id, term, log } = core;
  const peer = core.member(from, request.fromReplica);
  if (peer !== undefined) peer.certainIndex = log.lastIndex;
  core.reply(request, { type: MessageType.LogEndResponse, from: id, to: from, term, requestId, index: log.lastIndex });
}

// --- followers ---

/** Responds to an Append message that was accepted up to `index`. */
export function acknowledgeAppend(core: Core, message: AppendMessage, index: Index): void {
  const { caching } = core;
  const { write } = caching;
  core.sendAppendResponse(message, index);
  if (message.isCached !== true || isUncertain(core)) return;
  if (message.entries.length > 0) {
    if (!core.rules.mayAcknowledgeFromMemory(caching.markedTerm, core.term)) {
      mark(core);
      return;
    }
    noteAcknowledged(core);
    core.reply(message, { type: MessageType.Cached, from: core.id, to: message.from, term: core.term, index });
  }
  caching.write = write === 'now' ? 'now' : 'later';
}

/** Called for a node that starts with the mark. */
export function becomeUncertain(core: Core): void {
  const { caching, term } = core;
  caching.isMarked = true;
  caching.uncertainTerm = term;
  // Any entry of a later term comes from a leader that had all acknowledged entries.
  caching.needed = { term: term + 1, index: 0 };
  // The response to a request from before the start may still be on its way.
  caching.requestId = Math.floor(core.settings.random() * 2 ** 48);
}

/** Whether this node may lack entries that it has acknowledged. */
export function isUncertain({ caching, log, rules }: Core): boolean {
  const { needed } = caching;
  if (needed === undefined) return false;
  if (!rules.isUpToDate(log.lastTerm, log.lastIndex, needed.term, needed.index)) return true;
  caching.needed = undefined;
  return false;
}

/** Asks the leader where its log ends, if this node is uncertain and does not know that yet. */
export function requestLogEnd(core: Core, leader: Sender): void {
  const { id, term, caching } = core;
  if (!isUncertain(core) || caching.needed!.term <= term) return;
  const { requestId } = caching;
  core.reply(leader, { type: MessageType.LogEndRequest, from: id, to: leader.from, term, requestId, index: 0 });
}

export function onLogEndResponse({ caching }: Core, { requestId, term, index }: LogEndMessage): void {
  if (caching.needed !== undefined && requestId === caching.requestId && term < caching.needed.term) {
    caching.needed = { term, index };
  }
}

// --- the mark ---

function noteAcknowledged({ caching }: Core): void {
  caching.idleTicks = 0;
  if (caching.write === 'nothing') caching.write = 'later';
}

function mark({ caching }: Core): void {
  caching.idleTicks = 0;
  if (caching.markWork !== undefined) return;
  caching.isMarked = true;
  caching.mustWriteMark = true;
}

/** Removes the mark, so that a crash leaves this node certain. That is written after all acknowledged entries. */
export function unmark(core: Core): void {
  const { caching, log } = core;
  if (!caching.isMarked || log.hasEntriesToWrite || isUncertain(core)) return;
  caching.isMarked = false;
  caching.mustWriteMark = true;
  caching.markWork = undefined;
  caching.markedTerm = 0;
}

export function tickCaching(core: Core): void {
  const { caching } = core;
  if (core.role === 'leader' && caching.syncIndex < core.log.lastIndex) {
    caching.isVoterGone = core.tracker.allVoters.some(({ id }) => id !== core.id && core.settings.isGone(id));
  }
  if (caching.isMarked && ++caching.idleTicks > UNMARK_AFTER_TICKS) unmark(core);
}

export function onWorkDurable({ caching }: Core, work: AppendWork): void {
  if (work !== caching.markWork) return;
  caching.markWork = undefined;
  caching.markedTerm = work.hardState!.term;
}
