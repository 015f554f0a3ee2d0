import { assert } from '../base/index.ts';
import { acknowledgeSelf, onAppendResponse, onHeartbeatResponse } from './acknowledgement.ts';
import type { Core } from './core.ts';
import { campaign, learnCommit, onVoteRequest, onVoteResponse, refuseVote, shareCommit } from './election.ts';
import { onAppend, onHeartbeat, onSnapshot } from './follower.ts';
import { maybeLeaveJoint } from './membership.ts';
import { type Message, MessageType, type StorageAppendedMessage } from './message-types.ts';
import { wake } from './quiescence.ts';
import { onReadIndex, onReadIndexResponse } from './reads.ts';
import { becomeFollower } from './roles.ts';
import { onTransferLeader } from './transfer.ts';
import { type Index, NO_NODE, type Term } from './types.ts';
import { onCached, onLogEndRequest, onLogEndResponse } from './write-caching.ts';

/** Handles one message: first its term, then its content. */
export function step(core: Core, message: Message): void {
  if (core.storageFailed) return;
  assert(message.to === core.id, 'a message is stepped by the node it is for');
  if (!isForThisReplica(core, message)) return;
  if (core.quiesced && message.type !== MessageType.StorageAppended) {
    if (message.type !== MessageType.Heartbeat || !message.quiesce) wake(core);
  }
  if (message.term > core.term) {
    if (!acceptHigherTerm(core, message)) return;
  } else if (message.term < core.term && message.type !== MessageType.ReadIndex) {
    // A forwarded read has no term.
    onLowerTerm(core, message);
    return;
  }
  dispatch(core, message);
}

/** Other messages are for an earlier or later replica on this node. */
export function isForThisReplica({ rules, replicaId }: Core, { type, toReplica = 0 }: Message): boolean {
  return rules.isSameReplica(toReplica, replicaId) || type === MessageType.StorageAppended;
}

/** There is a later term, so this one is over (paper, 5.1). Returns false if the message must be ignored. */
function acceptHigherTerm(core: Core, message: Message): boolean {
  const { type, from, term } = message;
  if (type === MessageType.Vote || type === MessageType.PreVote) {
    // A node that hears a leader ignores candidates. Otherwise, a node that was cut off or removed would depose the
    // leader (dissertation, 4.2.3). Requests from the leader itself are not ignored: it has stepped down, and would get
    // no votes while its last heartbeat counts.
    if (!message.transfer && from !== core.leader && ignoresCandidates(core)) return false;
  }
  // A pre-vote asks about a term that has not started yet, and so does a granted response.
  if (type === MessageType.PreVote) return true;
  if (type === MessageType.PreVoteResponse && !message.reject) return true;
  const isFromLeader = type === MessageType.Append || type === MessageType.Heartbeat || type === MessageType.Snapshot;
  becomeFollower(core, term, isFromLeader ? from : NO_NODE);
  return true;
}

function ignoresCandidates(core: Core): boolean {
  const { electionTicks, checkQuorum } = core.settings;
  return checkQuorum && core.rules.hasHeardLeader(core.leader, core.electionElapsed, electionTicks);
}

/**
 * The sender has a lower term. Pre-votes do not impose this node's term on the others, so a leader that still sends to
 * it must be told, or this node could neither win nor rejoin.
 */
function onLowerTerm(core: Core, message: Message): void {
  const { type } = message;
  if (type === MessageType.Heartbeat || type === MessageType.Append) {
    core.sendAppendResponse(message, 0);
  } else if (type === MessageType.PreVote) {
    refuseVote(core, message, MessageType.PreVoteResponse);
  } else if (type === MessageType.PreVoteResponse && message.reject) {
    shareCommit(core, message);
  } else if (type === MessageType.StorageAppended) {
    onStorageAppended(core, message);
  }
}

function dispatch(core: Core, message: Message): void {
  switch (message.type) {
    case MessageType.Append:
      if (followSender(core, message)) onAppend(core, message);
      break;
    case MessageType.Heartbeat:
      if (followSender(core, message)) onHeartbeat(core, message);
      break;
    case MessageType.Snapshot:
      if (followSender(core, message)) onSnapshot(core, message);
      break;
    case MessageType.AppendResponse:
    case MessageType.Cached:
    case MessageType.HeartbeatResponse: {
      const peer = core.member(message.from, message.fromReplica);
      if (core.role !== 'leader' || peer === undefined) break;
      if (message.type === MessageType.AppendResponse) onAppendResponse(core, peer, message);
      else if (message.type === MessageType.Cached) onCached(core, peer, message);
      else onHeartbeatResponse(core, peer, message);
      break;
    }
    case MessageType.LogEndRequest:
      if (core.role === 'leader') onLogEndRequest(core, message);
      break;
    case MessageType.LogEndResponse:
      onLogEndResponse(core, message);
      break;
    case MessageType.Vote:
    case MessageType.PreVote:
      onVoteRequest(core, message);
      break;
    case MessageType.VoteResponse:
    case MessageType.PreVoteResponse:
      if (message.reject) learnCommit(core, message);
      if (message.reject && message.type === MessageType.PreVoteResponse) shareCommit(core, message);
      if (core.role === 'candidate' || core.role === 'pre-candidate') onVoteResponse(core, message);
      break;
    case MessageType.StorageAppended:
      onStorageAppended(core, message);
      break;
    case MessageType.TimeoutNow:
      if (core.role === 'follower') campaign(core, true);
      break;
    case MessageType.TransferLeader:
      onTransferLeader(core, message);
      break;
    case MessageType.ReadIndex:
      onReadIndex(core, message);
      break;
    case MessageType.ReadIndexResponse:
      onReadIndexResponse(core, message);
      break;
  }
}

/**
 * For messages that only the leader of this term sends: follows the sender. Always returns true; two leaders in a term
 * fail an assertion.
 */
function followSender(core: Core, message: Message): true {
  assert(core.role !== 'leader', 'at most one node leads in a term');
  if (core.role === 'follower') {
    core.electionElapsed = 0;
    core.leader = message.from;
  } else {
    becomeFollower(core, core.term, message.from);
  }
  return true;
}

/** Data that was handed out for writing is durable. */
function onStorageAppended(core: Core, message: StorageAppendedMessage): void {
  const { log } = core;
  const { index, logTerm, snapshotIndex, term } = message;
  if (index > 0 && core.rules.provesDurable(term, core.term)) log.stableTo(index, logTerm);
  if (snapshotIndex > 0) {
    // The state of a snapshot is committed, so it is valid in any term.
    log.snapshotStable(snapshotIndex);
    onApplied(core, snapshotIndex);
  }
  if (core.role === 'leader') acknowledgeSelf(core);
}

/** See RaftNode.onStored. A proposal is stored in the term of its entry. */
export function onStored(core: Core, index: Index, term: Term): void {
  if (core.storageFailed || !core.rules.provesDurable(term, core.term)) return;
  core.ticksSinceWorkDone = 0;
  core.log.stableTo(index, term);
  if (core.role === 'leader') acknowledgeSelf(core);
}

/** See RaftNode.skipApplying. */
export function skipApplying(core: Core): void {
  const { log } = core;
  const index = log.appliableEnd - 1;
  if (index > log.applying && !log.mayHaveUnappliedChange && !core.storageFailed) onApplied(core, index);
}

/** Entries up to `index` were applied, or came with a snapshot. */
export function onApplied(core: Core, index: number): void {
  core.log.appliedTo(Math.max(index, core.log.applied));
  maybeLeaveJoint(core);
}
