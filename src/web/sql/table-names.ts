/** SQL keywords that must be quoted as identifiers, as listed by duckdb_keywords(). */
export const RESERVED: ReadonlySet<string> = new Set(
  'all analyse analyze and any array as asc asymmetric both case cast check collate column constraint create default deferrable desc describe distinct do else end except false fetch for foreign from group having in initially intersect into lambda lateral leading limit not null offset on only or order pivot pivot_longer pivot_wider placing primary qualify references returning select show some summarize symmetric table then to trailing true union unique unpivot using variadic when where window with anti asof at authorization binary by collation columns concurrently cross freeze full generated glob ilike inner is isnull join left like map natural notnull outer overlaps positional right semi similar struct tablesample try_cast tuple unpack verbose'.split(
    ' ',
  ),
);

export interface TableEntry {
  /** The table name as written in a query, quoted if necessary. */
  readonly name: string;
  readonly topic: string;
}

/**
 * Table names of topics. As in the original Chronik Stream, `_` replaces non-alphanumeric characters, unless that is
 * ambiguous.
 */
export function tableEntries(topics: readonly string[]): TableEntry[] {
  const counts = new Map<string, number>();
  for (const topic of topics) {
    const plain = plainName(topic).toLowerCase();
    counts.set(plain, (counts.get(plain) ?? 0) + 1);
  }
  return topics.map((topic) => {
    const plain = plainName(topic);
    const isPlain = counts.get(plain.toLowerCase()) === 1 && !RESERVED.has(plain.toLowerCase()) && !/^\d/.test(plain);
    return { name: isPlain ? plain : quoted(topic), topic };
  });
}

function plainName(topic: string): string {
  return topic.replaceAll(/[^A-Za-z0-9_]/g, '_');
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
