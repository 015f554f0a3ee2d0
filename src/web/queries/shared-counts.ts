import { setTimeout as sleep } from 'node:timers/promises';
import { FairLimiter, type WebServices } from '../api/index.ts';
import { find, type Search } from './searches.ts';

/** The time that a count waits for others that are due with it, and the number that share one search. */
const [GATHER_MS, SHARED_MAX] = [100, 32];
const createTurns = () => new FairLimiter(3);

/** The number of matches as `doc_count`, beside the answers of the aggregations. */
export interface Counted {
  readonly counts: { readonly doc_count: number };
  readonly warnings: readonly string[];
}

interface Waiting {
  readonly search: Search;
  readonly aggs: object | undefined;
  readonly answer: PromiseWithResolvers<Counted | undefined>;
}

export async function countAlone(
  services: WebServices,
  search: Search,
  aggs: object | undefined,
  signal: AbortSignal,
): Promise<Counted> {
  const {
    hits,
    aggregations,
    warnings = [],
  } = await find(services, search, { size: 0, track_total_hits: true, aggs }, signal);
  return { counts: { doc_count: hits.total!.value, ...aggregations }, warnings };
}

/**
 * Counts for the alerts of one owner. Those with the same topics and window share one search, because reading the
 * records costs more than testing them.
 */
export class SharedCounts {
  readonly #services: WebServices;
  readonly #open = new Map<string, Waiting[]>();
  readonly #closing = new AbortController();

  constructor(services: WebServices) {
    this.#services = services;
  }

  close(): void {
    this.#closing.abort();
  }

  /** `mayShare` is for a query that has worked alone, since only such a search finds all mistakes in its text. */
  async count(search: Search, aggs: object | undefined, mayShare: boolean, signal: AbortSignal): Promise<Counted> {
    const shared = mayShare && search.window !== undefined ? await this.#join(search, aggs) : undefined;
    return shared ?? this.#inTurn(() => countAlone(this.#services, search, aggs, signal));
  }

  /** Undefined if the count has to run alone. */
  #join(search: Search, aggs: object | undefined): Promise<Counted | undefined> {
    const key = JSON.stringify([search.topics, search.window]);
    if ((this.#open.get(key)?.length ?? SHARED_MAX) >= SHARED_MAX) {
      const all: Waiting[] = [];
      this.#open.set(key, all);
      void sleep(GATHER_MS).then(() =>
        this.#inTurn(() => {
          if (this.#open.get(key) === all) this.#open.delete(key);
          return this.#countAll(all);
        }),
      );
    }
    const answer = Promise.withResolvers<Counted | undefined>();
    this.#open.get(key)!.push({ search, aggs, answer });
    return answer.promise;
  }

  async #countAll(all: readonly Waiting[]): Promise<void> {
    const parts = all.map(({ search: { search: query }, aggs }, at) => {
      const filter = query.trim() === '' ? { match_all: {} } : { chronik_query: { query } };
      return [`alert${at}`, { filter, aggs }];
    });
    const whole = { ...all[0]!.search, search: '' };
    const options = { size: 0, aggs: Object.fromEntries(parts) };
    // After a failure, each count runs alone, and gets its own error.
    const found =
      all.length === 1
        ? undefined
        : await find(this.#services, whole, options, this.#closing.signal).catch(() => undefined);
    const counts = found?.aggregations as Readonly<Record<string, Counted['counts']>> | undefined;
    // Warnings may be about the text of another alert.
    for (const [at, { answer }] of all.entries())
      answer.resolve(counts && { counts: counts[`alert${at}`]!, warnings: [] });
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const { host, user } = this.#services;
    return host.shared.get(createTurns).run(user?.name, work);
  }
}

export const createSharedCounts = (services: WebServices): SharedCounts => new SharedCounts(services);
