import { counted, listed } from '../../base/index.ts';
import { ErrorCode, errorInfo } from '../../protocol/index.ts';

const WINDOW_MS = 60_000;
const REFUSALS_MIN = 5;

/** The errors of Produce that need a person. The others come with elections, new topics and restarts of producers. */
const REFUSALS = [
  ErrorCode.UNKNOWN_SERVER_ERROR,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.INVALID_REQUIRED_ACKS,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
  ErrorCode.INVALID_RECORD,
];

/** The batches that a node has refused in the last minute. */
export class RefusedWrites {
  readonly #totals = new Map<number, number>();
  readonly #recent: { readonly atMs: number; readonly code: number; readonly count: number }[] = [];

  /** `totals`: the errors of Produce since the start, by code. */
  add(nowMs: number, totals: ReadonlyMap<number, number>): void {
    while (this.#recent.length > 0 && nowMs - this.#recent[0]!.atMs >= WINDOW_MS) this.#recent.shift();
    for (const code of REFUSALS) {
      const total = totals.get(code) ?? 0;
      const count = total - (this.#totals.get(code) ?? 0);
      if (count === 0) continue;
      this.#totals.set(code, total);
      this.#recent.push({ atMs: nowMs, code, count });
    }
  }

  get detail(): string | undefined {
    const total = this.#recent.reduce((sum, { count }) => sum + count, 0);
    if (total < REFUSALS_MIN) return undefined;
    const names = new Set(this.#recent.map(({ code }) => errorInfo.get(code)!.name));
    return `${counted(total, 'batch', 'batches')} in the last minute, with ${listed([...names].sort())}`;
  }
}
