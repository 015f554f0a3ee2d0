// Adds the keys or ids of records to a table, from a part's columns or from the log.

import { isUtf8 } from 'node:buffer';
import { DELETE_FIELDS, type Decoder, isDelete } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { DOCUMENT_HEADER, ID_HEADER } from '../../values/index.ts';
import type { Column } from '../columns/column.ts';
import { type Kind, type Path, shapeAt } from '../columns/shape.ts';
import { Texts, viewOf } from '../columns/texts.ts';
import { PartFile } from '../parts/part-file.ts';
import type { UsablePart } from '../parts/usable-parts.ts';
import { hashOf } from './entries.ts';
import type { KeyTable } from './key-table.ts';
import type { MarksKind } from './messages.ts';

const NO_DAY = Buffer.alloc(0);

export async function addKeys(table: KeyTable, partition: number, records: Iterable<KafkaRecord>, decoder: Decoder) {
  for (const record of records) {
    const { key, offset, timestamp } = record;
    if (key === null) continue;
    const decoding = decoder.value(record, undefined, DELETE_FIELDS);
    const { value } = decoding instanceof Promise ? await decoding : decoding;
    table.add(table.seeds, key, 0, key.length, partition, offset, timestamp, record.value === null || isDelete(value));
  }
}

export function addIds(table: KeyTable, partition: number, records: Iterable<KafkaRecord>): void {
  const scope = new Int32Array(3);
  for (const { headers, offset, timestamp } of records) {
    const id = headerText(headers, ID_HEADER);
    if (id === undefined) table.counting[partition]!.set(offset, true);
    else {
      const day = headerText(headers, DOCUMENT_HEADER) ?? NO_DAY;
      hashOf(table.seeds, day, 0, day.length, scope);
      table.add(scope, id, 0, id.length, partition, offset, timestamp, false);
    }
  }
}

/** The last value of a header, with the bytes that it has in a part. */
function headerText(headers: KafkaRecord['headers'], name: string): Buffer | undefined {
  const value = headers.findLast(({ key, value }) => key === name && value !== null)?.value ?? undefined;
  return value === undefined || isUtf8(value) ? value : Buffer.from(value.toString());
}

/** False if the part lacks some of the keys, and nothing was added. Throws DamagedStoreError, before it adds any. */
export function addPart(table: KeyTable, part: UsablePart, kind: MarksKind): boolean {
  if (part.summary.rowCount === 0) return true;
  using file = new PartFile(part.path);
  const { shape } = file.description;
  const columnOf = (path: Path, of: Kind): Column | undefined => {
    const chunk = shapeAt(shape, path)?.columns[of];
    return chunk && file.column(path, chunk);
  };
  const paths: Path[] =
    kind === 'current' ? [['_key']] : [['headers'], ['headers', ID_HEADER], ['headers', DOCUMENT_HEADER]];
  if (paths.some((path) => (shapeAt(shape, path)?.gap ?? shapeAt(shape, path)?.item) !== undefined)) return false;
  const [offsets, timestamps] = ['_offset', '_timestamp'].map(
    (name) => columnOf([name], 'integer')!.all() as Float64Array,
  );
  const rows = { table, part, offsets: offsets!, timestamps: timestamps! };
  if (kind === 'ids') addStoredIds(rows, columnOf(paths[1]!, 'string'), columnOf(paths[2]!, 'string'));
  else {
    const isDeleted = new Uint8Array(rows.offsets.length);
    for (const name of ['_is_tombstone', '_is_delete'])
      for (const row of columnOf([name], 'boolean')?.owners ?? []) isDeleted[row] = 1;
    const [texts, bytes] = [columnOf(['_key'], 'string'), columnOf(['_key'], 'bytes')];
    if (texts !== undefined) addStoredKeys(rows, texts, texts.values as Texts, isDeleted);
    if (bytes !== undefined) addStoredKeys(rows, bytes, fromBase64(bytes.values as Texts), isDeleted);
  }
  return true;
}

interface StoredRows {
  readonly table: KeyTable;
  readonly part: UsablePart;
  readonly offsets: Float64Array;
  readonly timestamps: Float64Array;
}

function addStoredKeys(rows: StoredRows, { owners, codes }: Column, keys: Texts, isDeleted: Uint8Array): void {
  const { table, part, offsets, timestamps } = rows;
  for (let at = 0; at < owners.length; at++) {
    const row = owners[at]!;
    const offset = offsets[row]!;
    if (offset < part.from || offset >= part.to) continue;
    const key = codes === undefined ? at : codes[at]!;
    const isTombstone = isDeleted[row] === 1;
    table.add(
      table.seeds,
      keys.bytes,
      keys.startOf(key),
      keys.endOf(key),
      part.partition,
      offset,
      timestamps[row]!,
      isTombstone,
    );
  }
}

function addStoredIds({ table, part, offsets, timestamps }: StoredRows, ids?: Column, days?: Column): void {
  const scope = new Int32Array(3);
  const textIn = (column: Column | undefined, row: number): number => {
    if (column === undefined || column.starts[row] === column.starts[row + 1]) return -1;
    return column.codes?.[column.starts[row]!] ?? column.starts[row]!;
  };
  const [idTexts, dayTexts] = [ids?.values as Texts, days?.values as Texts];
  for (let row = 0; row < offsets.length; row++) {
    const offset = offsets[row]!;
    if (offset < part.from || offset >= part.to) continue;
    const [id, day] = [textIn(ids, row), textIn(days, row)];
    if (id < 0) {
      table.counting[part.partition]!.set(offset, true);
      continue;
    }
    if (day < 0) hashOf(table.seeds, NO_DAY, 0, 0, scope);
    else hashOf(table.seeds, dayTexts.bytes, dayTexts.startOf(day), dayTexts.endOf(day), scope);
    table.add(
      scope,
      idTexts.bytes,
      idTexts.startOf(id),
      idTexts.endOf(id),
      part.partition,
      offset,
      timestamps[row]!,
      false,
    );
  }
}

function fromBase64(encoded: Texts): Texts {
  const keys = new Texts();
  const key = Buffer.allocUnsafe(encoded.encoded.length);
  const view = viewOf(key);
  for (let at = 0; at < encoded.length; at++) keys.add(view, 0, key.write(encoded.at(at), 'base64'));
  return keys;
}
