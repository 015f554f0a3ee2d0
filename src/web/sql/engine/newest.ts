import type { ScanRange } from '../../scan/index.ts';
import type { FromDuck } from '../duck/types.ts';
import type { Bounds } from './bounds.ts';
import type { FeedSource, Feeds } from './feeds.ts';
import { firstRowsOf } from './first-rows.ts';
import { type SyntaxNode, visit } from './nodes.ts';
import type { EngineParts } from './parts.ts';
import { type Syntax, serialized } from './syntax.ts';

/** For topics with fewer offsets, a full scan is as fast as searching for the start of the newest rows. */
const WORTHWHILE_RECORDS = 20_000;
/** Initial number of records read from the end of each partition. */
const FIRST_RECORDS = 5_000;
const GROWTH = 10;

interface Newest {
  readonly column: '_timestamp' | '_offset';
  readonly rowCount: number;
  /** The query, reduced to selecting only `column`. */
  readonly statement: SyntaxNode;
}

/**
 * For `… order by _timestamp desc limit 10` and the like: reads only the end of a topic, as much as is needed to find
 * that many rows. All records that are as new as the last of them are then read for the query itself, so its result is
 * exact also where times do not ascend.
 */
export async function readOnlyNewest(
  syntax: Syntax,
  view: FeedSource & { readonly bounds: Bounds },
  parts: EngineParts,
  feeds: Feeds,
): Promise<void> {
  const total = offsetsIn(view.ranges);
  const newest = total < WORTHWHILE_RECORDS ? undefined : newestOf(syntax);
  if (newest === undefined) return;
  const { duck, catalog } = parts;
  const { column, rowCount, statement } = newest;
  const all = view.ranges;
  duck.onMessage = (message: FromDuck) => {
    if (message.kind === 'scan') void feeds.feed(view, message.columns, message.port);
  };
  try {
    const sql = await duck.print(serialized(statement));
    for (let records = Math.max(FIRST_RECORDS, 2 * rowCount); records * GROWTH < total; records *= GROWTH) {
      view.ranges = all.map((range) => ({ ...range, from: Math.max(range.from, range.to - records) }));
      const least = column === '_offset' ? 'min(place)' : 'epoch_ms(min(place))';
      const [[count, from] = []] = await duck.ask(`select count(*), ${least} from (${sql}) as found(place)`);
      if (Number(count) < rowCount || from == null) continue;
      const bounds: Bounds =
        column === '_offset'
          ? { ...view.bounds, fromOffset: Math.max(view.bounds.fromOffset, Number(from)) }
          : { ...view.bounds, fromMs: Math.max(view.bounds.fromMs, Number(from)) };
      // Exclude records that arrived after the query started.
      const ends = new Map(all.map(({ partition, to }) => [partition, to]));
      const found = await catalog.ranges(view.topic, bounds);
      view.ranges = found.flatMap((range) => {
        const to = Math.min(range.to, ends.get(range.partition) ?? 0);
        return range.from < to ? [{ ...range, to }] : [];
      });
      return;
    }
    view.ranges = all;
  } catch {
    // The query itself will report the error, or adapt the columns.
    view.ranges = all;
  }
}

/** Whether `readOnlyNewest` would read only the end of these ranges. */
export function readsOnlyNewest(syntax: Syntax, ranges: readonly ScanRange[]): boolean {
  return offsetsIn(ranges) >= WORTHWHILE_RECORDS && newestOf(syntax) !== undefined;
}

function offsetsIn(ranges: readonly ScanRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Recognizes a query for the newest rows. */
function newestOf(syntax: Syntax): Newest | undefined {
  const found = firstRowsOf(syntax);
  if (found === undefined) return undefined;
  const [[first], [order, limit]] = [found.orders, found.modifiers];
  const expression = first!['expression'] as SyntaxNode;
  const column = (expression['column_names'] as readonly string[] | undefined)?.at(-1)?.toLowerCase();
  if (first!.type !== 'DESCENDING' || first!['null_order'] === 'NULLS_FIRST') return undefined;
  if (expression.type !== 'COLUMN_REF' || (column !== '_timestamp' && column !== '_offset')) return undefined;
  let hasParameters = false;
  visit(syntax.statement, (node) => {
    hasParameters ||= node.class === 'PARAMETER';
  });
  const statement = {
    ...syntax.statement,
    select_list: [expression],
    modifiers: [{ ...order, orders: [first!] }, limit],
  };
  return hasParameters ? undefined : { column, rowCount: found.rowCount, statement };
}
