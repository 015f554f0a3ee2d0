import { HttpError } from '../../../base/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import type { Match, Matcher } from '../matcher.ts';
import type { CallWatch } from './call-watch.ts';

/** The scan was cancelled. */
export class CancelledError extends Error {
  override readonly name = 'CancelledError';
}

/**
 * Calls a matcher so that the owner of the worker sees which record takes too long. Errors name the record, with status
 * 400.
 */
export class WatchedMatcher {
  readonly #matcher: Matcher | undefined;
  readonly #watch: CallWatch;
  readonly #topic: string;
  readonly #partition: number;

  constructor(matcher: Matcher | undefined, watch: CallWatch, topic: string, partition: number) {
    this.#matcher = matcher;
    this.#watch = watch;
    this.#topic = topic;
    this.#partition = partition;
  }

  get canSkipBatches(): boolean {
    return this.#matcher?.canSkip !== undefined;
  }

  /** `offset` is that of a record in or before `batches`. */
  canSkip(batches: Buffer, offset: number): boolean {
    this.throwIfCancelled();
    this.#watch.begin(offset);
    try {
      return this.#matcher!.canSkip!(batches);
    } catch (error) {
      throw this.#named(error, offset);
    } finally {
      this.#watch.end();
    }
  }

  match(record: KafkaRecord): Match | Promise<Match> {
    this.throwIfCancelled();
    if (this.#matcher === undefined) return true;
    const { offset } = record;
    this.#watch.begin(offset);
    try {
      const match = this.#matcher.match(record, this.#partition);
      if (match instanceof Promise) return this.#wait(match, offset);
      this.#watch.end();
      return match;
    } catch (error) {
      throw this.#named(error, offset);
    }
  }

  throwIfCancelled(): void {
    if (this.#watch.isCancelled) throw new CancelledError();
  }

  async #wait(match: Promise<Match>, offset: number): Promise<Match> {
    try {
      return await match;
    } catch (error) {
      throw this.#named(error, offset);
    } finally {
      this.#watch.end();
    }
  }

  #named(error: unknown, offset: number): HttpError {
    this.#watch.end();
    const reason = error instanceof Error ? error.message : String(error);
    return new HttpError(400, `cannot match offset ${offset} of ${this.#topic}-${this.#partition}: ${reason}`);
  }
}
