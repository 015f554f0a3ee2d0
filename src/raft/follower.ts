import type { Core } from './core.ts';
import {
  type AppendMessage,
  type HeartbeatMessage,
  MessageType,
  type Snapshot,
  type SnapshotMessage,
} from './message-types.ts';
import { quiesceAsFollower } from './quiescence.ts';
import { replicaIdOf } from './replica-ids.ts';
import { acknowledgeAppend, requestLogEnd } from './write-caching.ts';

// The receiving side of AppendEntries and InstallSnapshot (paper, figure 2 and section 7).

export function onAppend(core: Core, message: AppendMessage): void {
  const { log, rules } = core;
  const { prevIndex, prevTerm, entries } = message;
  // Committed entries match already, so the response only tells the leader how far they reach.
  if (prevIndex < log.committed) {
    core.sendAppendResponse(message, log.committed);
    return;
  }
  if (!log.matches(prevIndex, prevTerm)) {
    refuseAppend(core, message);
    return;
  }
  let known = 0;
  while (known < entries.length && !rules.conflicts(log.term(entries[known]!.index), entries[known]!.term)) known++;
  if (known < entries.length) {
    const from = entries[known]!.index;
    if (from <= log.lastIndex) log.truncateFrom(from);
    for (let i = known; i < entries.length; i++) log.append(entries[i]!);
  }
  const lastMatching = prevIndex + entries.length;
  log.commitTo(rules.followerCommit(message.commit, lastMatching));
  acknowledgeAppend(core, message, lastMatching);
}

/**
 * Includes where the logs may agree, so that the leader does not have to go back entry by entry (paper, end of 5.3).
 */
function refuseAppend(core: Core, message: AppendMessage): void {
  const { log, rules } = core;
  const hint = rules.conflictHint(log, Math.min(message.prevIndex, log.lastIndex), message.prevTerm);
  core.reply(message, {
    type: MessageType.AppendResponse,
    from: core.id,
    to: message.from,
    term: core.term,
    index: message.prevIndex,
    reject: true,
    hintIndex: hint.index,
    hintTerm: hint.term,
  });
}

export function onHeartbeat(core: Core, message: HeartbeatMessage): void {
  core.log.commitTo(message.commit);
  requestLogEnd(core, message);
  if (message.quiesce && quiesceAsFollower(core, message.commit)) return;
  core.reply(message, {
    type: MessageType.HeartbeatResponse,
    from: core.id,
    to: message.from,
    term: core.term,
    readId: message.readId,
    sentTick: message.sentTick,
  });
}

export function onSnapshot(core: Core, message: SnapshotMessage): void {
  const installed = restore(core, message.snapshot);
  core.sendAppendResponse(message, installed ? core.log.lastIndex : core.log.committed);
}

/** Replaces the log by the snapshot. Returns false if the snapshot has nothing new. */
function restore(core: Core, snapshot: Snapshot): boolean {
  const { log, tracker } = core;
  const { index, term, membership } = snapshot;
  if (!core.rules.isSnapshotNewer(index, log.committed)) return false;
  // A membership change among the entries that are being applied belongs to the configuration before the snapshot. The
  // leader tries again.
  if (log.applying > log.applied) return false;
  // A snapshot of a configuration without this replica is not meant for it: it would not be a member any more.
  const { voters, votersOutgoing, learners } = membership;
  if (![voters, votersOutgoing, learners].some((half) => half.includes(core.id))) return false;
  if (!core.rules.isSameReplica(replicaIdOf(membership, core.id), core.replicaId)) return false;
  if (log.matches(index, term)) {
    // The log agrees and reaches further; only the commit index was behind (paper, figure 13, step 6).
    log.commitTo(index);
    return false;
  }
  log.restore(snapshot);
  tracker.restore(membership, log.lastIndex);
  return true;
}
