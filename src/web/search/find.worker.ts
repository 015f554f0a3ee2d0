// The collector for Find: the offsets at which no record matches a query, for its scan to skip.
import type { MakeCollector, PartReader } from '../read/index.ts';
import type { ScanRange } from '../scan/index.ts';
import { possibleRows } from './query/clause.ts';
import { type QueryFilter, queryClause } from './record-query.ts';
import { threadTables } from './table/table-cache.ts';

/** A scan reads this many records in about the time that it needs to start somewhere else. */
const SKIPPED_MIN = 200;

export interface FindTask {
  readonly filter: QueryFilter;
  /** In each partition, the collector goes as far as this many matches. */
  readonly hitsMax: number;
  readonly isNewestFirst: boolean;
}

const makeCollector: MakeCollector<FindTask, readonly ScanRange[]> = (
  { filter, hitsMax, isNewestFirst },
  { cacheBytes },
) => {
  const { clause } = queryClause(filter);
  let rehearsed: typeof clause | undefined;
  const skips: ScanRange[] = [];
  const addParts = async (reader: PartReader): Promise<void> => {
    for (const [partition, parts] of Map.groupBy(reader.parts, (part) => part.partition)) {
      let left = hitsMax;
      if (isNewestFirst) parts.reverse();
      threadTables(cacheBytes).expect(reader, { parts }, (table, rows) => {
        rehearsed ??= queryClause(filter).clause;
        return possibleRows(rehearsed, table, rows).rows.length > 0;
      });
      for (const part of parts) {
        if (left <= 0) break;
        await threadTables(cacheBytes).read(reader, part, (table, range) => {
          const { rows, isExact } = reader.repeatable(() =>
            possibleRows(clause, table, table.rowsIn(range.from, range.to)),
          );
          if (isExact && part.isExact) left -= rows.length;
          let { from } = range;
          for (let at = 0; at <= rows.length; at++) {
            const to = at < rows.length ? table.offsetOf(rows[at]!) : range.to;
            if (to - from >= Math.min(SKIPPED_MIN, range.to - range.from)) skips.push({ partition, from, to });
            from = to + 1;
          }
          return true;
        });
      }
    }
  };
  return { addParts, result: () => skips };
};

export default makeCollector;
