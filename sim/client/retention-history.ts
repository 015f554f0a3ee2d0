import type { RetentionPlan, RetentionScope } from '../cluster/cluster-plan.ts';

type Setting = number | null;

/** Wall clocks are read at intervals, and may jump back in between. */
const SLACK_MS = 100;

/** Tracks which retention may be in force for the topic that expires, and so which records any node may have deleted. */
export class RetentionHistory {
  readonly isCompacted: boolean;
  private readonly defaultMs: number;
  private readonly latestWallMs: () => number;
  private readonly possible: Record<RetentionScope, Set<Setting>>;
  /** Values of requests without an answer, which may take effect at any time. */
  private readonly undecided: Record<RetentionScope, Set<Setting>> = { topic: new Set(), brokers: new Set() };
  private limitMs = Number.NEGATIVE_INFINITY;

  /** `latestWallMs`: the latest time by which a node may delete. */
  constructor({ defaultMs, ownMs, policy }: RetentionPlan, latestWallMs: () => number) {
    this.isCompacted = policy !== 'delete';
    this.defaultMs = defaultMs;
    this.latestWallMs = latestWallMs;
    this.possible = { topic: new Set([ownMs]), brokers: new Set([null]) };
  }

  /** Whether a record with this timestamp has been expired at any time, by a retention that was in force then. */
  mayHaveExpired(timestampMs: number): boolean {
    this.advance();
    return timestampMs < this.limitMs;
  }

  /** The longest retention that may be in force. */
  get longestMs(): number {
    return Math.max(...this.retentions());
  }

  /** Must be called at least every `SLACK_MS`. */
  advance(): void {
    this.limitMs = Math.max(this.limitMs, this.latestWallMs() + SLACK_MS - Math.min(...this.retentions()));
  }

  asked(scope: RetentionScope, value: Setting): void {
    this.possible[scope].add(value);
  }

  /** Must be called before the next request. */
  answered(scope: RetentionScope, value: Setting, isAcknowledged: boolean): void {
    this.advance();
    if (isAcknowledged) this.possible[scope] = new Set([value, ...this.undecided[scope]]);
    else this.undecided[scope].add(value);
  }

  private retentions(): number[] {
    const defaults = [...this.possible.brokers].map((value) => value ?? this.defaultMs);
    const values = [...this.possible.topic].flatMap((value) => value ?? defaults);
    return values.map((value) => (value < 0 ? Number.POSITIVE_INFINITY : value));
  }
}
