import { assert } from '../base/index.ts';
import { isJoint, reconfigure } from './configuration.ts';
import type { Core } from './core.ts';
import type { ConfChange } from './membership-types.ts';
import type { ProposeResult, RefusalReason } from './raft-node.ts';
import { appendEntry, appendNoOp, appendOwn, broadcastAppend } from './replication.ts';
import { type Entry, EntryKind, NO_NODE } from './types.ts';
import { cacheStoredEntry } from './write-caching.ts';

// Appends new entries (paper, 5.3: "the leader appends the command to its log as a new entry").

/** Why `sizeBytes` of payload cannot be appended on this node; undefined if they can. */
export function refusalReason(core: Core, sizeBytes: number): RefusalReason | undefined {
  if (core.storageFailed) return 'storage-failed';
  // A leader that was removed may lead until there is a successor, but accepts nothing new.
  if (core.role !== 'leader' || core.self === undefined) return 'not-leader';
  if (core.leadTransferee !== NO_NODE) return 'leadership-transfer';
  // If nothing is uncommitted, any size is accepted, or large entries never would be. Empty entries always are, so that
  // leaders can work.
  const { uncommittedBytes } = core;
  if (sizeBytes > 0 && uncommittedBytes > 0 && uncommittedBytes + sizeBytes > core.settings.uncommittedBytesMax) {
    return 'uncommitted-full';
  }
  return undefined;
}

function refuse(core: Core, reason: RefusalReason): ProposeResult {
  return { outcome: 'refused', reason, leader: core.leader };
}

/** Appends one entry. */
export function propose(core: Core, kind: EntryKind, data: Buffer, isCacheable = false): ProposeResult {
  assert(kind !== EntryKind.ConfChange, 'a membership change is proposed as such');
  const reason = refusalReason(core, data.length);
  if (reason !== undefined) return refuse(core, reason);
  const { index, term } = appendEntry(core, kind, data, isCacheable);
  broadcastAppend(core);
  return { outcome: 'appended', index, term };
}

/** See RaftNode.proposeStored. */
export function proposeStored(core: Core, entry: Entry, isCacheable: boolean): void {
  assert(core.role === 'leader' && entry.kind === EntryKind.Data, 'only a leader stores its own data');
  if (!core.isWriting) core.ticksSinceWorkDone = 0;
  appendOwn(core, entry, isCacheable);
  core.log.handOutLast();
  if (isCacheable) cacheStoredEntry(core);
  broadcastAppend(core);
}

/** Appends several data entries, all or none. */
export function proposeBatch(core: Core, batch: readonly Buffer[]): ProposeResult {
  assert(batch.length > 0, 'a batch of proposals has at least one');
  let sizeBytes = 0;
  for (const data of batch) sizeBytes += data.length;
  const reason = refusalReason(core, sizeBytes);
  if (reason !== undefined) return refuse(core, reason);
  const index = core.log.lastIndex + 1;
  for (const data of batch) appendEntry(core, EntryKind.Data, data);
  broadcastAppend(core);
  return { outcome: 'appended', index, term: core.term };
}

/**
 * Appends a membership change. If it must wait for another one, an empty entry is appended instead, as in etcd, so that
 * a batch keeps its order.
 */
export function proposeConfChange(core: Core, change: ConfChange, data: Buffer): ProposeResult {
  const reason = refusalReason(core, data.length);
  if (reason !== undefined) return refuse(core, reason);
  const verdict = judgeConfChange(core, change);
  if (verdict === 'conf-change-invalid') return refuse(core, verdict);
  if (verdict === 'conf-change-pending') {
    appendNoOp(core);
    broadcastAppend(core);
    return refuse(core, verdict);
  }
  const { index, term } = appendEntry(core, EntryKind.ConfChange, data);
  core.pendingConfIndex = index;
  broadcastAppend(core);
  return { outcome: 'appended', index, term };
}

function judgeConfChange(core: Core, change: ConfChange): 'ok' | 'conf-change-pending' | 'conf-change-invalid' {
  if (core.settings.disableConfChangeValidation) return 'ok';
  const { membership } = core.tracker;
  const wantsToLeave = change.changes.length === 0;
  if (core.rules.isConfChangePending(core.pendingConfIndex, core.log.applied)) return 'conf-change-pending';
  if (isJoint(membership) !== wantsToLeave) return 'conf-change-pending';
  return reconfigure(membership, change).ok ? 'ok' : 'conf-change-invalid';
}
