import { keptItems, NO_ITEMS } from '../base/index.ts';
import { EMPTY_MEMBERSHIP } from './configuration.ts';
import { Inflights } from './inflights.ts';
import type { MembershipConfig } from './membership-types.ts';
import { Progress } from './progress.ts';
import { replicaIdOf } from './replica-ids.ts';
import type { Index, NodeId } from './types.ts';

const NOBODY: ReadonlySet<NodeId> = new Set();

/** The members of the group, and the progress of each. */
export class Tracker {
  membership: MembershipConfig = EMPTY_MEMBERSHIP;
  /** All members, sorted by id. */
  peers: readonly Progress[] = NO_ITEMS;
  /** The two halves of the configuration; learners are in neither. */
  voters: readonly Progress[] = NO_ITEMS;
  votersOutgoing: readonly Progress[] = NO_ITEMS;
  /** Voters of both halves, sorted by id. */
  allVoters: readonly Progress[] = NO_ITEMS;
  /** The member on this node, and whether there are others. Each proposal needs both. */
  own: Progress | undefined;
  hasOthers = false;
  readonly #ownId: NodeId;
  readonly #inflightMessagesMax: number;
  readonly #inflightBytesMax: number;

  constructor(ownId: NodeId, inflightMessagesMax: number, inflightBytesMax: number) {
    this.#ownId = ownId;
    this.#inflightMessagesMax = inflightMessagesMax;
    this.#inflightBytesMax = inflightBytesMax;
  }

  get(id: NodeId): Progress | undefined {
    // A group has few members: searching them is as fast as a map, which would take more memory than they do.
    for (const peer of this.peers) if (peer.id === id) return peer;
    return undefined;
  }

  /** Whether `id` is the only voter. */
  isOnlyVoter(id: NodeId): boolean {
    return this.allVoters.length === 1 && this.allVoters[0]!.id === id;
  }

  /**
   * Adopts a configuration. Peers in `added` and unknown ones start as new members: without entries, probed from
   * `lastIndex` on. They count as active, so that the leader does not step down before they can respond.
   */
  switchTo(membership: MembershipConfig, added: ReadonlySet<NodeId>, lastIndex: Index): void {
    this.membership = membership;
    const { voters, votersOutgoing, learners } = membership;
    const ids = voters.concat(votersOutgoing, learners).filter((id, at, all) => all.indexOf(id) === at);
    const peers = ids
      .sort((a, b) => a - b)
      .map((id) => (added.has(id) ? undefined : this.get(id)) ?? this.#newPeer(id, lastIndex));
    for (const peer of peers) peer.isLearner = learners.includes(peer.id);
    this.peers = peers;
    this.own = this.get(this.#ownId);
    this.hasOthers = peers.some((peer) => peer !== this.own);
    this.voters = keptItems(peers, ({ id }) => voters.includes(id));
    this.votersOutgoing = keptItems(peers, ({ id }) => votersOutgoing.includes(id));
    this.allVoters = keptItems(peers, ({ id }) => voters.includes(id) || votersOutgoing.includes(id));
  }

  /** Resets the progress of all peers: after a snapshot, nothing is known of them. */
  restore(membership: MembershipConfig, lastIndex: Index): void {
    this.peers = NO_ITEMS;
    this.switchTo(membership, NOBODY, lastIndex);
  }

  #newPeer(id: NodeId, lastIndex: Index): Progress {
    const inflights = new Inflights(this.#inflightMessagesMax, this.#inflightBytesMax);
    const peer = new Progress(id, false, Math.max(lastIndex, 1), inflights, replicaIdOf(this.membership, id));
    peer.recentlyActive = true;
    if (peer.replicaId === 0) peer.addedIndex = lastIndex;
    return peer;
  }
}

export const voteOf = (peer: Progress): boolean | undefined => peer.vote;
export const matchOf = (peer: Progress): Index => peer.match;
export const receivedOf = (peer: Progress): Index => peer.received;
export const ackedReadIdOf = (peer: Progress): number => peer.ackedReadId;
export const recentlyActiveOf = (peer: Progress): boolean => peer.recentlyActive;
