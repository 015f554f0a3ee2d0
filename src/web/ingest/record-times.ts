import type { TopicTimes, WebHost } from '../api/index.ts';

/** Room for the way to the broker. */
const DELAY_MS = 60_000;
/** A share of the retention. The rest is the least time for which an acknowledged line can be read. */
const EXPIRED_SHARE_MAX = 0.75;
/** Retention keeps a segment, and all after it, until its newest timestamp has expired. */
const AHEAD_MS_MAX = 3_600_000;
/** 1973. A smaller number is a time in seconds, or stands for none. */
const FIRST_MS = 1e11;

/** Chooses the timestamps of the log lines that one request has for a topic. */
export class RecordTimes {
  readonly arrivalMs = Date.now();
  readonly #fromMs: number;
  readonly #toMs: number;

  private constructor({ retentionMs = -1, beforeMsMax = 0, afterMsMax = 0 }: Partial<TopicTimes> = {}) {
    const ageMsMax = Math.min(beforeMsMax - DELAY_MS, retentionMs < 0 ? Infinity : retentionMs * EXPIRED_SHARE_MAX);
    this.#fromMs = Math.max(FIRST_MS, this.arrivalMs - ageMsMax);
    this.#toMs = this.arrivalMs + Math.min(afterMsMax, AHEAD_MS_MAX);
  }

  static async of({ ownNode }: WebHost, topic: string): Promise<RecordTimes> {
    return new RecordTimes((await ownNode.ask('topicTimes', [topic]))[0]);
  }

  /** The line's own time, or that of its arrival if the topic would refuse the record, or delete it too soon or too late. */
  timestampOf(ownMs: number | undefined): number {
    return ownMs !== undefined && ownMs >= this.#fromMs && ownMs <= this.#toMs ? Math.floor(ownMs) : this.arrivalMs;
  }
}
