import { keptItems, withItem } from '../../base/index.ts';
import type { Index, NodeId } from '../../raft/index.ts';

/** Progress of one member. Times are on the monotonic clock. */
export interface MemberProgress {
  readonly id: NodeId;
  /**
   * The latest time at which the leader's log ended where the member's log ends now, or before (Kafka's
   * lastCaughtUpTimeMs).
   */
  caughtUpMs: number;
  /** The time since which the replica has kept up at every check; -1 if it does not. */
  keepingUpSinceMs: number;
  /** The replica has caught up at least once since this node became leader. */
  hasKeptUp: boolean;
  /** It was found out of sync, and has not kept up since. */
  isOut: boolean;
}

/** The current state of a member, as the leader knows it. */
export interface MemberView {
  readonly id: NodeId;
  readonly match: Index;
  /** The replica's node is connected and was heard from recently. */
  readonly isAlive: boolean;
}

/**
 * Tracks which members are in sync, by Kafka's rule: a member is in sync if it has reached the end that the leader's
 * log had at some moment within the last `lagMsMax`. Checked periodically, so times are exact to the interval between
 * checks.
 */
export class IsrTracker {
  #members: readonly MemberProgress[];
  /** Time of the last check, and the end of the log at that time. */
  #checkedMs: number;
  #checkedIndex: Index;
  /** See `beginIdle`. */
  #isIdle = false;

  /** A new leader assumes that all members are in sync until it has checked them. */
  constructor(ids: readonly NodeId[], lastIndex: Index, nowMs: number) {
    this.#checkedMs = nowMs;
    this.#checkedIndex = lastIndex;
    this.#members = ids.map((id) => ({ id, caughtUpMs: nowMs, keepingUpSinceMs: -1, hasKeptUp: false, isOut: false }));
  }

  /** Checks all members. `members` is complete: a member that is missing and returns later counts as new. */
  check(members: readonly MemberView[], lastIndex: Index, nowMs: number): void {
    this.#members = keptItems(this.#members, ({ id }) => members.some((member) => member.id === id));
    for (const { id, match, isAlive } of members) {
      const member = this.#member(id, nowMs);
      if (!isAlive) {
        member.keepingUpSinceMs = -1;
        continue;
      }
      const keepsUp = match >= this.#checkedIndex;
      if (match >= lastIndex) member.caughtUpMs = nowMs;
      else if (keepsUp) member.caughtUpMs = Math.max(member.caughtUpMs, this.#checkedMs);
      member.hasKeptUp ||= keepsUp;
      member.isOut &&= !keepsUp;
      if (!keepsUp) member.keepingUpSinceMs = -1;
      else if (member.keepingUpSinceMs === -1) member.keepingUpSinceMs = nowMs;
    }
    this.#checkedMs = nowMs;
    this.#checkedIndex = lastIndex;
  }

  /** At the last check, all members had the whole log. */
  get isComplete(): boolean {
    for (const { caughtUpMs } of this.#members) if (caughtUpMs !== this.#checkedMs) return false;
    return true;
  }

  /** The members that did not have the whole log at the last check, or were not alive. */
  get lagging(): readonly NodeId[] {
    return this.#members.filter(({ caughtUpMs }) => caughtUpMs !== this.#checkedMs).map(({ id }) => id);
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

  /** Adds an unknown member: it has not caught up yet. */
  #member(id: NodeId, nowMs: number): MemberProgress {
    this.#applyIdleTime(nowMs);
    let member = this.#members.find((each) => each.id === id);
    if (member === undefined) {
      member = { id, caughtUpMs: Number.NEGATIVE_INFINITY, keepingUpSinceMs: -1, hasKeptUp: false, isOut: false };
      this.#members = withItem(this.#members, member);
    }
    return member;
  }

  #applyIdleTime(nowMs: number): void {
    if (!this.#isIdle) return;
    for (const member of this.#members) if (member.caughtUpMs === this.#checkedMs) member.caughtUpMs = nowMs;
    this.#checkedMs = nowMs;
  }
}
