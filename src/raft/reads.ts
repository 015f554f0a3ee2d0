import type { Core } from './core.ts';
import { MessageType, type ReadIndexMessage, type ReadIndexResponseMessage } from './message-types.ts';
import type { ReadResult } from './raft-node.ts';
import { ackedReadIdOf } from './tracker.ts';
import { type Index, NO_NODE, type NodeId } from './types.ts';

// Linearizable reads without writing to the log (dissertation, 6.4).

/** Handles a read request of the caller: on this node if it leads, otherwise by forwarding it to the leader. */
export function requestRead(core: Core): ReadResult {
  const refused = (reason: 'not-leader' | 'reads-full'): ReadResult => ({
    outcome: 'refused',
    reason,
    leader: core.leader,
  });
  if (core.leader === NO_NODE) return refused('not-leader');
  if (core.role === 'leader') {
    if (core.reads.waiting >= core.settings.pendingReadsMax) return refused('reads-full');
    const requestId = core.reads.newRequestId();
    startRead(core, core.id, requestId);
    return { outcome: 'pending', requestId };
  }
  const requestId = core.reads.newRequestId();
  core.send({ type: MessageType.ReadIndex, from: core.id, to: core.leader, term: 0, requestId });
  return { outcome: 'pending', requestId };
}

/**
 * Handles a read that was forwarded to this node as leader. A read that cannot be served is dropped, because the
 * requesting node has a timeout.
 */
export function onReadIndex(core: Core, message: ReadIndexMessage): void {
  if (core.role === 'leader') {
    if (core.reads.waiting < core.settings.pendingReadsMax) startRead(core, message.from, message.requestId);
  } else if (core.leader !== NO_NODE && message.from !== core.leader) {
    core.send({ ...message, to: core.leader });
  }
}

export function onReadIndexResponse(core: Core, message: ReadIndexResponseMessage): void {
  core.reads.states.push({ requestId: message.requestId, index: message.index });
}

function startRead(core: Core, from: NodeId, requestId: number): void {
  const { log, reads, rules, tracker } = core;
  core.idleTicks = 0;
  if (!rules.mayRead(log.term(log.committed), core.term)) {
    reads.postpone(from, requestId);
    return;
  }
  if (tracker.isOnlyVoter(core.id)) {
    answerRead(core, from, requestId, log.committed);
    return;
  }
  reads.add(from, requestId, log.committed);
  core.heartbeatWanted = true;
}

/** The leader has committed an entry of its term: starts the reads that were postponed until then. */
export function releasePostponedReads(core: Core): void {
  for (const { from, requestId } of core.reads.takePostponed()) startRead(core, from, requestId);
}

/** After a peer has acknowledged a heartbeat, releases the reads that a quorum has confirmed, in order. */
export function confirmReads(core: Core): void {
  if (core.reads.waiting === 0) return;
  const quorumReadId = core.rules.quorumIndex(core.tracker, ackedReadIdOf);
  const confirmed = core.reads.takeConfirmed((readId) => core.rules.isReadConfirmed(readId, quorumReadId));
  for (const { from, requestId, index } of confirmed) answerRead(core, from, requestId, index);
}

function answerRead(core: Core, to: NodeId, requestId: number, index: Index): void {
  if (to === core.id) core.reads.states.push({ requestId, index });
  else core.send({ type: MessageType.ReadIndexResponse, from: core.id, to, term: core.term, requestId, index });
}
