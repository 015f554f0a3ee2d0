import { offsetCount } from '../../scan/index.ts';
import type { Description, UsablePart } from '../../store/index.ts';
import { type Chunk, columnName, eachShape, type Kind, type Path, type Shape, shapeAt } from '../../store/index.ts';
import { identifier, literal } from '../engine/typed-values.ts';

export interface DescribedPart extends UsablePart {
  readonly description: Description;
}

/** Maximum number of `read_parquet` for one topic, since planning each takes milliseconds. */
const READS_MAX = 16;
/** For `union_by_name`, each column of any file takes DuckDB as long for each file as a scan takes for this many records. */
const COLUMN_RECORDS = 4;
const SMALL_RECORDS = 50_000;
const OFFSET = identifier(columnName(['_offset'], 'integer'));

export interface UsedColumn {
  readonly path: Path;
  readonly kind: Kind;
}

type Link = readonly [part: DescribedPart, path: string];

/**
 * A query for some columns of parts. Parts in which these have the same types are read together, so that their other
 * columns cost nothing. Undefined if a scan is faster.
 */
export function parquetRows(
  links: ReadonlyMap<DescribedPart, string>,
  used: readonly UsedColumn[],
): string | undefined {
  const outermost = new Map(used.map((column) => [nameOf(column), column]));
  const typesOf = ([{ description }]: Link): (readonly [name: string, type: string])[] =>
    [...outermost].flatMap(([name, column]) => {
      const type = typeOf(description.shape, column);
      return type === undefined ? [] : [[name, type] as const];
    });
  const alike = [...Map.groupBy(links, (link) => JSON.stringify(typesOf(link))).values()];
  const namesOf = (link: Link): string[] => typesOf(link).map(([name]) => name);
  if (alike.length <= READS_MAX)
    return alike.map((group) => read(group, namesOf(group[0]!), false)).join('\nunion all by name\n');
  // With `union_by_name`, DuckDB 2.0.1 fails if the items of a list have a nested struct only in some files.
  if (used.some(({ path }) => path.includes(null))) return undefined;
  const parts = [...links.keys()];
  const columns = new Set(
    parts.flatMap(({ description }) => [...eachShape(description.shape)].map(([path]) => String(path))),
  );
  const offsets = offsetCount(parts);
  if (parts.length * columns.size * COLUMN_RECORDS > Math.max(SMALL_RECORDS, offsets)) return undefined;
  return read([...links], [...outermost.keys()], true);
}

function read(links: readonly Link[], names: readonly string[], isUnion: boolean): string {
  const parts = links.map(([part]) => part);
  const files = links.map(([, path]) => literal(path)).join(', ');
  const ofFile = (bound: 'from' | 'to'): string =>
    `list_extract([${parts.map((part) => part[bound]).join(', ')}]::bigint[], file_index::bigint + 1)`;
  const conditions = [
    'true',
    ...(parts.some(({ from, description }) => from > description.first) ? [`${OFFSET} >= ${ofFile('from')}`] : []),
    ...(parts.some(({ to, description }) => to < description.next) ? [`${OFFSET} < ${ofFile('to')}`] : []),
  ];
  const source = `read_parquet([${files}], union_by_name = ${isUnion}, hive_partitioning = false)`;
  return `select ${names.map(identifier).join(', ')} from ${source} where ${conditions.join(' and ')}`;
}

/** The name of the column itself, or of the outermost list around it. */
function nameOf({ path, kind }: UsedColumn): string {
  return path.includes(null) ? columnName(path.slice(0, path.indexOf(null)), 'list') : columnName(path, kind);
}

/** The type of what `nameOf` names; undefined if the part lacks it. */
function typeOf(shape: Shape<Chunk>, { path, kind }: UsedColumn): string | undefined {
  if (!path.includes(null)) return shapeAt(shape, path)?.columns[kind]?.type;
  const item = shapeAt(shape, path.slice(0, path.indexOf(null) + 1));
  const typesIn = ({ columns }: Shape<Chunk>): string[] =>
    Object.entries(columns).map(([name, { type }]) => `${name} ${type}`);
  return item && JSON.stringify([...eachShape(item)].map(([inner, each]) => [inner, typesIn(each)]));
}
