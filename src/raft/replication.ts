import { assert } from '../base/index.ts';
import { decodeConfChange } from './conf-change-codec.ts';
import type { Core } from './core.ts';
import { entrySizeBytes } from './entry-ring.ts';
import { ConfChangeOp } from './membership-types.ts';
import { MessageType } from './message-types.ts';
import type { Progress } from './progress.ts';
import { releasePostponedReads } from './reads.ts';
import { matchOf } from './tracker.ts';
import { type Entry, EntryKind, type Index, type NodeId } from './types.ts';
import { mayCache } from './write-caching.ts';

// The leader's sending side of log replication (paper, 5.3), pipelined and flow-controlled (dissertation, 10.2).

const EMPTY = Buffer.alloc(0);
const NO_ENTRIES: readonly Entry[] = [];

/** Appends an entry with the next index and the current term. The leader counts itself for it when it is durable. */
export function appendEntry(core: Core, kind: EntryKind, data: Buffer, isCacheable = false): Entry {
  const entry: Entry = { index: core.log.lastIndex + 1, term: core.term, kind, data };
  appendOwn(core, entry, isCacheable);
  return entry;
}

/** As `appendEntry`, for an entry that the caller has made. */
export function appendOwn(core: Core, entry: Entry, isCacheable: boolean): void {
  assert(entry.term === core.term, 'a leader appends entries of its own term');
  core.log.append(entry);
  if (!isCacheable) core.caching.syncIndex = entry.index;
  // Only applying frees these bytes.
  if (!core.settings.appliesConfChangesOnly) core.uncommittedBytes += entry.data.length;
  core.idleTicks = 0;
}

/** A new leader's first entry (paper, section 8). */
export function appendNoOp(core: Core): void {
  appendEntry(core, EntryKind.NoOp, EMPTY);
}

/** Sends all followers what is new at the next `ready()`, together with whatever is added before it. */
export function broadcastAppend(core: Core): void {
  if (core.tracker.hasOthers) core.appendsWanted = true;
}

/** Sends what `broadcastAppend` and `resumeAppends` have asked for. */
export function flushAppends(core: Core): void {
  if (!core.appendsWanted) return;
  core.appendsWanted = false;
  for (const peer of core.tracker.peers) if (peer.id !== core.id) sendAllAppends(core, peer);
}

/** Sends one peer as many entries as its window allows, or at least a newer commit index. */
function sendAllAppends(core: Core, peer: Progress): void {
  if (!sendAppend(core, peer, peer.canBumpCommit(core.log.committed))) return;
  while (sendAppend(core, peer, false));
}

/** Sends a peer what its response has made possible. */
export function resumeAppends(core: Core, peer: Progress): void {
  if (!peer.paused && (peer.next <= core.log.lastIndex || peer.canBumpCommit(core.log.committed))) {
    core.appendsWanted = true;
  }
}

/**
 * Sends one Append message to a peer, or a snapshot if the log no longer has the entries. If there is nothing to send,
 * sends an empty message only if `evenIfEmpty` (a probe, or a commit index). Returns false if nothing was sent.
 */
export function sendAppend(core: Core, peer: Progress, evenIfEmpty: boolean): boolean {
  if (peer.paused) return false;
  const { log } = core;
  const prevIndex = peer.next - 1;
  const lastIndex = log.lastIndex;
  const prevTerm = log.term(prevIndex);
  if (prevTerm === undefined || (peer.next <= lastIndex && peer.next < log.firstIndex)) return sendSnapshot(core, peer);
  // This voter has lost its log. With some of the entries, it could take itself for the only voter that it once was.
  if (peer.next === 1 && !peer.isLearner && core.storage.isOnlyPeer?.(peer.id) === true)
    return sendSnapshot(core, peer);
  // An empty voter may have been removed by an entry that this leader has not applied yet.
  if (peer.replicaId === 0 && (peer.isLearner || peer.next === 1)) {
    peer.removalIndex ??= lastRemovalOf(core, peer.id);
    if (core.rules.skipsEarlierMemberships(peer.next, peer.removalIndex)) return sendSnapshot(core, peer);
  }

  let entries = NO_ENTRIES;
  const admittedBytes = peer.next <= lastIndex && peer.takesEntries ? core.gate.admit(peer.id, peer.next) : 0;
  // A peer that takes no entries still gets an empty message from time to time: if everything in flight was lost, the
  // response shows that.
  if (admittedBytes > 0) {
    const slice = log.slice(peer.next, lastIndex + 1, Math.min(admittedBytes, core.settings.appendBytesMax));
    // Only durable entries: beyond them, the storage may still return entries that the unstable tail replaces.
    if (slice === undefined) return requestLoad(core, peer, Math.min(lastIndex, log.durableIndex) + 1);
    entries = slice;
    core.gate.onQueued(peer.id, entries);
  }
  if (entries.length === 0 && !evenIfEmpty) return false;
  sendEntries(core, peer, prevTerm, entries);
  return true;
}

/** The index of the last entry in the log that removes the node; 0 if there is none. */
function lastRemovalOf({ storage }: Core, node: NodeId): Index {
  const removes = ({ data }: Entry): boolean =>
    decodeConfChange(data).changes.some(({ op, id }) => op === ConfChangeOp.Remove && id === node);
  return storage.confChangeHistory().findLast(removes)?.index ?? 0;
}

function sendEntries(core: Core, peer: Progress, prevTerm: number, entries: readonly Entry[]): void {
  const commit = core.log.committed;
  const message = {
    type: MessageType.Append,
    from: core.id,
    to: peer.id,
    term: core.term,
    prevIndex: peer.next - 1,
    prevTerm,
    commit,
    entries,
  };
  // What a learner has in memory counts for nothing.
  const isCached = mayCache(core) && !peer.isLearner;
  if (isCached && entries.length > 0) peer.mayBeMarked ||= !core.settings.isGone(peer.id);
  core.send(isCached ? { ...message, isCached } : message);
  let sizeBytes = 0;
  for (const entry of entries) sizeBytes += entrySizeBytes(entry);
  peer.sent(entries.length, sizeBytes);
  peer.sentCommit = commit;
}

/** Asks the caller for entries that are only on disk; one request per peer at a time. */
function requestLoad(core: Core, peer: Progress, to: number): boolean {
  if (peer.loading) return false;
  peer.loading = true;
  const { appendBytesMax: bytesMax } = core.settings;
  core.loads.push({ peer: peer.id, from: peer.next, to, bytesMax, term: core.term });
  return false;
}

/** Sends old entries that were read for a peer; undefined if they could not be read. */
export function sendLoaded(core: Core, peer: Progress, from: number, entries: readonly Entry[] | undefined): void {
  peer.loading = false;
  // The response to the next heartbeat leads to another attempt.
  if (entries === undefined) return;
  assert(entries.length > 0 && entries[0]!.index === from, 'loaded entries begin where they were asked for');
  const prevTerm = core.log.term(from - 1);
  if (peer.next === from && peer.takesEntries && prevTerm !== undefined) sendEntries(core, peer, prevTerm, entries);
  resumeAppends(core, peer);
}

/** The peer needs entries that the log no longer has (paper, section 7). Sends nothing to a peer that is not heard. */
function sendSnapshot(core: Core, peer: Progress): boolean {
  if (!peer.recentlyActive) return false;
  const snapshot = core.log.snapshotForPeer();
  if (snapshot === undefined) return false;
  assert(snapshot.index >= core.log.firstIndex - 1, 'a snapshot reaches up to where the log begins');
  peer.becomeSnapshot(snapshot.index);
  core.send({ type: MessageType.Snapshot, from: core.id, to: peer.id, term: core.term, snapshot });
  return true;
}

/**
 * Advances the commit index to what a quorum has, if that entry is of the current term. Returns true if it advanced.
 */
export function maybeCommit(core: Core): boolean {
  const { log, rules, tracker } = core;
  const index = rules.quorumIndex(tracker, matchOf);
  if (index <= log.committed || !rules.mayCommit(log.term(index), core.term)) return false;
  log.commitTo(index);
  releasePostponedReads(core);
  return true;
}
