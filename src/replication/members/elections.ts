import { NO_NODE, type NodeId, type Term } from '../../raft/index.ts';
import type { PeerEvent, PeerState } from '../../transport/index.ts';
import type { GroupContext, StateListener } from '../group/group-types.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import type { ReplicaSet } from './replica-set.ts';

/**
 * How long the replicas of a new partition wait for the preferred leader, which may still be opening thousands of
 * others. Milliseconds.
 */
const PREFERRED_FIRST_MS = 5_000;
/** A preferred leader that fails in the first election campaigns again as a replica of this rank would. */
const FIRST_ELECTION_RETRY_RANK = 3;
/**
 * The replicas notice up to a heartbeat apart that their leader is silent, and refuse candidates until then. So they
 * wait a little before the first campaign, and longer before the next one. In ranks.
 */
const SILENT_FIRST_RANK = 2;
const SILENT_NEXT_RANK = 5;

/**
 * Starts the elections of a group that need not wait for Raft's election timeout: the first one, and those after a
 * leader's process is gone or a leader has lost its majority.
 */
export class Elections implements StateListener {
  readonly #group: RaftGroup;
  readonly #context: GroupContext;
  readonly #replicas: ReplicaSet;
  /** The preferred leader of a new group, while this node waits for it to campaign. */
  #awaited: NodeId | undefined;
  /** The latest leader, even if the election timeout has ended its leadership. */
  #latestLeader: NodeId = NO_NODE;
  /** The newest term in which this node led. */
  #ledTerm: Term = 0;

  constructor(group: RaftGroup, context: GroupContext, replicas: ReplicaSet) {
    this.#group = group;
    this.#context = context;
    this.#replicas = replicas;
  }

  /**
   * Starts the first election of a group: the preferred leader campaigns at once, and the others wait for it while they
   * are connected to it.
   */
  begin(preferred: NodeId): void {
    const { nodeId, scheduler, transport } = this.#context;
    if (preferred === nodeId) {
      this.#group.campaign();
      // Tries again, because the others may not be connected yet.
      scheduler.scheduleCampaign(this.#group, FIRST_ELECTION_RETRY_RANK);
    } else if (transport?.peer(preferred).state === 'up') {
      this.#awaited = preferred;
      this.#group.postponeElection(PREFERRED_FIRST_MS);
    }
  }

  /** The connection to a peer has changed. */
  peerChanged({ peer, state }: PeerEvent): void {
    const group = this.#group;
    if (state === 'connecting') return;
    if (group.leaderId === peer) {
      if (state === 'up' || state === 'refused') {
        // The peer may have restarted while it was not connected, even without its data, and no longer lead. A quiesced
        // group must check that.
        group.wake();
      } else if (group.forgetLeader(peer)) this.#campaignWithout(peer, state);
    } else if (group.leaderId === NO_NODE && state !== 'up') {
      if (peer === this.#awaited) {
        this.#awaited = undefined;
        group.postponeElection(0);
        if (state === 'dead') this.#campaignWithout(peer, state);
      } else if (peer === this.#latestLeader && state !== 'refused') this.#campaignWithout(peer, state);
    } else if (group.isLeader && group.members.some(({ id }) => id === peer)) {
      // Messages to a peer that is back may be lost. And a leader that is left without a majority must notice it. The
      // others stay quiesced: the heartbeats of thousands of groups would delay the elections of the peer's own.
      if (state === 'up') group.reportUnreachable(peer);
      if (state === 'up' || !this.#replicas.hasConnectedQuorum) group.wake();
    }
  }

  onRole(hasLostLeadership: boolean): void {
    const { isLeader, leaderId, term } = this.#group;
    if (leaderId !== NO_NODE) this.#latestLeader = leaderId;
    // No majority responded, and no other leader is known: campaigns again, to continue as soon as the others are back.
    if (hasLostLeadership && term === this.#ledTerm) this.#context.scheduler.scheduleCampaign(this.#group, 0);
    if (isLeader) this.#ledTerm = term;
  }

  /** Campaigns in the order of the replicas that are left, so that they do not split the votes. */
  #campaignWithout(gone: NodeId, state: PeerState): void {
    const left = this.#replicas.voters.filter((id) => id !== gone);
    const rank = Math.max(0, left.indexOf(this.#context.nodeId));
    const silentRank = rank === 0 ? SILENT_FIRST_RANK : SILENT_NEXT_RANK;
    this.#context.scheduler.scheduleCampaign(this.#group, state === 'silent' ? silentRank : rank, rank > 0);
  }
}
