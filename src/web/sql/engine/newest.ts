import type { FromDuck } from '../duck/types.ts';
import { type Bounds, fromLeaves } from './bounds.ts';
import type { Feeds } from './feeds.ts';
import { constantOf, integerLike, isRowLimit, type SyntaxNode } from './nodes.ts';
import type { EngineParts } from './parts.ts';
import { isFilled, type Syntax, serialized, visit } from './syntax.ts';
import type { TopicView } from './views.ts';

/** For topics with fewer offsets, a full scan is as fast as searching for the start of the newest rows. */
const WORTHWHILE_RECORDS = 20_000;
const ROWS_MAX = 10_000;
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
export async function readOnlyNewest(syntax: Syntax, view: TopicView, parts: EngineParts, feeds: Feeds): Promise<void> {
  const total = view.ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  const newest = total < WORTHWHILE_RECORDS ? undefined : newestOf(syntax);
  if (newest === undefined) return;
  const { duck, catalog } = parts;
  const { column, rowCount, statement } = newest;
  const all = view.ranges;
  duck.onMessage = (message: FromDuck) => {
    if (message.kind === 'scan') void feeds.feed(view, message.columns, message.port);
  };
  try {
    const [[sql] = []] = await duck.ask('select json_deserialize_sql($1::json)', [serialized(statement)]);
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

/** Recognizes a query for the newest rows. Each row must be one record, so that reading fewer cannot change a row. */
function newestOf({ statement, tables, parts }: Syntax): Newest | undefined {
  const [table] = tables;
  if (statement.type !== 'SELECT_NODE' || tables.length !== 1 || parts.size > 0) return undefined;
  const [leaf, ...others] = fromLeaves(statement['from_table'] as SyntaxNode);
  if (leaf !== table!.node || others.length > 0 || leaf['sample'] != null || statement['sample'] != null)
    return undefined;
  const isPlain = (statement['group_expressions'] as readonly unknown[]).length === 0 && statement['having'] == null;
  const [order, limit, ...rest] = statement['modifiers'] as readonly SyntaxNode[];
  if (statement['aggregate_handling'] !== 'STANDARD_HANDLING' || isFilled(leaf['column_name_alias'])) return undefined;
  if (!isPlain || statement['qualify'] != null || order?.type !== 'ORDER_MODIFIER' || rest.length > 0) return undefined;
  if (limit === undefined || !isRowLimit(limit)) return undefined;
  const [first] = order['orders'] as readonly SyntaxNode[];
  const expression = first!['expression'] as SyntaxNode;
  const column = (expression['column_names'] as readonly string[] | undefined)?.at(-1)?.toLowerCase();
  if (first!.type !== 'DESCENDING' || first!['null_order'] === 'NULLS_FIRST') return undefined;
  if (expression.type !== 'COLUMN_REF' || (column !== '_timestamp' && column !== '_offset')) return undefined;
  const offset = limit['offset'] == null ? 0 : constantOf(limit['offset'] as SyntaxNode);
  const count = constantOf(limit['limit'] as SyntaxNode);
  if (count === undefined || offset === undefined || count + offset < 1 || count + offset > ROWS_MAX) return undefined;
  let isSimple = true;
  visit(statement['select_list'], (node) => {
    const renames = isFilled(node['replace_list']) || isFilled(node['rename_list']);
    // A record with an empty list has no row.
    if (/^(unnest|unlist|generate_subscripts|regexp_split_to_table)$/i.test(String(node['function_name'])))
      isSimple = false;
    const isRenamed = String(node['alias'] ?? '').toLowerCase() === column;
    if (node.class === 'WINDOW' || node.class === 'SUBQUERY' || renames || isRenamed) isSimple = false;
  });
  visit(statement, (node) => {
    if (node.class === 'PARAMETER') isSimple = false;
  });
  if (!isSimple) return undefined;
  const rowCount = count + offset;
  const limited = { ...limit, offset: null, limit: integerLike(limit['limit'] as SyntaxNode, rowCount) };
  const narrowed = { ...statement, select_list: [expression], modifiers: [{ ...order, orders: [first!] }, limited] };
  return { column, rowCount, statement: narrowed };
}
