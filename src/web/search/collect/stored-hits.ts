// Takes the fields of hits from columns, where that gives the same hit as the record and costs less than reading its batch.
import type { PartReader, RecordPlace } from '../../read/index.ts';
import { type Chunk, type Shape, shapeAt } from '../../store/index.ts';
import { DOCUMENT_HEADER, ID_HEADER, type Leaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import type { SearchRequest } from '../request/search-request.ts';
import type { Table } from '../table/table.ts';
import type { threadTables } from '../table/table-cache.ts';
import type { Vector } from '../table/vector.ts';

/** Reading one hit from the log takes about as long as reading this many bytes of columns. */
const HIT_BYTES = 2 ** 19;
/** The headers that decide the id and the form of a hit. */
const HEADERS = [DOCUMENT_HEADER, ID_HEADER];
const PLAIN_KINDS: readonly string[] = ['string', 'integer', 'double', 'boolean'];

/** By table: the cost of the hits that were read from the log because its columns were not at hand. */
const spentBytes = new WeakMap<Table, number>();

/** Visits a document with just the fields of the answer for some of the places. */
export async function storedHits(
  { sourceNames, fields, highlight, named }: SearchRequest,
  places: readonly RecordPlace[],
  reader: PartReader,
  tables: ReturnType<typeof threadTables>,
  visit: (document: Document) => unknown,
): Promise<void> {
  if (sourceNames === undefined || fields !== undefined || highlight !== undefined || named.size > 0) return;
  const paths = sourceNames.map((name) => ['value', ...name.split('.')]);
  // Few parts have hits, so none is loaded ahead.
  reader.expect({ parts: [] });
  for (const part of places.length === 0 ? [] : reader.parts) {
    const offsets = places
      .flatMap(({ partition, offset }) =>
        partition === part.partition && offset >= part.from && offset < part.to ? offset : [],
      )
      .sort((a, b) => a - b);
    if (offsets.length === 0) continue;
    await tables.read(reader, part, (table, { from, to }) => {
      const own = offsets.filter((offset) => offset >= from && offset < to);
      for (const document of documentsAt(table, own, paths)) visit(document);
      return false;
    });
  }
}

function* documentsAt(table: Table, offsets: readonly number[], paths: readonly string[][]): Generator<Document, void> {
  const { shape, undecoded } = table.source.description;
  const headerPaths = HEADERS.map((name) => ['headers', name]);
  const all = [...headerPaths, ...paths];
  if (undecoded.value !== undefined || !all.every((path) => isPlain(shape, path))) return;
  // Beside an object's field `value`, a name with that prefix has two meanings.
  if (shapeAt(shape, ['value', 'value']) !== undefined) return;
  const vectors = all.map((path) => table.vectorsNamed(path.join('.')));
  if (!isWorthIt(table, vectors.flat(), offsets.length)) return;
  const { topic, partition } = table.source;
  for (const offset of offsets) {
    const row = table.rowsIn(offset, offset + 1)[0]!;
    const leaves = vectors.map((each) => each.reduce<Leaf[]>((found, vector) => vector.addLeaves(row, found), [])[0]);
    // A field without a value may be null in the record, or missing.
    if (leaves.includes(undefined, HEADERS.length)) continue;
    const roots: Record<string, Record<string, unknown>> = { value: Object.create(null), headers: {} };
    for (const [at, path] of all.entries()) {
      if (leaves[at] === undefined) continue;
      let parent: Record<string, unknown> = roots;
      for (const name of path.slice(0, -1)) parent = parent[name] ??= Object.create(null);
      parent[path.at(-1)!] = leaves[at];
    }
    yield {
      topic,
      partition,
      offset,
      timestamp: 0,
      key: null,
      value: roots['value'],
      headers: roots['headers']!,
      hasBytes: false,
    };
  }
}

/** Whether the columns at a path have all of its values as they were decoded, and no row has more than one. */
function isPlain(root: Shape<Chunk>, path: readonly string[]): boolean {
  let shape: Shape<Chunk> | undefined = root;
  for (const name of path) {
    const isNamed = (other: string): boolean => other.startsWith(`${name}.`);
    if (shape.gap !== undefined || shape.item !== undefined) return false;
    if (shape.hasDottedNulls || shape.fields?.some(([other]) => isNamed(other))) return false;
    shape = shapeAt(shape, [name]);
    if (shape === undefined) return true;
  }
  const kinds = Object.keys(shape.columns).filter((kind) => kind !== 'micros' && kind !== 'nanos');
  return (
    shape.gap === undefined &&
    shape.item === undefined &&
    !shape.isAltered &&
    kinds.every((kind) => PLAIN_KINDS.includes(kind))
  );
}

/** Columns are read once the log has cost as much as they do, since they then stay in the cache. */
function isWorthIt(table: Table, vectors: readonly Vector[], hits: number): boolean {
  const spent = (spentBytes.get(table) ?? 0) + hits * HIT_BYTES;
  spentBytes.set(table, spent);
  return spent >= vectors.reduce((sum, { unreadBytes }) => sum + unreadBytes, 0);
}
