// Memory-saving helpers for lists that exist once for each of thousands of partitions. An empty array takes 32 bytes,
// and one that has grown by `push`, `filter` or a spread at least 184, because V8 leaves room for 16 more items.

/** The shared empty list, for owners that replace their lists instead of mutating them. */
export const NO_ITEMS: readonly never[] = [];

/** A copy of `list` with one more item, and no spare room. */
export function withItem<Item>(list: readonly Item[], item: Item): Item[] {
  return list.toSpliced(list.length, 0, item);
}

/** Like `filter`, but without spare room; `list` itself if all of its items are kept. */
export function keptItems<Item>(list: readonly Item[], isKept: (item: Item) => boolean): readonly Item[] {
  if (list.every(isKept)) return list;
  const kept = list.filter(isKept);
  return kept.length === 0 ? NO_ITEMS : kept.slice();
}
