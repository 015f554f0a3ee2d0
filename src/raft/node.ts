import { assert } from '../base/index.ts';
import { onSnapshotReport, onUnreachable } from './acknowledgement.ts';
import { encodeConfChange } from './conf-change-codec.ts';
import { type RaftConfig, type RaftSettings, type SharedRaftConfig, settingsOf } from './config.ts';
import { Core } from './core.ts';
import { campaign } from './election.ts';
import { broadcastHeartbeat } from './heartbeats.ts';
import { applyConfChange } from './membership.ts';
import type { ConfChange, MembershipConfig } from './membership-types.ts';
import type { Message } from './message-types.ts';
import { Output } from './output.ts';
import { propose, proposeBatch, proposeConfChange, proposeStored, refusalReason } from './proposals.ts';
import { wake } from './quiescence.ts';
import type {
  PeerStatus,
  PeerView,
  ProposeResult,
  RaftNode,
  RaftStatus,
  ReadResult,
  RefusalReason,
} from './raft-node.ts';
import { requestRead } from './reads.ts';
import type { AppendWork, EntryLoad, Ready, Role } from './ready.ts';
import { resumeAppends, sendLoaded } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { OPEN_GATE, type SendGate } from './send-gate.ts';
import { isForThisReplica, onApplied, onStored, skipApplying, step } from './step.ts';
import type { Storage } from './storage.ts';
import { storedVote, votedFor } from './stored-vote.ts';
import { tick } from './ticks.ts';
import { requestTransfer } from './transfer.ts';
import { type Entry, EntryKind, type HardState, type Index, NO_NODE, type NodeId, type Term } from './types.ts';
import {
  becomeUncertain,
  cachedIndex,
  cachesNext,
  isLeaderCaching,
  isUncertain,
  onWorkDurable,
} from './write-caching.ts';

/** Creates a node from the state in its storage: a follower without a leader, in the term in which it stopped. */
export function createRaftNode(config: RaftConfig): RaftNode {
  return raftNodeFactory(config)(config.storage, config.applied);
}

/** Like `createRaftNode`, with the rest of the configuration given before. */
export type RaftNodeFactory = (storage: Storage, applied?: Index, gate?: SendGate) => RaftNode;

/** For the nodes of many groups, which then share their settings. */
export function raftNodeFactory(config: SharedRaftConfig): RaftNodeFactory {
  const settings = settingsOf(config);
  return (storage, applied = 0, gate = OPEN_GATE) => new CoreRaftNode(settings, storage, applied, gate);
}

/** The only implementation of `RaftNode`: delegates to the functions that act on the state in `core`. */
export class CoreRaftNode implements RaftNode {
  readonly core: Core;
  readonly #output: Output;

  constructor(settings: RaftSettings, storage: Storage, applied: Index, gate: SendGate = OPEN_GATE) {
    assert(
      !settings.appliesConfChangesOnly || storage.confChanges !== undefined,
      'who applies membership changes alone has a storage that knows them',
    );
    const core = new Core(settings, storage, gate);
    this.core = core;
    const { hardState, membership } = storage.initialState();
    core.tracker.restore(membership, core.log.lastIndex);
    loadState(core, hardState, applied);
    becomeFollower(core, core.term, NO_NODE);
    this.#output = new Output(core, { term: hardState.term, vote: hardState.vote, commit: core.log.committed });
  }

  get id(): NodeId {
    return this.core.id;
  }

  get role(): Role {
    return this.core.role;
  }
  get isRefusedCandidate(): boolean {
    return this.core.role === 'candidate' && this.core.tracker.peers.some(({ vote }) => vote === false);
  }

  get leader(): NodeId {
    return this.core.leader;
  }

  get term(): Term {
    return this.core.term;
  }

  get commitIndex(): Index {
    return this.core.log.committed;
  }

  get cachedIndex(): Index {
    return cachedIndex(this.core);
  }

  get isCaching(): boolean {
    return isLeaderCaching(this.core);
  }

  get cachesNext(): boolean {
    return cachesNext(this.core);
  }

  get isUncertain(): boolean {
    return isUncertain(this.core);
  }

  get lastIndex(): Index {
    return this.core.log.lastIndex;
  }

  get durableIndex(): Index {
    return this.core.log.durableIndex;
  }

  get membership(): MembershipConfig {
    return this.core.tracker.membership;
  }

  get peers(): readonly PeerView[] {
    return this.core.tracker.peers;
  }

  get hasPeers(): boolean {
    return this.core.tracker.hasOthers;
  }

  get quiesced(): boolean {
    return this.core.quiesced;
  }

  get isTransferring(): boolean {
    return this.core.leadTransferee !== NO_NODE;
  }
  get isSoleVoter(): boolean {
    const { self, tracker, id } = this.core;
    return self !== undefined && tracker.isOnlyVoter(id) && tracker.votersOutgoing.length === 0;
  }

  accepts(message: Message): boolean {
    return isForThisReplica(this.core, message);
  }

  step(message: Message): void {
    step(this.core, message);
  }

  tick(): void {
    tick(this.core);
  }

  propose(data: Buffer, kind: EntryKind = EntryKind.Data, isCacheable = false): ProposeResult {
    // The append wakes the followers.
    this.#wakeLeader(false);
    return propose(this.core, kind, data, isCacheable);
  }

  refusal(sizeBytes: number): RefusalReason | undefined {
    return refusalReason(this.core, sizeBytes);
  }

  proposeStored(entry: Entry, isCacheable: boolean): void {
    this.#wakeLeader(false);
    proposeStored(this.core, entry, isCacheable);
  }

  onStored(index: Index, term: Term): void {
    onStored(this.core, index, term);
  }

  skipApplying(): void {
    skipApplying(this.core);
  }

  proposeBatch(data: readonly Buffer[]): ProposeResult {
    this.#wakeLeader();
    return proposeBatch(this.core, data);
  }

  proposeConfChange(change: ConfChange): ProposeResult {
    this.#wakeLeader();
    return proposeConfChange(this.core, change, encodeConfChange(change));
  }

  applyConfChange(change: ConfChange): MembershipConfig {
    return applyConfChange(this.core, change);
  }

  readIndex(): ReadResult {
    if (this.core.storageFailed) return { outcome: 'refused', reason: 'storage-failed', leader: this.core.leader };
    this.#wakeLeader();
    return requestRead(this.core);
  }

  transferLeader(transferee: NodeId, isForced = false): void {
    this.#wakeLeader();
    requestTransfer(this.core, transferee, isForced);
  }

  campaign(): void {
    wake(this.core);
    this.core.electionElapsed = Math.max(0, this.core.electionElapsed);
    campaign(this.core, false);
  }

  postponeElection(ticks: number): void {
    if (this.core.role !== 'leader' && this.core.leader === NO_NODE) this.core.electionElapsed = -ticks;
  }

  forgetLeader(): void {
    const { core } = this;
    if (core.role !== 'follower') return;
    wake(core);
    core.leader = NO_NODE;
  }

  hasReady(): boolean {
    return this.#output.hasReady;
  }

  ready(): Ready {
    return this.#output.ready();
  }

  onAppended(work: AppendWork): void {
    const { core } = this;
    if (core.storageFailed) return;
    core.worksOutstanding--;
    core.ticksSinceWorkDone = 0;
    onWorkDurable(core, work);
    for (const response of work.responses) {
      if (response.to === core.id) step(core, response);
      else core.messages.push(response);
    }
  }

  onApplied(index: Index): void {
    onApplied(this.core, index);
  }

  onLoaded(load: EntryLoad, entries: readonly Entry[] | undefined): void {
    const { core } = this;
    if (load.peer === NO_NODE) {
      this.#output.onLoaded(load, entries);
      return;
    }
    const peer = core.tracker.get(load.peer);
    if (core.role !== 'leader' || core.term !== load.term || peer === undefined || !peer.loading) return;
    sendLoaded(core, peer, load.from, entries);
  }

  onStorageFailed(): void {
    const { core } = this;
    if (core.storageFailed) return;
    const wasLeader = core.role === 'leader';
    becomeFollower(core, core.term, NO_NODE);
    core.storageFailed = true;
    core.quiesced = false;
    core.messages.clear();
    core.messagesAfterAppend.clear();
    // A last heartbeat: quiesced followers rely on this leader, and would wait forever.
    if (wasLeader) broadcastHeartbeat(core);
  }

  reportUnreachable(peer: NodeId, sentIndex?: Index): void {
    const progress = this.core.tracker.get(peer);
    if (this.core.role === 'leader' && progress !== undefined) onUnreachable(progress, sentIndex);
  }

  resumeSending(peer: NodeId): void {
    const progress = this.core.tracker.get(peer);
    if (this.core.role === 'leader' && progress !== undefined) resumeAppends(this.core, progress);
  }

  reportDataLoss(peer: NodeId): void {
    const progress = this.core.tracker.get(peer);
    if (this.core.role === 'leader' && progress !== undefined) progress.forget(this.core.log.lastIndex + 1);
  }

  reportSnapshot(peer: NodeId, succeeded: boolean): void {
    const progress = this.core.tracker.get(peer);
    if (this.core.role === 'leader' && progress !== undefined) onSnapshotReport(progress, succeeded);
  }

  wake(): void {
    wake(this.core);
  }

  /** A follower stays quiesced: it has no work with requests that it forwards or refuses. */
  #wakeLeader(sendsHeartbeat = true): void {
    if (this.core.role === 'leader') wake(this.core, sendsHeartbeat);
  }

  status(): RaftStatus {
    const { id, role, leader, term, vote, log, tracker, leadTransferee, quiesced, uncommittedBytes, reads } = this.core;
    return {
      id,
      role,
      leader,
      hardState: { term, vote: storedVote(vote), commit: log.committed },
      applied: log.applied,
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      durableIndex: log.durableIndex,
      membership: tracker.membership,
      leaderTransferee: leadTransferee,
      quiesced,
      uncommittedBytes,
      pendingReads: reads.waiting,
      peers: role === 'leader' ? tracker.peers.map(statusOf) : [],
    };
  }
}

function statusOf(peer: Core['tracker']['peers'][number]): PeerStatus {
  return {
    id: peer.id,
    learner: peer.isLearner,
    match: peer.match,
    next: peer.next,
    state: peer.state,
    inflightMessages: peer.inflights.count,
    inflightBytes: peer.inflights.bytes,
    paused: peer.paused,
    recentlyActive: peer.recentlyActive,
    pendingSnapshot: peer.pendingSnapshot,
  };
}

/**
 * Restores the state at the last stop: term and vote exactly, the commit index as a hint, and the applied index as the
 * caller knows it.
 */
function loadState(core: Core, hardState: HardState, applied: Index): void {
  const { log } = core;
  assert(hardState.commit <= log.lastIndex, 'the log reaches up to the stored commit index: was it truncated or lost?');
  log.commitTo(hardState.commit);
  core.term = hardState.term;
  core.vote = votedFor(hardState.vote);
  if (hardState.isCaching === true) becomeUncertain(core);
  if (applied > 0) {
    log.commitTo(applied);
    log.appliedTo(applied);
  }
}
