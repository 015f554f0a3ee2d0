import type { ScanRange } from '../../scan/index.ts';
import { possibleRows } from '../query/clause.ts';
import { queryClause } from '../record-query.ts';
import type { FindTask } from './messages.ts';
import { type LookUp, type ReaderTools, readParts } from './part-reader.ts';

/** A scan reads this many records in about the time that it needs to start somewhere else. */
const SKIPPED_MIN = 200;

/**
 * Finds offsets at which no record matches a query, for a scan to skip. In each partition it goes as far as the first
 * `hitsMax` matches.
 */
export function findInIndexes(
  lookUp: LookUp,
  { filter, hitsMax, isNewestFirst }: FindTask,
  tools: ReaderTools,
): Promise<readonly ScanRange[]> {
  const { clause } = queryClause(filter);
  return readParts(lookUp, tools, async (reader) => {
    const skips: ScanRange[] = [];
    for (const [partition, parts] of Map.groupBy(reader.parts, (part) => part.partition)) {
      let left = hitsMax;
      for (const part of isNewestFirst ? parts.toReversed() : parts) {
        if (left <= 0) break;
        await reader.read(part, (table, range) => {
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
    return skips;
  });
}
