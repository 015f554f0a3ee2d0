import type { GroupRecord } from '../../records/model.ts';
import type { GroupCore } from '../group-core.ts';

/**
 * The records of one request. Each is applied when it is added, so that the next step sees it; all are written to the
 * log as one batch.
 */
export class Changes {
  readonly #core: GroupCore;
  readonly #records: GroupRecord[] = [];

  constructor(core: GroupCore) {
    this.#core = core;
  }

  add(...records: readonly GroupRecord[]): void {
    this.addAll(records);
  }

  /** For the records of all members, which can be too many for the arguments of a call. */
  addAll(records: readonly GroupRecord[]): void {
    for (const record of records) {
      this.#core.apply(record);
      this.#records.push(record);
    }
  }

  /** Calls `done` with 0 when all records up to here are committed, otherwise with the error code for the client. */
  commit(done: (errorCode: number) => void): void {
    this.#core.env.persist(this.#records, done, true);
  }
}
