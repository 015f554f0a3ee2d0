import { placeOf } from '../document/document.ts';
import type { SearchRequest } from '../request/search-request.ts';
import { comparePlaces, compareRanked, compareValues, type Ranked } from '../request/sort.ts';

/** Keeps the best `from + size` entries, without sorting more than necessary. */
export class Best<Entry extends Ranked> {
  readonly #request: Pick<SearchRequest, 'sort' | 'after' | 'from' | 'size'>;
  readonly #countMax: number;
  #entries: Entry[] = [];
  /** The last of the best entries, once there are enough. Anything that ranks lower is dropped at once. */
  #limit: Entry | undefined;

  /** `limit`: the last of the best entries that are known elsewhere. */
  constructor(request: Pick<SearchRequest, 'sort' | 'after' | 'from' | 'size'>, limit?: Entry) {
    this.#limit = limit;
    this.#request = request;
    this.#countMax = request.from + request.size;
  }

  /** The entry that another must outrank to be among the best; undefined while there are too few. */
  last(): Entry | undefined {
    if (this.#entries.length > this.#countMax || (this.#entries.length === this.#countMax && this.#limit === undefined))
      this.#cut();
    return this.#limit;
  }

  /** `keep` is called for an entry that is among the best so far. */
  add(entry: Entry, keep?: (entry: Entry) => Entry): void {
    const { sort, after } = this.#request;
    if (this.#countMax === 0) return;
    if (this.#limit !== undefined && compareRanked(sort, this.#limit, entry) <= 0) return;
    if (after !== undefined && !isAfter(this.#request, entry)) return;
    this.#entries.push(keep === undefined ? entry : keep(entry));
    if (this.#entries.length >= 2 * this.#countMax) this.#cut();
  }

  couldRank(value: number): boolean {
    if (Math.abs(value) === Number.MAX_VALUE) return true;
    this.last();
    return !this.isOutranked(value);
  }

  /** Whether a record with this first sort value cannot be among the best. Does not sort, so it may wrongly return false. */
  isOutranked(value: number): boolean {
    return (
      this.#limit !== undefined && compareValues(this.#request.sort.keys.slice(0, 1), this.#limit.sort, [value]) < 0
    );
  }

  sorted(): readonly Entry[] {
    this.#cut();
    return this.#entries;
  }

  #cut(): void {
    this.#entries.sort((a, b) => compareRanked(this.#request.sort, a, b));
    if (this.#entries.length < this.#countMax) return;
    this.#entries.length = this.#countMax;
    this.#limit = this.#entries.at(-1);
  }
}

/** Without an id, hits with the same values as the last one are left out, as in Elasticsearch. */
function isAfter({ sort, after }: Pick<SearchRequest, 'sort' | 'after'>, entry: Ranked): boolean {
  const order = compareValues(sort.keys, after!.sort, entry.sort);
  if (order !== 0 || after!.id === undefined) return order < 0;
  const place = placeOf(after!.id);
  return place !== undefined && comparePlaces(sort, place, entry) < 0;
}
