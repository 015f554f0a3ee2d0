import { check } from '../run/violation.ts';
import type { TimeUs } from '../world/scheduler.ts';

/** One attempt to commit an offset. */
export interface CommitAttempt {
  readonly offset: number;
  readonly invokedUs: TimeUs;
  /** When it was acknowledged. Infinity: the result is unknown, so it may take effect at any time. */
  answeredUs: TimeUs;
}

const NONE = -1;

/**
 * Checks the committed offset of a group for a partition as a register in real time: a fetch must return a commit that
 * began before the fetch ended, and that no other commit had certainly replaced before the fetch began.
 */
export class OffsetHistory {
  readonly name: string;
  private readonly commits: CommitAttempt[] = [];

  constructor(name: string) {
    this.name = name;
  }

  begin(offset: number, nowUs: TimeUs): CommitAttempt {
    const commit = { offset, invokedUs: nowUs, answeredUs: Number.POSITIVE_INFINITY };
    this.commits.push(commit);
    return commit;
  }

  acknowledged(commit: CommitAttempt, nowUs: TimeUs): void {
    commit.answeredUs = nowUs;
  }

  /** Removes a commit that the coordinator certainly rejected. */
  refused(commit: CommitAttempt): void {
    this.commits.splice(this.commits.indexOf(commit), 1);
  }

  /**
   * Checks a fetched offset (-1: none). `sinceUs`: commits acknowledged before this time must be known. For a member,
   * this is when it began to join its generation: a coordinator deposed since then may miss later commits of other
   * members, but can do them no harm.
   */
  fetched(offset: number, sinceUs: TimeUs, nowUs: TimeUs): void {
    const isPossible =
      offset === NONE
        ? !this.commits.some((commit) => commit.answeredUs < sinceUs)
        : this.commits.some((commit) => this.isCurrent(commit, offset, sinceUs, nowUs));
    check(isPossible, 'committed offsets are kept', () => {
      const known = this.commits.map(
        ({ offset: value, invokedUs, answeredUs }) => `${value} (${invokedUs}..${answeredUs})`,
      );
      return `${this.name}: offset ${offset} was fetched at ${nowUs} us by one who must know what was committed by ${sinceUs} us; commits: ${known.slice(-12).join(', ')}`;
    });
  }

  private isCurrent(commit: CommitAttempt, offset: number, sinceUs: TimeUs, nowUs: TimeUs): boolean {
    if (commit.offset !== offset || commit.invokedUs > nowUs) return false;
    return !this.commits.some((later) => later.answeredUs < sinceUs && later.invokedUs > commit.answeredUs);
  }
}
