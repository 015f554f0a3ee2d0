import { batchRecords, eachRecord, Fetcher, KafkaError, type ReadNetwork, recordsAt } from '../../client/index.ts';
import { ErrorCode, iterateBatches, type KafkaRecord } from '../../protocol/index.ts';
import { readBatches, type ScanRange } from '../scan/index.ts';
import { logRecords } from '../store/index.ts';
import type { Read } from './read.ts';

/** Maximum number of concurrent requests. */
const PARALLEL = 8;
/** Records that are at most this many offsets apart are fetched together, since a request costs more than their bytes. */
const NEAR_OFFSETS = 500;
const FETCH_BYTES_MAX = 2 ** 19;
/** The assumed size of a record in the log, until a fetch has shown it. */
const RECORD_BYTES = 200;

export interface RecordPlace {
  readonly partition: number;
  readonly offset: number;
}

type Visit = (record: KafkaRecord, partition: number) => unknown;

/** Reads the log of a read's topic with its user's credentials. Its methods throw KafkaError. */
export class LogReader {
  readonly read: Read;
  /** Logs a warning. */
  readonly report: (message: string) => void;
  readonly #kafka: ReadNetwork;
  readonly #fetcher: Fetcher;

  constructor(read: Read, kafka: ReadNetwork, report: (message: string) => void) {
    this.read = read;
    this.report = report;
    this.#kafka = kafka;
    this.#fetcher = new Fetcher(kafka);
  }

  get isStopped(): boolean {
    return Atomics.load(this.read.stop, 0) !== 0;
  }

  /** The committed records of a range, a batch at a time. Also throws if some cannot be read yet, or the request has ended. */
  async *records({ partition, from, to }: ScanRange): AsyncGenerator<Iterable<KafkaRecord>, void> {
    const { topic, topicId, source } = this.read;
    const flushedOffset = source.flushedOffsets?.[partition] ?? -1;
    const own = { topic, topicId, partition, dataDir: source.dataDir, flushedOffset };
    const assertWanted = (): void => {
      if (this.isStopped) throw new Error('the request has ended');
    };
    const stable = Math.max(from, Math.min(to, source.held?.get(partition)?.from ?? to));
    let reached = from;
    for await (const { records, next } of logRecords(
      { network: this.#kafka, fetcher: this.#fetcher, checksCrc: true },
      own,
      from,
      stable,
    )) {
      assertWanted();
      yield records;
      reached = next;
    }
    if (reached < stable)
      throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, 'its leader is new', `${topic}-${partition}`);
    if (stable === to) return;
    for await (const batches of readBatches(source, { topic, partition }, stable, to)) {
      assertWanted();
      for (const at of iterateBatches(batches)) yield eachRecord(batchRecords(batches, at, stable, to));
    }
  }

  /** Visits each of these records that is still there, in any order, until the request ends. Waits for a visit that returns a promise. */
  async fetch(places: readonly RecordPlace[], visit: Visit): Promise<void> {
    const sorted = [...places].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
    const runs: RecordPlace[][] = [];
    for (const place of sorted) {
      const last = runs.at(-1)?.at(-1);
      if (last?.partition === place.partition && place.offset - last.offset <= NEAR_OFFSETS) runs.at(-1)!.push(place);
      else runs.push([place]);
    }
    const work = async (): Promise<void> => {
      for (let run = runs.pop(); run !== undefined; run = runs.pop()) await this.#fetchRun(run, visit);
    };
    await Promise.all(Array.from({ length: Math.min(PARALLEL, runs.length) }, work));
  }

  async #fetchRun(run: readonly RecordPlace[], visit: Visit): Promise<void> {
    const { topic, topicId } = this.read;
    const { partition } = run[0]!;
    let recordBytes = RECORD_BYTES;
    for (let left = run.map(({ offset }) => offset); left.length > 0 && !this.isStopped;) {
      const offset = left[0]!;
      // A leader sends at least one batch.
      const maxBytes = Math.min(FETCH_BYTES_MAX, 1 + Math.ceil((left.at(-1)! - offset) * recordBytes));
      const fetched = await this.#fetcher.read({ topic, topicId, partition, offset }, { maxBytes, maxWaitMs: 0 });
      for (const record of recordsAt(fetched, left)) {
        const visiting = visit(record, partition);
        if (visiting instanceof Promise) await visiting;
      }
      const end = Math.max(offset + 1, fetched.nextOffset);
      recordBytes = Math.max(recordBytes, fetched.bytes.length / (end - offset));
      left = left.filter((each) => each >= end);
    }
  }
}
