// Finds the current record of every key of a topic, for searches with `current`. Runs in the look-up thread.

import { HttpError, Limiter } from '../../../base/index.ts';
import { DELETE_FIELDS, isDelete } from '../../../decoding/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type Column, type Description, PartFile, shapeAt, Texts, type UsablePart, viewOf } from '../../store/index.ts';
import { fromLog, fromStore, type KeyLookUp, type KeyTools } from '../index/topic-reading.ts';
import type { CurrentOffsets } from '../request/task.ts';
import { KeyHash, NewestByKey, TableFullError } from './newest-by-key.ts';

/** If the keys do not fit into one table, each of several passes takes a share of them. A power of two. */
const PASSES_MAX = 8;
/** A result is kept this long, because the console sends several searches for one page. */
const KEPT_MS = 30_000;
/** Unless fewer than one in this many offsets are current, marking them is faster than sorting them. */
const SPARSE = 8;

export interface CurrentTask {
  /** Maximum size of the table of keys. */
  readonly tableBytes: number;
}

/** Computes one result at a time, which limits the memory. */
export class CurrentFinder {
  readonly #limiter = new Limiter(1);
  #kept: { readonly name: string; readonly offsets: CurrentOffsets; readonly timer: NodeJS.Timeout } | undefined;

  /** Throws KafkaError, and HttpError if the topic has too many keys. */
  find(lookUp: KeyLookUp & CurrentTask, tools: KeyTools): Promise<CurrentOffsets> {
    const name = JSON.stringify([lookUp.topicId, lookUp.ranges]);
    return this.#limiter.run(async () => {
      if (this.#kept?.name === name) return this.#kept.offsets;
      this.#forget();
      const offsets = await currentOffsets(lookUp, tools);
      this.#kept = { name, offsets, timer: setTimeout(() => this.#forget(), KEPT_MS).unref() };
      return offsets;
    });
  }

  #forget(): void {
    clearTimeout(this.#kept?.timer);
    this.#kept = undefined;
  }
}

async function currentOffsets(lookUp: KeyLookUp & CurrentTask, tools: KeyTools): Promise<CurrentOffsets> {
  for (let passes = 1; passes <= PASSES_MAX; passes *= 2) {
    try {
      return await inPasses(lookUp, passes, tools);
    } catch (error) {
      if (!(error instanceof TableFullError)) throw error;
    }
  }
  throw new HttpError(400, `${lookUp.topic} has too many keys for [current]: query ${lookUp.topic}__current with SQL`);
}

async function inPasses(lookUp: KeyLookUp & CurrentTask, count: number, tools: KeyTools): Promise<CurrentOffsets> {
  const { ranges, tableBytes } = lookUp;
  const hash = new KeyHash();
  const recordsMax = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  const passes: Float64Array[][] = [];
  for (let index = 0; index < count; index++) {
    const newest = new NewestByKey({ hash, index, count }, recordsMax, tableBytes);
    for (const range of ranges) await addKeys(lookUp, range, tools, newest);
    passes.push(newest.liveOffsets((ranges.at(-1)?.partition ?? 0) + 1));
  }
  const listsOf = ({ partition }: ScanRange): Float64Array[] => passes.map((lists) => lists[partition]!);
  return new Map(ranges.map((range) => [range.partition, inOrder(listsOf(range), range)]));
}

/** Joins lists of different offsets of a range, in memory that threads share. */
function inOrder(lists: readonly Float64Array[], { from, to }: ScanRange): Float64Array {
  const all = new Float64Array(new SharedArrayBuffer(lists.reduce((sum, { byteLength }) => sum + byteLength, 0)));
  let count = 0;
  for (const list of lists) {
    all.set(list, count);
    count += list.length;
  }
  if (to - from > SPARSE * count) return all.sort();
  const isThere = new Uint8Array(to - from);
  for (let at = 0; at < count; at++) isThere[all[at]! - from] = 1;
  for (let offset = from, at = 0; at < count; offset++) {
    all[at] = offset;
    at += isThere[offset - from]!;
  }
  return all;
}

/** Adds each record that has a key. */
async function addKeys(lookUp: KeyLookUp, range: ScanRange, tools: KeyTools, newest: NewestByKey): Promise<void> {
  let full: TableFullError | undefined;
  const rest = await fromStore({ ...lookUp, ranges: [range] }, tools, async (reader) => {
    try {
      for (const part of reader.parts)
        await reader.read(part, ({ source }) => addStoredKeys(part, source.description, newest));
    } catch (error) {
      if (!(error instanceof TableFullError)) throw error;
      full = error;
    }
    return reader.rest;
  });
  if (full !== undefined) throw full;
  for (const each of rest)
    for await (const records of fromLog(lookUp, each, tools))
      for (const record of records) {
        const { key, offset, timestamp } = record;
        if (key === null) continue;
        const decoding = tools.decoder.value(record, undefined, DELETE_FIELDS);
        const { value } = decoding instanceof Promise ? await decoding : decoding;
        newest.add(key, 0, key.length, range.partition, offset, timestamp, record.value === null || isDelete(value));
      }
}

/** False if the part's columns may differ from the log, or lack keys. */
function addStoredKeys(
  { path, isExact, partition, from, to }: UsablePart,
  description: Description,
  newest: NewestByKey,
): boolean {
  if (!isExact || shapeAt(description.shape, ['_key'])?.gap !== undefined) return false;
  if (description.rowCount === 0) return true;
  using file = new PartFile(path);
  const columnOf = (name: string, kind: 'integer' | 'boolean' | 'string' | 'bytes'): Column | undefined => {
    const chunk = shapeAt(description.shape, [name])?.columns[kind];
    return chunk && file.column([name], chunk);
  };
  const numbersOf = (name: string): ArrayLike<number> => columnOf(name, 'integer')!.all() as Float64Array;
  const [offsets, timestamps] = [numbersOf('_offset'), numbersOf('_timestamp')];
  const isDeleted = new Uint8Array(description.rowCount);
  for (const name of ['_is_tombstone', '_is_delete'])
    for (const row of columnOf(name, 'boolean')?.owners ?? []) isDeleted[row] = 1;
  for (const kind of ['string', 'bytes'] as const) {
    const keys = columnOf('_key', kind);
    if (keys === undefined) continue;
    const { owners, codes } = keys;
    const texts = kind === 'string' ? (keys.values as Texts) : fromBase64(keys.values as Texts);
    for (let at = 0; at < owners.length; at++) {
      const row = owners[at]!;
      const offset = offsets[row]!;
      if (offset < from || offset >= to) continue;
      const text = codes === undefined ? at : codes[at]!;
      const isTombstone = isDeleted[row] === 1;
      newest.add(texts.bytes, texts.startOf(text), texts.endOf(text), partition, offset, timestamps[row]!, isTombstone);
    }
  }
  return true;
}

function fromBase64(encoded: Texts): Texts {
  const keys = new Texts();
  const key = Buffer.allocUnsafe(encoded.encoded.length);
  const view = viewOf(key);
  for (let at = 0; at < encoded.length; at++) keys.add(view, 0, key.write(encoded.at(at), 'base64'));
  return keys;
}
