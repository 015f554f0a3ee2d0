// The collector of the fields that some records have, with the types of their values.
import { Decimal } from '../../../decoding/index.ts';
import type { MakeCollector } from '../../read/index.ts';
import { isLeaf, isText, type Leaf } from '../../values/index.ts';
import { type Document, toDocument } from '../document/document.ts';
import type { Rows } from '../table/rows.ts';
import { threadTables } from '../table/table-cache.ts';
import type { Vector } from '../table/vector.ts';

/** Names can be data. */
const FIELDS_MAX = 10_000;

export type ValueType = 'boolean' | 'long' | 'double' | 'date' | 'text';

export interface FieldKinds {
  records: number;
  /** By the names of a field's path, as a JSON array. */
  readonly types: Map<string, ValueType>;
}

/** The type of a field that has values of both types. */
export function commonType(known: ValueType | undefined, type: ValueType): ValueType {
  if (known === undefined || known === type) return type;
  return [known, type].every((each) => each === 'long' || each === 'double') ? 'double' : 'text';
}

function typeOf(leaf: Leaf): ValueType {
  if (typeof leaf === 'boolean') return 'boolean';
  if (leaf instanceof Uint8Array) return 'text';
  if (typeof leaf === 'string') return isText(leaf) ? 'text' : 'date';
  return typeof leaf === 'bigint' || Number.isInteger(leaf instanceof Decimal ? Number(leaf.text) : leaf)
    ? 'long'
    : 'double';
}

/** Most columns have one type, which their description shows. */
function typeIn(vector: Vector, rows: Rows, areAll: boolean): ValueType | undefined {
  const { kind, hasTerms } = vector;
  if (vector.count === 0 || (!areAll && vector.valuesIn(rows).positions.length === 0)) return undefined;
  if (kind === 'boolean' || kind === 'integer') return kind === 'boolean' ? kind : 'long';
  if (kind === 'bytes' || (kind === 'string' && !vector.hasDates)) return 'text';
  if (kind === 'string' && !hasTerms) return 'date';
  return vector
    .valuesIn(rows)
    .positions.reduce<ValueType | undefined>((type, at) => commonType(type, typeOf(vector.leaf(at))), undefined);
}

const makeCollector: MakeCollector<string, FieldKinds> = (topic, { decoder, cacheBytes }) => {
  const found: FieldKinds = { records: 0, types: new Map() };
  const note = (path: readonly string[], type: ValueType | undefined): void => {
    const name = JSON.stringify(path);
    if (type !== undefined && (found.types.size < FIELDS_MAX || found.types.has(name)))
      found.types.set(name, commonType(found.types.get(name), type));
  };
  const walk = (path: readonly string[], value: unknown): void => {
    if (value === null || value === undefined) return;
    if (isLeaf(value)) note(path, typeOf(value));
    else if (Array.isArray(value)) for (const each of value) walk(path, each);
    else for (const [name, each] of Object.entries(value)) walk([...path, name], each);
  };
  const add = (document: Document): void => {
    found.records++;
    for (const side of ['key', 'value', 'headers'] as const) walk([side], document[side]);
  };
  return {
    async addParts(reader) {
      for (const part of reader.parts.filter(({ isExact }) => isExact))
        await threadTables(cacheBytes).read(reader, part, (table, { from, to }) => {
          const [vectors, rows] = [table.contentVectors(), table.rowsIn(from, to)];
          if (vectors === undefined) return false;
          found.records += rows.length;
          for (const vector of vectors)
            note(
              vector.path.filter((name) => name !== null),
              typeIn(vector, rows, rows.length === table.rowCount),
            );
          return true;
        });
    },
    addRecord(record, partition) {
      const document = toDocument(record, topic, partition, decoder);
      return document instanceof Promise ? document.then(add) : add(document);
    },
    result: () => found,
  };
};

export default makeCollector;
