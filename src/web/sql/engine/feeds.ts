import type { MessagePort } from 'node:worker_threads';
import { type Decoder, unresolvedWarning } from '../../../decoding/index.ts';
import { iterateBatches } from '../../../protocol/index.ts';
import { readBatches, type ScanRange, type ScanSource } from '../../scan/index.ts';
import type { FeedMessage, Page, ScanColumn, TextType } from '../duck/types.ts';
import type { SqlProgress } from '../messages.ts';
import type { DuckThread } from './duck-thread.ts';
import { PageBuilder, type PageNeeds } from './page-builder.ts';
import { readAhead } from './read-ahead.ts';
import { type Undecoded, undecodedWarning } from './undecoded.ts';

/** Maximum number of pages of one scan that are queued for the engine. */
const PAGES_MAX = 2;
const PARTITIONS_AHEAD = 3;

export interface FeedSource {
  readonly topic: string;
  readonly source: ScanSource;
  ranges: readonly ScanRange[];
  readonly keyType: TextType;
  readonly valueType: TextType;
  readonly format: PageNeeds['format'];
  readonly exact: NonNullable<PageNeeds['exact']>;
  readonly projection: PageNeeds['projection'];
}

/** Reads topics for the scans of one query. */
export class Feeds {
  readonly #decoder: Decoder;
  readonly #duck: DuckThread;
  readonly #signal: AbortSignal;
  #scannedRecords = 0;
  #scannedBytes = 0;
  #totalRecords = 0;
  readonly #warnings = new Map<string, string>();
  readonly undecoded: Undecoded[] = [];
  /** The first failure; kept here because the engine propagates only its text. */
  failure: Error | undefined;
  failedSource: FeedSource | undefined;

  constructor(decoder: Decoder, duck: DuckThread, signal: AbortSignal) {
    this.#decoder = decoder;
    this.#duck = duck;
    this.#signal = signal;
  }

  get progress(): SqlProgress {
    return {
      scannedRecords: this.#scannedRecords,
      scannedBytes: this.#scannedBytes,
      totalRecords: this.#totalRecords,
    };
  }

  /** Warnings about the first undecodable key and value of each topic. */
  get warnings(): Iterable<string> {
    return this.#warnings.values();
  }

  noteUndecoded(topic: string, part: 'key' | 'value', place: string, reason: string): void {
    const subject = `${part} ${topic}`;
    if (this.#warnings.has(subject)) return;
    const first = { topic, side: part, place, reason };
    this.undecoded.push(first);
    this.#warnings.set(subject, undecodedWarning(first));
  }

  noteUnresolved(topic: string, why: string): void {
    this.#warnings.set(why, unresolvedWarning(topic, why));
  }

  /** Sends all records of the source to a scan, until the query is over. */
  async feed(from: FeedSource, columns: readonly ScanColumn[], port: MessagePort): Promise<void> {
    let room = PAGES_MAX;
    let onRoom = (): void => {};
    const stop = (): void => onRoom();
    this.#signal.addEventListener('abort', stop, { once: true });
    port.on('message', () => {
      room++;
      onRoom();
    });
    const send = (message: FeedMessage): void => {
      port.postMessage(message, 'page' in message ? buffersOf(message.page) : []);
      this.#duck.wake();
    };
    try {
      for await (const page of this.#pages(from, columns)) {
        while (room === 0 && !this.#signal.aborted) {
          const { promise, resolve } = Promise.withResolvers<void>();
          onRoom = resolve;
          await promise;
        }
        if (this.#signal.aborted) break;
        room--;
        send({ page });
      }
      send({ end: true });
    } catch (error) {
      if (this.failure === undefined && !this.#signal.aborted) {
        this.failure = error as Error;
        this.failedSource = from;
      }
      send({ failure: (error as Error).message });
    } finally {
      this.#signal.removeEventListener('abort', stop);
      port.close();
    }
  }

  async *#pages(from: FeedSource, columns: readonly ScanColumn[]): AsyncGenerator<Page, void> {
    const { topic, source, ranges, keyType, valueType, format, exact, projection } = from;
    const needs: PageNeeds = {
      columns: new Set(columns),
      keyType,
      valueType,
      format,
      exact,
      projection,
      onUndecoded: (part, place, reason) => this.noteUndecoded(topic, part, place, reason),
      onUnresolved: (why) => this.noteUnresolved(topic, why),
      decoder: this.#decoder.forTopic(topic),
    };
    this.#totalRecords += ranges.reduce((sum, range) => sum + range.to - range.from, 0);
    const sources = ranges.map(
      ({ partition, from, to }) =>
        () =>
          readBatches(source, { topic, partition }, from, to, this.#signal),
    );
    let next = 0;
    for (const pieces of readAhead(sources, PARTITIONS_AHEAD)) {
      const { partition, from, to } = ranges[next++]!;
      const builder = new PageBuilder(partition, needs);
      let done = from;
      for await (const batches of pieces) {
        this.#scannedBytes += batches.length;
        for (const at of iterateBatches(batches)) {
          const page = await builder.add(batches, at, from, to);
          if (page === undefined) continue;
          this.#scannedRecords += page.rowCount;
          done += page.rowCount;
          yield page;
        }
      }
      const last = await builder.take();
      if (last !== undefined) yield last;
      // Count offsets without a record too, or the progress would never reach the total.
      this.#scannedRecords += to - done;
    }
  }
}

/** The buffers of a page, which are transferred instead of copied. */
function buffersOf(page: Page): ArrayBuffer[] {
  const arrays = [page.offsets, page.timestamps, page.appendTimes];
  for (const text of [page.key, page.value, page.headers, page.json, page.keyJson])
    arrays.push(
      ...(text === undefined ? [] : ([text.bytes, text.starts, text.lengths] as unknown as Uint8Array<ArrayBuffer>[])),
    );
  return [...new Set(arrays.filter((each) => each !== undefined).map(({ buffer }) => buffer))];
}
