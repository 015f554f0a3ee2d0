import { LRUCache } from 'lru-cache';
import type { Clock, Logger } from '../../base/index.ts';
import { LogError, type LogId } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { RemoteFormatError } from '../format/index.ts';

/** While a store cannot be reached, all reads fail: one line tells it for all of them. */
const SILENCE_MS = 10_000;
const REMEMBERED_MAX = 100;

/** Converts errors of the object store to those of the log, and writes them to the server's log. */
export class FailureLog {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #loggedMs = new LRUCache<string, number>({ max: REMEMBERED_MAX });

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  note(id: LogId, error: unknown): LogError {
    if (error instanceof LogError) return error;
    const { topic, partition } = id;
    const reason = error instanceof Error ? error.message : String(error);
    const message = `${topic}-${partition}: cannot read older records: ${reason}`;
    const isDamaged =
      error instanceof RemoteFormatError || (error instanceof ObjectStoreError && error.reason === 'missing');
    if (this.#isNews(error instanceof ObjectStoreError && !isDamaged ? error.reason : reason)) {
      this.#logger.error({ topic, partition, ...ObjectStoreError.fieldsOf(error) }, message);
    }
    return new LogError(isDamaged ? 'damaged' : 'busy', message, { cause: error });
  }

  #isNews(what: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const loggedMs = this.#loggedMs.get(what);
    if (loggedMs !== undefined && nowMs - loggedMs < SILENCE_MS) return false;
    this.#loggedMs.set(what, nowMs);
    return true;
  }
}
