import { LRUCache } from 'lru-cache';
import { HttpError } from '../../../base/index.ts';

/** The oldest ids are forgotten beyond this number. */
const SENDS_MAX = 10_000;

interface Send {
  readonly cancellation: AbortController;
  /** For the message of a repetition. */
  outcome: string;
}

/** The requests with records to which their senders gave an id, so that each runs once and can be cancelled. */
export class NamedSends {
  readonly #sends = new LRUCache<string, Send>({ max: SENDS_MAX });

  /** Runs `work`, unless an earlier request with this name may have stored something. Rejects with HttpError then. */
  async run<Result>(
    name: string,
    work: (cancelled: AbortSignal) => Promise<Result>,
    mayHaveStored: () => boolean,
  ): Promise<Result> {
    const earlier = this.#sends.get(name);
    if (earlier !== undefined)
      throw new HttpError(409, `nothing was sent now: a request with this id ${earlier.outcome}`);
    const send = this.#add(name, 'is being sent');
    try {
      const result = await work(send.cancellation.signal);
      send.outcome = 'has stored its records already';
      return result;
    } catch (error) {
      send.outcome = `has failed: ${(error as Error).message}`;
      if (!mayHaveStored() && !send.cancellation.signal.aborted) this.#sends.delete(name);
      throw error;
    }
  }

  /** Also holds for a request that is still on its way. */
  cancel(name: string): void {
    (this.#sends.get(name) ?? this.#add(name, 'was cancelled')).cancellation.abort();
  }

  #add(name: string, outcome: string): Send {
    const send = { cancellation: new AbortController(), outcome };
    this.#sends.set(name, send);
    return send;
  }
}
