import type { ClientConnection } from './connections.ts';
import type { PartitionName } from './partition-items.ts';

const LATEST = -1;
/** A client that fetches this long after it has learned that there is no committed offset has chosen its own. */
const SEARCH_MS_MAX = 5_000;

export interface PartitionEnd {
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

export type Ends = ReadonlyMap<PartitionName, PartitionEnd>;

/** A consumer that has no position in a partition, and is about to ask for one. */
interface Search {
  /** Tells the consumers with one client id apart: their group, or the connection of their refused fetch. */
  readonly owner: unknown;
  readonly sinceMs: number;
  /** Where the end is for this consumer; undefined: where it is now. */
  readonly end: () => PartitionEnd | undefined;
}

/** What a ListOffsets request asks about one partition. */
interface Question {
  readonly timestamp: number;
  readonly isCommitted: boolean;
  /** Whether another partition of the request has failed. aiokafka then discards the whole response. */
  readonly mayRepeat: boolean;
}

/**
 * A consumer that starts at the end asks for it whenever it gets to that, which may be only at its next poll. If a
 * helper has told the test that the consumer is ready, it gets the end of that moment, and so misses no record.
 */
export class Starts {
  /** By client id and partition. ListOffsets names no group, and many consumers share a client id. */
  readonly #searches = new Map<string, Search[]>();

  /** The response may be lost with the connection, and the client then asks again. */
  #answered: { readonly connection: ClientConnection; readonly key: string; readonly search: Search }[] = [];

  begin(clientId: string, partition: PartitionName, owner: unknown, end: Search['end']): void {
    const key = keyOf(clientId, partition);
    this.#searches.set(key, [...(this.#searches.get(key) ?? []), { owner, sinceMs: performance.now(), end }]);
  }

  isSearching(clientId: string, partition: PartitionName, owner?: unknown): boolean {
    return (
      this.#searches.get(keyOf(clientId, partition))?.some((each) => each.owner === (owner ?? each.owner)) === true
    );
  }

  /** Returns the offset for a ListOffsets request that has found `offset`. */
  answer(
    connection: ClientConnection,
    partition: PartitionName,
    { timestamp, isCommitted, mayRepeat }: Question,
    offset: number,
  ): number {
    const key = keyOf(connection.clientId, partition);
    const searches = this.#searches.get(key);
    if (searches === undefined) return offset;
    const endOf = ({ end }: Search): number => end()?.[isCommitted ? 'lastStableOffset' : 'highWatermark'] ?? offset;
    // It is unknown which of them asks. The lowest end serves all, so the search with it is the last to be removed.
    const lowest = endOf(searches.sort((a, b) => endOf(a) - endOf(b))[0]!);
    if (!connection.signal.aborted && !mayRepeat) {
      const search = { ...searches.pop()!, sinceMs: performance.now() };
      this.#answered = [...this.#answered.filter((each) => !isOver(each.search)), { connection, key, search }];
    }
    if (searches.length === 0) this.#searches.delete(key);
    return timestamp === LATEST ? Math.min(offset, lowest) : offset;
  }

  onFetch(clientId: string, partition: PartitionName): void {
    const key = keyOf(clientId, partition);
    if (this.#searches.get(key)?.every(isOver)) this.#searches.delete(key);
  }

  /** A ListOffsets request has failed. With `repeatsAll`, the client also asks again for the other partitions. */
  onFailure(clientId: string, repeatsAll: boolean): void {
    const isOwn = (key: string): boolean => JSON.parse(key)[0] === clientId;
    const renewed = (search: Search): Search => ({ ...search, sinceMs: performance.now() });
    const open = [...this.#searches].filter(([key]) => isOwn(key));
    for (const [key, searches] of open) this.#searches.set(key, searches.map(renewed));
    if (!repeatsAll) return;
    const answered = this.#answered.filter(({ key, search }) => isOwn(key) && !isOver(search));
    for (const { key, search } of [...answered, ...open.map(([key, searches]) => ({ key, search: searches[0]! }))])
      this.#searches.set(key, [...(this.#searches.get(key) ?? []), renewed(search)]);
  }

  /** The test breaks the connection. */
  onCut(connection: ClientConnection): void {
    for (const { key, search } of this.#answered.filter((each) => each.connection === connection))
      if (!isOver(search)) this.#searches.set(key, [...(this.#searches.get(key) ?? []), search]);
  }

  clear(): void {
    this.#answered = [];
    this.#searches.clear();
  }
}

function isOver({ sinceMs }: Search): boolean {
  return performance.now() - sinceMs > SEARCH_MS_MAX;
}

export function keyOf(clientId: string, name: string): string {
  return JSON.stringify([clientId, name]);
}
