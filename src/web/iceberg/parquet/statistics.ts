import type { DuckDBConnection } from '@duckdb/node-api';
import type { FileStatistics } from '../format/manifests.ts';
import { type Field, type Leaf, leavesOf } from '../format/schema.ts';
import { BOUND_CHARACTERS, lowerBound, type Scalar, upperBound } from '../format/single-values.ts';
import { identifier, literal } from './sql-text.ts';

/** Only the first columns get statistics, as in Iceberg's Java library: manifests would grow too large. */
const COLUMNS_MAX = 100;

/** Computes what a manifest says about the rows of a query, by which readers skip files. */
export async function statisticsOf(
  connection: DuckDBConnection,
  query: string,
  fields: readonly Field[],
): Promise<FileStatistics> {
  const leaves = leavesOf({ type: 'struct', fields }).slice(0, COLUMNS_MAX);
  const result = await connection.runAndReadAll(
    `select count(*), ${leaves.flatMap(aggregates).join()} from (${query})`,
  );
  const [total, ...figures] = result.getRows()[0]!;
  const statistics: FileStatistics = {
    record_count: Number(total),
    value_counts: [],
    null_value_counts: [],
    nan_value_counts: [],
    lower_bounds: [],
    upper_bounds: [],
  };
  for (const { id: key, type } of leaves) {
    const [count, nans, min, max] = figures.splice(0, 4);
    statistics.value_counts.push({ key, value: Number(total) });
    statistics.null_value_counts.push({ key, value: Number(total) - Number(count) });
    if (nans !== null) statistics.nan_value_counts.push({ key, value: Number(nans) });
    if (min === null) continue;
    statistics.lower_bounds.push({ key, value: lowerBound(type, scalarOf(min)) });
    const value = upperBound(type, scalarOf(max));
    if (value !== undefined) statistics.upper_bounds.push({ key, value });
  }
  return statistics;
}

/** The number of values, the number of NaNs, the minimum and the maximum; null for what the type lacks. */
function aggregates({ path: [name, ...inner], type }: Leaf): string[] {
  const column = identifier(name!) + inner.map((each) => `[${literal(each)}]`).join('');
  const bound = (aggregate: string): string => {
    if (type === 'binary') return 'null';
    if (type === 'double') return `${aggregate}(case when not isnan(${column}) then ${column} end)`;
    // As bytes, because the library would drop a byte-order mark from text.
    return type === 'string'
      ? `encode(left(${aggregate}(${column}), ${BOUND_CHARACTERS + 1}))`
      : `${aggregate}(${column})`;
  };
  const nans = type === 'double' ? `count(case when isnan(${column}) then 1 end)` : 'null';
  return [`count(${column})`, nans, bound('min'), bound('max')];
}

/** Unwraps the library's classes for dates, times, decimals and bytes. */
function scalarOf(value: unknown): Scalar {
  if (typeof value !== 'object') return value as Scalar;
  const parts = value as { days?: number; micros?: bigint; value?: bigint; bytes?: Uint8Array };
  return parts.days ?? parts.micros ?? parts.value ?? Buffer.from(parts.bytes!).toString();
}
