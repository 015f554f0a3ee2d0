// Finds the newest records of one key. A collector of src/web/read/.

import { Limiter } from '../../base/index.ts';
import { batchRecords, eachRecord, isRetriable, KafkaError } from '../../client/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { iterateBatches, type KafkaRecord } from '../../protocol/index.ts';
import type { LogReader, MakeCollector, PartReader } from '../read/index.ts';
import { type Gap, type Held, isInSpans, readBatches, type ScanHit, type ScanRange } from '../scan/index.ts';
import { or, threadTables, wordsPrefilter } from '../search/index.ts';
import { type AskedKey, type KeyMatcher, keyMatcher } from './key-matcher.ts';

/** A result ends with the record that exceeds this size. */
export const HISTORY_BYTES_MAX = 16 * 2 ** 20;
/** Candidates beyond those that are needed, since keys can share a word and compaction removes records. */
const SPARE_CANDIDATES = 8;
/** The log is read backwards in windows, which begin with this many offsets and double. */
const FIRST_WINDOW = 5_000;
const PARTITIONS_AT_ONCE = 8;

export interface KeyTask {
  readonly topic: string;
  readonly key: AskedKey;
  /** Maximum number of records from each partition. */
  readonly countMax: number;
}

export interface KeyRecords {
  /** Newest first, and at most one more than `countMax`. */
  readonly hits: readonly ScanHit[];
  /** For each partition, the newest record of the key that is in an open transaction. */
  readonly held: readonly { readonly partition: number; readonly offset: number }[];
  readonly gaps: readonly Gap[];
  /** Number of offsets that were read from the log. */
  readonly scannedRecords: number;
}

/** `rankMs`: the earliest timestamp of the record and of those after it in its partition. */
type Ranked = ScanHit & { readonly rankMs: number };

const makeCollector: MakeCollector<KeyTask, KeyRecords> = async ({ topic, key, countMax }, context) => {
  const decoder = context.decoder.forTopic(topic);
  const matcher = await keyMatcher(key, decoder);
  let candidates: readonly ScanRange[] = [];
  let found: KeyRecords;
  return {
    async addParts(reader) {
      candidates = await candidatesIn(reader, matcher, countMax + SPARE_CANDIDATES, context.cacheBytes);
    },
    async finish(log, rest) {
      found = await keyRecords(log, [...candidates, ...rest], { matcher, decoder, countMax });
    },
    result: () => found,
  };
};

export default makeCollector;

/** Reads the ranges in which the key can be, backwards. */
async function keyRecords(
  log: LogReader,
  ranges: readonly ScanRange[],
  {
    matcher,
    decoder,
    countMax,
  }: { readonly matcher: KeyMatcher; readonly decoder: Decoder; readonly countMax: number },
): Promise<KeyRecords> {
  const { topic, source } = log.read;
  const matches = async function* (records: Iterable<KafkaRecord>): AsyncGenerator<KafkaRecord, void> {
    for (const record of records) {
      if (record.key === null) continue;
      const key = decoder.key(record);
      if (matcher.matches(record, (key instanceof Promise ? await key : key).value)) yield record;
    }
  };
  let hits: Ranked[] = [];
  let scannedRecords = 0;
  const held = new Map<number, number>();
  const gaps: Gap[] = [];

  const search = async (ranges: readonly ScanRange[]): Promise<void> => {
    let own: ScanHit[] = [];
    for (const window of windows(ranges)) {
      let older: ScanHit[] = [];
      for await (const records of log.records(window))
        for await (const record of matches(records)) older = cut([hitOf(window.partition, record), ...older], countMax);
      scannedRecords += window.to - window.from;
      own = cut([...own, ...older], countMax);
      if (own.length === countMax || bytesOf(own) > HISTORY_BYTES_MAX) break;
    }
    hits = cut([...hits, ...ranked(own)].sort(byAge), countMax + 1);
  };
  const searchHeld = async (partition: number, { from, to, open }: Held): Promise<void> => {
    for await (const batches of readBatches(source, { topic, partition, readUncommitted: true }, from, to)) {
      if (log.isStopped) return;
      for (const at of iterateBatches(batches))
        for await (const { offset } of matches(eachRecord(batchRecords(batches, at, from, to))))
          if (isInSpans(open, offset)) held.set(partition, offset);
    }
  };
  const limiter = new Limiter(PARTITIONS_AT_ONCE);
  const inPartition = (partition: number, work: () => Promise<void>): Promise<void> =>
    limiter.run(work).catch((error: unknown) => {
      if (!(error instanceof KafkaError && isRetriable(error.code))) throw error;
      gaps.push({ partition, reason: `the leader answers ${error.message}` });
    });

  const possible = Map.groupBy(ranges, ({ partition }) => partition);
  await Promise.all([
    ...[...possible].map(([partition, ranges]) => inPartition(partition, () => search(ranges))),
    ...[...(source.held ?? [])].map(([partition, own]) => inPartition(partition, () => searchHeld(partition, own))),
  ]);
  for (const { partition, offset } of hits) if (offset > (held.get(partition) ?? offset)) held.delete(partition);
  return { hits, held: [...held].map(([partition, offset]) => ({ partition, offset })), gaps, scannedRecords };
}

/** The newest offsets of each partition that have a term of the key. */
async function candidatesIn(
  reader: PartReader,
  { words }: KeyMatcher,
  countMax: number,
  cacheBytes: number,
): Promise<ScanRange[]> {
  const candidates: ScanRange[] = [];
  const prefilter = or(words.map((word) => wordsPrefilter('_key_word', [word])));
  for (const [partition, parts] of Map.groupBy(reader.parts, (part) => part.partition)) {
    let left = countMax;
    parts.reverse();
    threadTables(cacheBytes).expect(reader, { parts }, (table, rows) => table.withKeyWords(prefilter, rows).length > 0);
    for (const part of parts) {
      if (left === 0) break;
      await threadTables(cacheBytes).read(reader, part, (table, { from, to }) => {
        const rows = table.withKeyWords(prefilter, table.rowsIn(from, to)).subarray(-left);
        left -= rows.length;
        for (const row of rows) candidates.push({ partition, from: table.offsetOf(row), to: table.offsetOf(row) + 1 });
        reader.covered.push({ partition, from: left === 0 ? table.offsetOf(rows[0]!) : from, to });
        return false;
      });
    }
  }
  return candidates;
}

/** Newest first. */
function* windows(ranges: readonly ScanRange[]): Generator<ScanRange, void> {
  for (const { partition, from, to } of ranges.toSorted((a, b) => b.from - a.from))
    for (let [end, size] = [to, FIRST_WINDOW]; end > from; end -= size, size *= 2)
      yield { partition, from: Math.max(from, end - size), to: end };
}

function ranked(newestFirst: readonly ScanHit[]): Ranked[] {
  let rankMs = Number.POSITIVE_INFINITY;
  return newestFirst.map((hit) => {
    rankMs = Math.min(rankMs, hit.timestampMs);
    return { ...hit, rankMs };
  });
}

/** Offsets decide within a partition, and timestamps between partitions, since a key moves when partitions are added. */
function byAge(a: Ranked, b: Ranked): number {
  return b.rankMs - a.rankMs || b.partition - a.partition || b.offset - a.offset;
}

function cut<Hit extends ScanHit>(hits: readonly Hit[], countMax: number): Hit[] {
  let bytes = 0;
  const last = hits.findIndex((hit) => {
    bytes += bytesOf([hit]);
    return bytes > HISTORY_BYTES_MAX;
  });
  return hits.slice(0, last < 0 ? countMax : Math.min(countMax, last + 1));
}

export function bytesOf(hits: readonly ScanHit[]): number {
  let bytes = 0;
  for (const { key, value, headers } of hits) {
    bytes += key!.length + (value?.length ?? 0);
    for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  }
  return bytes;
}

/** Copies the bytes, because sending a view to another thread would copy its whole buffer. */
function hitOf(partition: number, { offset, timestamp, key, value, headers }: KafkaRecord): ScanHit {
  const copy = (bytes: Buffer | null): Uint8Array | null => bytes && new Uint8Array(bytes);
  const copied = headers.map((header) => ({ key: header.key, value: copy(header.value) }));
  return { partition, offset, timestampMs: timestamp, key: copy(key), value: copy(value), headers: copied };
}
