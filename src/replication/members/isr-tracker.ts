import { keptItems, withItem } from '../../base/index.ts';
import type { Index, NodeId } from '../../raft/index.ts';

/** Remembered ends of the log. Beyond this number, every second one is dropped, which makes ages less exact. */
const MARKS_MAX = 64;

/** Progress of one member. Times are on the monotonic clock. */
export interface MemberProgress {
  readonly id: NodeId;
  /**
   * The latest time at which the leader's log ended where the member's log ends now, or before (Kafka's
   * lastCaughtUpTimeMs). Its oldest missing entry is from just after that.
   */
  caughtUpMs: number;
  /** The end of the replica's log at the last check. */
  match: Index;
  /** Whether the replica's log had grown since the check before. */
  isAdvancing: boolean;
  /** A majority may depend on the replica: it has followed for two checks, and has not come to a halt. */
  isDependable: boolean;
  /** The last check at which the member's node was not alive. */
  awayMs: number;
  /** The time since which the replica has been at most one check behind; -1 if it is further behind. */
  keepingUpSinceMs: number;
  /** The replica has caught up at least once since this node became leader. */
  hasKeptUp: boolean;
  /**
   * The replica has what it missed while it was away, and lags by at most half of the limit. Only then does it join the
   * ISR, so that one near the limit does not come and go.
   */
  isFollowing: boolean;
  /** The replica was found out of sync, and has not followed since. */
  isOut: boolean;
}

/** The current state of a member, as the leader knows it. */
export interface MemberView {
  readonly id: NodeId;
  readonly match: Index;
  /** The replica's node is connected and was heard from recently. */
  readonly isAlive: boolean;
}

/** An end of the leader's log, and the last check that found it. */
interface Mark {
  readonly index: Index;
  ms: number;
}

/**
 * Tracks which members are in sync, by Kafka's rule: a member is in sync if its oldest missing entry is younger than
 * `lagMsMax`. Checked periodically, so times are exact to the interval between checks.
 */
export class IsrTracker {
  #members: readonly MemberProgress[];
  /** Oldest first. Holds the last check, and earlier ones that a living member has yet to reach. */
  #marks: readonly Mark[];
  /** See `beginIdle`. */
  #isIdle = false;

  /** `inSync`: the ISR of the previous leader. Other members must catch up first. */
  constructor(inSync: readonly NodeId[], lastIndex: Index, nowMs: number) {
    this.#marks = [{ index: lastIndex, ms: nowMs }];
    this.#members = inSync.map((id) => newMember(id, nowMs));
  }

  /** Checks all members. `members` is complete: a member that is missing and returns later counts as new. */
  check(members: readonly MemberView[], lastIndex: Index, nowMs: number, lagMsMax: number): void {
    this.#members = keptItems(this.#members, ({ id }) => members.some((member) => member.id === id));
    const previous = this.#checked;
    if (previous.index === lastIndex) previous.ms = nowMs;
    else this.#marks = withItem(this.#marks, { index: lastIndex, ms: nowMs });
    let lowest = lastIndex;
    for (const { id, match, isAlive } of members) {
      const member = this.#member(id, nowMs);
      if (isAlive) {
        lowest = Math.min(lowest, match);
        this.#noteMatch(member, match);
      } else member.awayMs = nowMs;
      const isRecent = member.caughtUpMs >= Math.max(member.awayMs, nowMs - lagMsMax / 2);
      const keepsUp = isAlive && match >= previous.index;
      const wasFollowing = member.isFollowing;
      member.isFollowing = keepsUp || (isAlive && member.hasKeptUp && isRecent);
      member.isAdvancing = match > member.match;
      member.isDependable = wasFollowing && member.isFollowing && (keepsUp || member.isAdvancing);
      member.match = match;
      member.isOut &&= !member.isFollowing;
      if (!keepsUp) member.keepingUpSinceMs = -1;
      else if (member.keepingUpSinceMs === -1) member.keepingUpSinceMs = nowMs;
    }
    this.#marks = keptItems(this.#marks, ({ index, ms }) => index >= lowest && nowMs - ms <= lagMsMax);
    if (this.#marks.length > MARKS_MAX) this.#marks = this.#marks.filter((_, at) => at % 2 === 0);
  }

  /** At the last check, all members had the whole log. */
  get isComplete(): boolean {
    for (const { caughtUpMs } of this.#members) if (caughtUpMs !== this.#checked.ms) return false;
    return true;
  }

  /** The members that did not have the whole log at the last check, or were not alive. */
  get lagging(): readonly NodeId[] {
    return this.#members.filter(({ caughtUpMs }) => caughtUpMs !== this.#checked.ms).map(({ id }) => id);
  }

  /** Nothing happens until `endIdle`, so there are no checks: members that have the whole log stay caught up. */
  beginIdle(): void {
    this.#isIdle = true;
  }

  endIdle(nowMs: number): void {
    this.#applyIdleTime(nowMs);
    this.#isIdle = false;
  }

  /** As in Kafka, a member that was out of sync must catch up first, also if the limit is larger now that its node is back. */
  isInSync(id: NodeId, nowMs: number, lagMsMax: number): boolean {
    const member = this.#member(id, nowMs);
    member.isOut ||= nowMs - member.caughtUpMs > lagMsMax;
    return !member.isOut;
  }

  /** For how long it has kept up at every check, in milliseconds; 0 if it does not. */
  keepingUpMs(id: NodeId, nowMs: number): number {
    const { keepingUpSinceMs } = this.#member(id, nowMs);
    return keepingUpSinceMs === -1 ? 0 : nowMs - keepingUpSinceMs;
  }

  progress(id: NodeId, nowMs: number): Readonly<MemberProgress> {
    return this.#member(id, nowMs);
  }

  get #checked(): Mark {
    return this.#marks.at(-1)!;
  }

  #noteMatch(member: MemberProgress, match: Index): void {
    const reached = this.#marks.findLast(({ index }) => index <= match);
    if (reached === undefined) return;
    member.caughtUpMs = Math.max(member.caughtUpMs, reached.ms);
    member.hasKeptUp = true;
  }

  /** Adds an unknown member: it has not caught up yet. */
  #member(id: NodeId, nowMs: number): MemberProgress {
    this.#applyIdleTime(nowMs);
    let member = this.#members.find((each) => each.id === id);
    if (member === undefined) {
      member = newMember(id, Number.NEGATIVE_INFINITY);
      this.#members = withItem(this.#members, member);
    }
    return member;
  }

  #applyIdleTime(nowMs: number): void {
    if (!this.#isIdle) return;
    const checked = this.#checked;
    for (const member of this.#members) if (member.caughtUpMs === checked.ms) member.caughtUpMs = nowMs;
    checked.ms = nowMs;
  }
}

function newMember(id: NodeId, caughtUpMs: number): MemberProgress {
  const awayMs = Number.NEGATIVE_INFINITY;
  return {
    id,
    caughtUpMs,
    match: 0,
    isAdvancing: false,
    isDependable: false,
    awayMs,
    keepingUpSinceMs: -1,
    hasKeptUp: false,
    isFollowing: false,
    isOut: false,
  };
}
