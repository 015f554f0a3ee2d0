/** URL parameters that filter, sort and page a list. */
export interface ListQuery {
  /** Words that the name must all contain, ignoring case. */
  readonly filter?: string;
  /** Comma-separated columns; `-size` is descending. */
  readonly sort?: string;
  readonly offset: number;
  readonly limit: number;
}

/** JSON schema of ListQuery. */
export const listQuery = {
  filter: { type: 'string', maxLength: 500, description: 'part of the name; several words: all of them' },
  sort: {
    type: 'string',
    maxLength: 50,
    description: 'columns with commas between them; with a minus sign in front, the largest first',
  },
  offset: { type: 'integer', minimum: 0, default: 0 },
  limit: { type: 'integer', minimum: 1, maximum: 1_000, default: 100 },
} as const;

const SORT_COLUMNS_MAX = 3;

type SortValue = string | number | null | undefined;
export type SortColumns<Item> = Readonly<Record<string, (item: Item) => SortValue>>;

/** The part of a list that was asked for, and how many items match. Unknown columns sort by name. */
export function cutList<Item>(
  items: Iterable<Item>,
  { filter = '', sort = '', offset, limit }: ListQuery,
  nameOf: (item: Item) => string,
  columns: SortColumns<Item>,
): { readonly total: number; readonly offset: number; readonly items: readonly Item[] } {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matching = [...items].filter((item) => {
    const name = nameOf(item).toLowerCase();
    return words.every((word) => name.includes(word));
  });
  const orders = sort.split(',', SORT_COLUMNS_MAX).map((each) => {
    const column = each.replace(/^-/, '');
    return { sign: each.startsWith('-') ? -1 : 1, read: Object.hasOwn(columns, column) ? columns[column]! : nameOf };
  });
  const sorted = matching
    .map((item) => ({ item, values: orders.map(({ read }) => read(item)), name: nameOf(item) }))
    .sort((a, b) => {
      for (const [at, { sign }] of orders.entries()) {
        const order = sign * compare(a.values[at], b.values[at]);
        if (order !== 0) return order;
      }
      return compare(a.name, b.name);
    });
  return { total: matching.length, offset, items: sorted.slice(offset, offset + limit).map(({ item }) => item) };
}

/** Unknown values sort first. */
function compare(a: SortValue, b: SortValue): number {
  const [left, right] = [a ?? Number.NEGATIVE_INFINITY, b ?? Number.NEGATIVE_INFINITY];
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
