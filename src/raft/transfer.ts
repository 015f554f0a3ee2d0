import type { Core } from './core.ts';
import { MessageType, type TransferLeaderMessage } from './message-types.ts';
import type { Progress } from './progress.ts';
import { sendAppend } from './replication.ts';
import { NO_NODE, type NodeId } from './types.ts';

// Leadership transfer (dissertation, 3.10): the leader accepts no more proposals, brings the successor up to date, and
// tells it to campaign at once.

/** Requests a transfer for the caller or a peer. The leader starts it, a follower forwards the request. */
export function requestTransfer(core: Core, transferee: NodeId, isForced = false): void {
  if (core.role === 'leader') startTransfer(core, transferee, isForced);
  else if (core.role === 'follower' && core.leader !== NO_NODE) {
    core.send({ type: MessageType.TransferLeader, from: core.id, to: core.leader, term: core.term, transferee });
  }
}

export function onTransferLeader(core: Core, message: TransferLeaderMessage): void {
  // If two nodes take each other for the leader, they must not forward the request back and forth.
  if (message.from !== core.leader) requestTransfer(core, message.transferee);
}

function startTransfer(core: Core, transferee: NodeId, isForced: boolean): void {
  const peer = core.tracker.get(transferee);
  if (peer === undefined || peer.isLearner) return;
  if (core.leadTransferee === transferee) return;
  // A request for another successor, or for this node itself, cancels the previous one.
  core.leadTransferee = NO_NODE;
  if (transferee === core.id) return;
  // The transfer must finish within an election timeout.
  core.electionElapsed = 0;
  core.leadTransferee = transferee;
  core.idleTicks = 0;
  if (isForced || peer.match === core.log.lastIndex) sendTimeoutNow(core, transferee);
  else sendAppend(core, peer, true);
}

/** The successor has acknowledged entries: if it has caught up, it can campaign. */
export function continueTransfer(core: Core, peer: Progress): void {
  if (peer.id === core.leadTransferee && peer.match === core.log.lastIndex) sendTimeoutNow(core, peer.id);
}

function sendTimeoutNow(core: Core, to: NodeId): void {
  core.send({ type: MessageType.TimeoutNow, from: core.id, to, term: core.term });
}
