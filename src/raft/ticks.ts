import { electionTicksNow, noteStableTick } from './backoff.ts';
import type { Core } from './core.ts';
import { campaign } from './election.ts';
import { broadcastHeartbeat } from './heartbeats.ts';
import { maybeLeaveJoint } from './membership.ts';
import { maybeQuiesceAsLeader, wakeVoters } from './quiescence.ts';
import { majorityVote } from './quorum.ts';
import { becomeFollower } from './roles.ts';
import { recentlyActiveOf } from './tracker.ts';
import { NO_NODE } from './types.ts';
import { isNewTermDue, tickCaching } from './write-caching.ts';

/** Advances the time by one tick. */
export function tick(core: Core): void {
  if (core.quiesced || core.storageFailed) return;
  core.now++;
  core.electionElapsed++;
  if (core.applyLoadFailed) {
    core.applyLoadFailed = false;
    core.applyLoading = false;
  }
  if (core.leader !== NO_NODE) noteStableTick(core);
  tickCaching(core);
  if (core.role === 'leader') tickLeader(core);
  else tickFollower(core);
}

/** Followers and candidates campaign after too long without a leader (paper, 5.2). */
function tickFollower(core: Core): void {
  if (core.isWriting) waitForDisks(core);
  if (core.electionElapsed < core.randomizedElectionTicks) return;
  const { self } = core;
  if (self === undefined || (self.isLearner && core.leader !== NO_NODE)) return;
  core.electionElapsed = 0;
  if (self.isLearner) wakeVoters(core);
  else campaign(core, false);
}

/**
 * While this node's disk is behind, its requests and responses have not been sent, so no node can have reacted to them.
 * The disks of the others must write the same data and may be as slow, so they get the same time again.
 */
function waitForDisks(core: Core): void {
  if (core.settings.electionBackoffMax === 1) return;
  core.electionElapsed = Math.max(core.electionElapsed - 2, -core.settings.electionTicks);
}

function tickLeader(core: Core): void {
  core.heartbeatElapsed++;
  core.idleTicks++;
  if (core.electionElapsed >= electionTicksNow(core)) {
    core.electionElapsed = 0;
    checkQuorum(core);
    if (core.role === 'leader' && core.leadTransferee !== NO_NODE) giveUpTransfer(core);
    else if (core.role === 'leader' && isNewTermDue(core)) core.leadTransferee = core.id;
  }
  if (core.leadTransferee === core.id) succeedItself(core);
  checkStorage(core);
  if (core.role !== 'leader' || core.heartbeatElapsed < core.settings.heartbeatTicks) return;
  if (!maybeQuiesceAsLeader(core)) broadcastHeartbeat(core);
}

/** A leader that hears no quorum may have been replaced, so it steps down (dissertation, 6.2). */
function checkQuorum(core: Core): void {
  if (!core.settings.checkQuorum) return;
  const { tracker } = core;
  const isActive =
    majorityVote(tracker.voters, recentlyActiveOf) === 'won' &&
    majorityVote(tracker.votersOutgoing, recentlyActiveOf) === 'won';
  if (!isActive) {
    becomeFollower(core, core.term, NO_NODE);
    return;
  }
  for (const peer of tracker.peers) if (peer.id !== core.id) peer.recentlyActive = false;
}

/**
 * As in any transfer, proposals are refused meanwhile. The leader waits until all entries are committed, so that none is
 * left in doubt, and until its own disk has them, since one that hangs could not store its vote.
 */
function succeedItself(core: Core): void {
  if (core.log.applied < core.log.lastIndex || core.isWriting) return;
  becomeFollower(core, core.term, NO_NODE);
  campaign(core, true);
}

/** The successor did not take over in time: accepts proposals again (dissertation, 3.10). */
function giveUpTransfer(core: Core): void {
  core.leadTransferee = NO_NODE;
  maybeLeaveJoint(core);
}

/** A leader whose disk hangs must not prevent an election with its heartbeats. */
function checkStorage(core: Core): void {
  const { storageStallTicks } = core.settings;
  if (storageStallTicks === 0 || !core.isWriting || core.role !== 'leader') return;
  core.ticksSinceWorkDone++;
  if (core.ticksSinceWorkDone >= storageStallTicks) becomeFollower(core, core.term, NO_NODE);
}
