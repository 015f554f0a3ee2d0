import { assert } from '../base/index.ts';
import { electionTicksNow, noteTerm } from './backoff.ts';
import type { Core } from './core.ts';
import type { Progress } from './progress.ts';
import { NO_NODE, type NodeId, type Term } from './types.ts';

/** Resets timers, votes, a leadership transfer, and everything that is known of peers, for `term`. */
function reset(core: Core, term: Term): void {
  const { log, tracker } = core;
  assert(term >= core.term, 'a term never goes back');
  if (term !== core.term) {
    core.term = term;
    core.vote = NO_NODE;
    noteTerm(core);
  }
  core.leader = NO_NODE;
  core.electionElapsed = 0;
  core.heartbeatElapsed = 0;
  drawElectionTimeout(core);
  core.leadTransferee = NO_NODE;
  core.pendingConfIndex = 0;
  core.uncommittedBytes = 0;
  core.appendsWanted = false;
  core.heartbeatWanted = false;
  core.idleTicks = 0;
  core.reads.dropAll(core.id);
  const lastIndex = log.lastIndex;
  for (const peer of tracker.peers) peer.reset(lastIndex + 1);
}

/** Each node waits for a random time, so that two rarely campaign at once (paper, 5.2). */
function drawElectionTimeout(core: Core): void {
  const electionTicks = electionTicksNow(core);
  core.randomizedElectionTicks = electionTicks + Math.floor(core.settings.random() * electionTicks);
}

/** `leader` is NO_NODE when unknown. */
export function becomeFollower(core: Core, term: Term, leader: NodeId): void {
  reset(core, term);
  core.role = 'follower';
  core.leader = leader;
}

/** Changes neither term nor vote: a pre-candidate only asks (dissertation, 9.6). */
export function becomePreCandidate(core: Core): void {
  assert(core.role !== 'leader', 'a leader does not stand for election');
  for (const peer of core.tracker.peers) peer.vote = undefined;
  core.role = 'pre-candidate';
  core.leader = NO_NODE;
}

/** Starts a new term and votes for itself (paper, 5.2). */
export function becomeCandidate(core: Core): void {
  assert(core.role !== 'leader', 'a leader does not stand for election');
  reset(core, core.term + 1);
  core.role = 'candidate';
  core.vote = core.id;
}

/** Called when the election is won; the caller appends the first entry of the term. */
export function becomeLeader(core: Core): void {
  assert(core.role === 'candidate', 'only a candidate becomes leader');
  reset(core, core.term);
  core.role = 'leader';
  core.leader = core.id;
  assert(core.self !== undefined, 'a leader is a member when it is elected');
  trackSelf(core, core.self);
  // There may be a membership change anywhere in the tail, so there can be no new one until the whole tail is applied.
  core.pendingConfIndex = core.log.lastIndex;
  core.caching.syncIndex = core.log.lastIndex;
  core.caching.ledTerm = core.term;
}

/**
 * A leader is one of its own peers: its progress follows its disk, and it does not have to confirm its own leadership.
 */
export function trackSelf(core: Core, self: Progress): void {
  const { log, rules } = core;
  self.becomeReplicate();
  self.match = rules.ownAcknowledgedIndex(log.durableIndex, log.lastIndex);
  self.next = log.lastIndex + 1;
  self.recentlyActive = true;
  self.ackedReadId = Number.POSITIVE_INFINITY;
  self.ackedTick = Number.POSITIVE_INFINITY;
}
