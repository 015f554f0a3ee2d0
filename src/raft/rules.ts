import type { RaftLog } from './log.ts';
import { MessageType } from './message-types.ts';
import type { Progress } from './progress.ts';
import { jointIndex, jointVote, majority, type VoteResult } from './quorum.ts';
import { receivedOf, type Tracker, voteOf } from './tracker.ts';
import { FORCED_TERM_STEP, type Index, NO_NODE, type NodeId, type ReplicaId, type Term } from './types.ts';

/**
 * Raft's safety rules, each in one place and with its source: "paper" is Ongaro and Ousterhout 2014 (extended version),
 * "dissertation" is Ongaro 2014. The rest of the core uses these rules and adds when to do what. They are passed in as
 * data, so that the simulator can break one and check that the failure is detected.
 */
export const protocolRules = {
  // --- Elections ---

  /**
   * One vote per term, and none while a leader is known; a pre-vote for a later term is not binding (paper, 5.2;
   * dissertation, 9.6).
   */
  mayVote(candidate: NodeId, vote: NodeId, leader: NodeId, isPreVoteForLaterTerm: boolean): boolean {
    return vote === candidate || (vote === NO_NODE && leader === NO_NODE) || isPreVoteForLaterTerm;
  },

  /**
   * A candidate can only win if its log is at least as up to date: a later last term, or the same one and no shorter
   * log (paper, 5.4.1).
   */
  isUpToDate(lastTerm: Term, lastIndex: Index, ownLastTerm: Term, ownLastIndex: Index): boolean {
    return lastTerm > ownLastTerm || (lastTerm === ownLastTerm && lastIndex >= ownLastIndex);
  },

  /**
   * A node that heard a leader within the minimum election timeout neither votes nor adopts the term of a candidate
   * (dissertation, 4.2.3).
   */
  hasHeardLeader(leader: NodeId, electionElapsed: number, electionTicks: number): boolean {
    return leader !== NO_NODE && electionElapsed < electionTicks;
  },

  /** An election needs a majority of each half; learners are in neither (dissertation, 4.3 and 4.2.1). */
  electionResult(tracker: Tracker): VoteResult {
    return jointVote(tracker.voters, tracker.votersOutgoing, voteOf);
  },

  /**
   * Only voters campaign, and only if no snapshot is being installed and all committed membership changes are applied.
   */
  mayCampaign(self: Progress | undefined, hasSnapshot: boolean, hasUnappliedConfChange: boolean): boolean {
    return self !== undefined && !self.isLearner && !hasSnapshot && !hasUnappliedConfChange;
  },

  // --- Replication and commitment ---

  /**
   * A new leader appends an empty entry: only then can it commit the entries of earlier terms (paper, section 8;
   * dissertation, 6.4).
   */
  appendsNoOpWhenElected: true,

  /**
   * The largest index (or tick, or read attempt) that a majority of each half has acknowledged (paper, 5.3;
   * dissertation, 4.3).
   */
  quorumIndex(tracker: Tracker, ackedOf: (peer: Progress) => number): number {
    return jointIndex(tracker.voters, tracker.votersOutgoing, ackedOf);
  },

  /**
   * Only entries of the leader's own term are committed by counting replicas; older ones are committed with them
   * (paper, 5.4.2 and figure 8).
   */
  mayCommit(entryTerm: Term | undefined, term: Term): boolean {
    return entryTerm === term;
  },

  /**
   * A leader counts itself for the entries on its own disk, not for those that it has only appended (dissertation,
   * 10.2.1).
   */
  ownAcknowledgedIndex(durableIndex: Index, _lastIndex: Index): Index {
    return durableIndex;
  },

  /**
   * A follower commits what the leader has committed, but only as far as its own log is known to match the leader's
   * (paper, figure 2).
   */
  followerCommit(leaderCommit: Index, lastMatchingIndex: Index): Index {
    return Math.min(leaderCommit, lastMatchingIndex);
  },

  /** A heartbeat has no entries to compare, so it must not commit more than the follower is known to have. */
  heartbeatCommit(match: Index, committed: Index): Index {
    return Math.min(match, committed);
  },

  /**
   * Existing entries are only removed if one conflicts: an old message must not undo a newer one (paper, 5.3, figure
   * 2).
   */
  conflicts(ownTerm: Term | undefined, term: Term): boolean {
    return ownTerm !== term;
  },

  /**
   * The last entry at which both logs may agree, given one entry of the other log; whole terms are skipped (paper, end
   * of 5.3).
   */
  conflictHint(log: RaftLog, index: Index, term: Term): { readonly index: Index; readonly term: Term } {
    return log.lastIndexNotAbove(index, term);
  },

  /**
   * A node that refuses a vote reports its commit index. An entry with the same index and term is the same entry (5.3),
   * so it is committed on this node too. Not in the paper (raft-rs has it). Without it some groups are stuck forever,
   * see `learnCommit`.
   */
  provesCommitted(ownTerm: Term | undefined, commitTerm: Term): boolean {
    return ownTerm === commitTerm;
  },

  /** A snapshot is outdated if everything that it covers is already committed on this node (paper, section 7). */
  isSnapshotNewer(snapshotIndex: Index, committed: Index): boolean {
    return snapshotIndex > committed;
  },

  // --- Durability ---

  /**
   * Messages that confirm a vote or an append wait for the disk (paper, figure 2: persistent state; dissertation, 3.8).
   * So does a vote request, because a crash could undo the term and the log end that it contains.
   */
  waitsForStorage(type: MessageType): boolean {
    return (
      type === MessageType.AppendResponse ||
      type === MessageType.VoteResponse ||
      type === MessageType.PreVoteResponse ||
      type === MessageType.Vote
    );
  },

  /**
   * A completed write only proves entries durable in the term in which it was handed out: later entries may have
   * replaced them.
   */
  provesDurable(termOfWork: Term, term: Term): boolean {
    return termOfWork === term;
  },

  // --- Write caching (not in the paper; see write-caching.ts) ---

  /** An entry counts for clients when a majority of each half has it, so every election meets a node that had it. */
  cachedQuorumIndex(tracker: Tracker): Index {
    return jointIndex(tracker.voters, tracker.votersOutgoing, receivedOf);
  },

  /** An entry that must be synced counts only when it is committed, and so do those after it. */
  mayPassSyncedEntry(syncIndex: Index, committed: Index): boolean {
    return syncIndex <= committed;
  },

  /** The mark and the term must be on disk first: after a crash, they show that the node may have lost entries. */
  mayAcknowledgeFromMemory(markedTerm: Term, term: Term): boolean {
    return markedTerm === term;
  },

  /**
   * Whether the granted votes of one half prove that the candidate has all acknowledged entries, although some voters
   * may have lost theirs: the certain ones are a majority, or every voter has agreed. If the uncertain ones are a
   * majority, nothing can prove it. They then decide, after waiting for the others, which may have more.
   */
  areVotesSufficient(voters: readonly Progress[], hasWaited: boolean): boolean {
    const granted = voters.filter(({ vote }) => vote === true);
    const uncertain = granted.filter(({ isVoteUncertain }) => isVoteUncertain).length;
    const needed = majority(voters.length);
    return (
      granted.length - uncertain >= needed || granted.length === voters.length || (hasWaited && uncertain >= needed)
    );
  },

  // --- Membership ---

  /** One change at a time: the next waits until the last one is applied (dissertation, 4.1). */
  isConfChangePending(pendingIndex: Index, applied: Index): boolean {
    return pendingIndex > applied;
  },

  /**
   * A replica takes only messages for its own id, counts only responses of members with their ids, and is no member of a
   * configuration that names its predecessor. The paper assumes that a member never loses its log.
   */
  isSameReplica(one: ReplicaId, other: ReplicaId): boolean {
    return one === other;
  },

  // --- Below feature level 8, where all replicas of a node have the id 0 (not in the paper) ---

  /** An empty replica grants no vote: a candidate with an outdated membership takes it for its predecessor. */
  isAbleToVote(isEmpty: boolean): boolean {
    return !isEmpty;
  },

  /**
   * A node that was removed before gets a snapshot instead of the entries up to its removal. With them it would pass
   * through its earlier memberships, and vote in them without what its predecessor has acknowledged.
   */
  skipsEarlierMemberships(next: Index, removalIndex: Index): boolean {
    return next <= removalIndex;
  },

  /** Such a replica does not campaign: its members were given up, and their successors would follow it. */
  endsBeforeForcedChange(term: Term, lastTerm: Term): boolean {
    // The threshold is half a step, since the survivor may have missed elections.
    return term - lastTerm >= FORCED_TERM_STEP / 2;
  },

  // --- Reads ---

  /**
   * The commit index of a new leader may be behind until it has committed an entry of its own term (dissertation, 6.4,
   * step 1).
   */
  mayRead(termAtCommit: Term | undefined, term: Term): boolean {
    return termAtCommit === term;
  },

  /**
   * A quorum acknowledged heartbeats that were sent after the read arrived, so no other leader had been elected by then
   * (6.4, step 3).
   */
  isReadConfirmed(readId: number, quorumReadId: number): boolean {
    return readId <= quorumReadId;
  },
};

/** See `protocolRules`. */
export type ProtocolRules = typeof protocolRules;
