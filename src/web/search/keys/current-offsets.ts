// Finds the current record of every key of a topic, for searches with `current`. Runs in the look-up thread.

import { HttpError, Limiter } from '../../../base/index.ts';
import { DELETE_FIELDS, isDelete } from '../../../decoding/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type Column, PartFile, shapeAt, Texts, type UsablePart } from '../../store/index.ts';
import type { CurrentOffsets } from '../request/task.ts';
import { KeyHash, NewestByKey, TableFullError } from './newest-by-key.ts';
import { fromLog, fromStore, type KeyLookUp, type KeyTools } from './topic-reading.ts';

/** If the keys do not fit into one table, each of several passes takes a share of them. A power of two. */
const PASSES_MAX = 8;
/** A result is kept this long, because the console sends several searches for one page. */
const KEPT_MS = 30_000;

export interface CurrentTask {
  /** Maximum size of a hash table. Two exist at a time. */
  readonly tableBytes: number;
}

type Add = (key: Uint8Array, from: number, to: number, offset: number, timestamp: number, isTombstone: boolean) => void;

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

async function inPasses(lookUp: KeyLookUp & CurrentTask, passes: number, tools: KeyTools): Promise<CurrentOffsets> {
  const hash = new KeyHash();
  const pieces = new Map<number, Float64Array[]>();
  for (let pass = 0; pass < passes; pass++) {
    let all: NewestByKey | undefined;
    for (const range of lookUp.ranges) {
      const own = new NewestByKey(lookUp.tableBytes);
      await eachKey(lookUp, range, tools, (key, from, to, offset, timestamp, isTombstone) => {
        hash.of(key, from, to);
        if ((hash.lanes[1]! & (passes - 1)) === pass)
          own.add(hash.lanes, range.partition, offset, timestamp, isTombstone);
      });
      all?.merge(own);
      all ??= own;
    }
    const counts: number[] = [];
    all?.eachLive((partition) => {
      counts[partition] = (counts[partition] ?? 0) + 1;
    });
    const offsets = counts.map((count) => new Float64Array(count));
    all?.eachLive((partition, offset) => {
      offsets[partition]![--counts[partition]!] = offset;
    });
    for (const [partition, piece] of offsets.entries())
      if (piece !== undefined) pieces.set(partition, [...(pieces.get(partition) ?? []), piece]);
  }
  return new Map([...pieces].map(([partition, own]) => [partition, joined(own.splice(0)).sort()]));
}

function joined(pieces: readonly Float64Array[]): Float64Array {
  const all = new Float64Array(new SharedArrayBuffer(pieces.reduce((sum, { byteLength }) => sum + byteLength, 0)));
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.length;
  }
  return all;
}

/** Calls `add` for each record that has a key, in any order and possibly twice. */
async function eachKey(lookUp: KeyLookUp, range: ScanRange, tools: KeyTools, add: Add): Promise<void> {
  let full: TableFullError | undefined;
  const rest = await fromStore({ ...lookUp, ranges: [range] }, tools, async (reader) => {
    try {
      for (const part of reader.parts) await reader.read(part, () => eachStoredKey(part, add));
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
        add(key, 0, key.length, offset, timestamp, record.value === null || isDelete(value));
      }
}

/** False if the part's columns may differ from the log, or lack keys. */
function eachStoredKey({ path, description, isExact, from, to }: UsablePart, add: Add): boolean {
  if (!isExact || shapeAt(description.shape, ['_key'])?.gap !== undefined) return false;
  if (description.rowCount === 0) return true;
  using file = new PartFile(path);
  const columnOf = (name: string, kind: 'integer' | 'boolean' | 'string' | 'bytes'): Column | undefined => {
    const chunk = shapeAt(description.shape, [name])?.columns[kind];
    return chunk && file.column([name], chunk);
  };
  const [offsets, timestamps] = [columnOf('_offset', 'integer')!, columnOf('_timestamp', 'integer')!];
  const deletes = ['_is_tombstone', '_is_delete'].map((name) => columnOf(name, 'boolean')?.starts);
  const numberOf = ({ values, codes }: Column, row: number): number => (values as Float64Array)[codes?.[row] ?? row]!;
  for (const kind of ['string', 'bytes'] as const) {
    const keys = columnOf('_key', kind);
    if (keys === undefined || !(keys.values instanceof Texts)) continue;
    const { starts, codes, values } = keys;
    for (let row = 0; row < description.rowCount; row++) {
      const offset = numberOf(offsets, row);
      if (starts[row] === starts[row + 1] || offset < from || offset >= to) continue;
      const at = codes?.[starts[row]!] ?? starts[row]!;
      const isTombstone = deletes.some((marks) => marks?.[row] !== marks?.[row + 1]);
      const timestamp = numberOf(timestamps, row);
      if (kind === 'string') add(values.bytes, values.startOf(at), values.endOf(at), offset, timestamp, isTombstone);
      else {
        const key = Buffer.from(values.at(at), 'base64');
        add(key, 0, key.length, offset, timestamp, isTombstone);
      }
    }
  }
  return true;
}
