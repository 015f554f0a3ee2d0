import { assert } from '../base/index.ts';
import type { Core, Sender } from './core.ts';
import { MessageType, type VoteMessage, type VoteResponseMessage } from './message-types.ts';
import { appendEntry, appendNoOp, broadcastAppend } from './replication.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts';
import { EntryKind, NO_NODE, type NodeId, type Term } from './types.ts';
import { isUncertain, mayHaveLostEntries } from './write-caching.ts';

// Leader election (paper, 5.2) with pre-vote (dissertation, 9.6). The pre-vote is not optional: each new term restarts
// every election timer, so without it a node that cannot win could keep the one that can from ever campaigning.

/** Election timeouts after its start for which a node waits for missing voters, if a majority is uncertain. */
const UNCERTAIN_WAIT_TIMEOUTS = 10;

/** Starts an election, if this node may. `transfer`: the leader requested it, so there is no pre-vote. */
export function campaign(core: Core, transfer: boolean): void {
  if (core.role === 'leader' || core.storageFailed) return;
  if (!core.rules.mayCampaign(core.self, core.log.hasSnapshot, hasUnappliedConfChange(core))) return;
  if (core.rules.endsBeforeForcedChange(core.term, core.log.lastTerm)) return;
  // A sole voter has nobody to ask.
  if (!transfer && !core.tracker.isOnlyVoter(core.id)) {
    becomePreCandidate(core);
    requestVotes(core, MessageType.PreVote, core.term + 1, false);
  } else {
    startElection(core, transfer);
  }
}

function startElection(core: Core, transfer: boolean): void {
  becomeCandidate(core);
  requestVotes(core, MessageType.Vote, core.term, transfer);
}

/**
 * Whether a committed membership change is not applied yet. If the storage does not have the entries in memory, the
 * result is true, and applying continues.
 */
function hasUnappliedConfChange(core: Core): boolean {
  const { log } = core;
  let from = log.applied + 1;
  while (from <= log.committed) {
    if (log.hasSnapshot) return true;
    const entries = log.slice(from, log.committed + 1, core.settings.appendBytesMax);
    if (entries === undefined) return true;
    for (const entry of entries) if (entry.kind === EntryKind.ConfChange) return true;
    from += entries.length;
  }
  return false;
}

function requestVotes(
  core: Core,
  type: typeof MessageType.Vote | typeof MessageType.PreVote,
  term: number,
  transfer: boolean,
): void {
  const { lastIndex, lastTerm } = core.log;
  const responseType = type === MessageType.Vote ? MessageType.VoteResponse : MessageType.PreVoteResponse;
  for (const { id } of core.tracker.allVoters) {
    // This node's own vote counts when it is durable, like any other.
    if (id === core.id) grantVote(core, { from: id, fromReplica: core.replicaId }, responseType, term);
    else core.send({ type, from: core.id, to: id, term, lastIndex, lastTerm, transfer });
  }
}

/**
 * Responds to a candidate. Learners vote as well: a learner that does not know yet that it is a voter may have the vote
 * that is needed. A granted response has the term of the request, which is one higher for a pre-vote; a refusal has
 * this node's term.
 */
export function onVoteRequest(core: Core, message: VoteMessage): void {
  const { log, rules } = core;
  const { from, lastIndex, lastTerm, term } = message;
  const isPreVote = message.type === MessageType.PreVote;
  const responseType = isPreVote ? MessageType.PreVoteResponse : MessageType.VoteResponse;
  const granted =
    (rules.isAbleToVote(log.lastIndex === 0 && core.tracker.peers.length === 0) || isOtherOfTwo(core, from)) &&
    rules.mayVote(from, core.vote, core.leader, isPreVote && term > core.term) &&
    rules.isUpToDate(lastTerm, lastIndex, log.lastTerm, log.lastIndex);
  if (granted && !isPreVote) {
    core.electionElapsed = 0;
    core.vote = from;
  }
  if (granted && core.role === 'pre-candidate') breakTie(core, from);
  if (granted) grantVote(core, message, responseType, term);
  else refuseVote(core, message, responseType);
}

/**
 * Two pre-candidates that grant each other's requests would split the votes, so the one with the higher id withdraws.
 * It does so once per term, because the rival may be unable to win.
 */
function breakTie(core: Core, rival: NodeId): void {
  if (rival > core.id || core.withdrawnTerm === core.term) return;
  core.withdrawnTerm = core.term;
  becomeFollower(core, core.term, NO_NODE);
}

/**
 * An empty replica that is asked by its own id has lost its log, as in an old copy of the data folder. One of two voters
 * cannot be rebuilt, but may elect the other, which has all committed entries.
 */
function isOtherOfTwo({ storage }: Core, candidate: NodeId): boolean {
  return storage.isOnlyPeer?.(candidate) === true;
}

type ResponseType = VoteResponseMessage['type'];

function grantVote(core: Core, candidate: Sender, type: ResponseType, term: Term): void {
  const grant = { type, from: core.id, to: candidate.from, term, reject: false, commit: 0, commitTerm: 0 };
  core.reply(candidate, isUncertain(core) ? { ...grant, uncertainTerm: core.caching.uncertainTerm } : grant);
}

/** Includes the commit index, for a candidate that cannot win before it knows it. */
export function refuseVote(core: Core, candidate: Sender, type: ResponseType): void {
  const { log } = core;
  const commit = log.committed;
  const commitTerm = log.term(commit);
  assert(commitTerm !== undefined, 'the log knows the term at its commit index');
  core.reply(candidate, { type, from: core.id, to: candidate.from, term: core.term, reject: true, commit, commitTerm });
}

/**
 * Learns the commit index from a refused vote. Without this, a group can be stuck forever: a leader commits its own
 * removal and steps down, and only it knows that the change is committed. Its log is longer than the others'. The other
 * members still use the old configuration, so they need its vote, but cannot get it. Its refusal tells them.
 */
export function learnCommit(core: Core, { commit, commitTerm }: VoteResponseMessage): void {
  const { log } = core;
  if (core.role === 'leader' || commit <= log.committed || !log.matches(commit, commitTerm)) return;
  log.commitTo(commit);
  // Votes that were requested in one configuration must not be counted in the next one.
  if (core.role !== 'follower' && hasUnappliedConfChange(core)) becomeFollower(core, core.term, NO_NODE);
}

/**
 * Answers a refused pre-vote with this node's commit index, if that is higher. The sender may have the longest log, so
 * that nobody refuses it, and yet wait for a voter whose removal is committed. A granted vote has no field for that.
 */
export function shareCommit(core: Core, refusal: VoteResponseMessage): void {
  // A replica without a commit index has no configuration that could be outdated.
  const isBehind = refusal.commit > 0 && refusal.commit < core.log.committed;
  if (isBehind && core.leader === NO_NODE) refuseVote(core, refusal, MessageType.PreVoteResponse);
}

/** Counts a vote. Responses to a pre-vote do not count as votes, and vice versa. */
export function onVoteResponse(core: Core, message: VoteResponseMessage): void {
  const awaited = core.role === 'pre-candidate' ? MessageType.PreVoteResponse : MessageType.VoteResponse;
  if (message.type !== awaited) return;
  const peer = core.member(message.from, message.fromReplica);
  // A refusal from `shareCommit` can precede the response to this pre-vote.
  const replacesRefusal = core.role === 'pre-candidate' && peer?.vote === false;
  if (peer !== undefined && (peer.vote === undefined || replacesRefusal)) {
    peer.vote = !message.reject;
    peer.isVoteUncertain = mayLack(core, message.uncertainTerm);
  }
  const result = core.rules.electionResult(core.tracker);
  if (result === 'lost') becomeFollower(core, core.term, NO_NODE);
  if (result !== 'won' || !hasSufficientVotes(core)) return;
  if (core.role === 'pre-candidate') startElection(core, false);
  else {
    // In place of the no-op: any entry of this term makes a node certain, so after a later one the loss is forgotten.
    const data = mayHaveLostEntries(core) ? core.storage.dataAfterLoss?.(core.term) : undefined;
    becomeLeader(core);
    if (data !== undefined) appendEntry(core, EntryKind.Data, data);
    else if (core.rules.appendsNoOpWhenElected) appendNoOp(core);
    broadcastAppend(core);
  }
}

/** Whether this node may lack entries that were acknowledged up to `term`. */
function mayLack({ log, caching }: Core, term: Term | undefined): boolean {
  return term !== undefined && log.lastTerm <= term && caching.ledTerm < term;
}

function hasSufficientVotes({ rules, tracker, now, settings }: Core): boolean {
  const hasWaited = now >= UNCERTAIN_WAIT_TIMEOUTS * settings.electionTicks;
  return [tracker.voters, tracker.votersOutgoing].every((half) => rules.areVotesSufficient(half, hasWaited));
}
