export type PartitionTransform = 'identity' | 'year' | 'month' | 'day' | 'hour';

/** An item of iceberg.partition.by. `column` has dots between the names of nested fields. */
export interface PartitionTerm {
  readonly transform: PartitionTransform;
  readonly column: string;
}

const TERM = /^(?:(year|month|day|hour)\(\s*([^()]*[^()\s])\s*\)|([^()]+))$/i;

/** Parses iceberg.partition.by; undefined if it is invalid. */
export function parsePartitionBy(value: string): readonly PartitionTerm[] | undefined {
  const terms: PartitionTerm[] = [];
  for (const item of value.trim() === '' ? [] : value.split(',')) {
    const [, transform = 'identity', argument, column = argument] = TERM.exec(item.trim()) ?? [];
    if (column === undefined || terms.some((term) => term.column === column)) return undefined;
    terms.push({ transform: transform.toLowerCase() as PartitionTransform, column });
  }
  return terms;
}
