import { HttpError } from '../../base/index.ts';
import { EARLIEST, existingTopics, findOffsets, KafkaError, LATEST, MAX_TIMESTAMP } from '../../client/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { WebHost, WebServices } from '../api/index.ts';
import { ScanRun } from './run/scan-run.ts';
import { ScanThreads } from './run/scan-threads.ts';
import { usefulThreads } from './run/worker-pool.ts';
import { topicSource } from './scan-source.ts';
import type { ScanEvent, ScanRange, ScanRequest } from './types.ts';
import type { ScanTask } from './work/messages.ts';

const EVENT_MS = 250;
/** Interval for refreshing the log start offsets, since retention and DeleteRecords continue during a scan. */
const STARTS_MS = 1_000;

/** With more partitions, a scan begins with those that have the newest records. */
const PARTITIONS_AT_ONCE = 16;

const NOTHING_YET: ScanEvent = {
  hits: [],
  progress: { scannedRecords: 0, scannedBytes: 0, totalRecords: 0, hits: 0, place: null },
  isComplete: false,
};

export interface ScannerOptions {
  /**
   * Maximum size of a scan's buffered hits, which wait for other partitions or for the reader of the events. Beyond it,
   * only the partitions that block them are scanned.
   */
  readonly waitingBytesMax?: number;
  /** Default: the threads shared by the process. */
  readonly threads?: ScanThreads;
}

const createThreads = ({ schemas, config }: WebHost): ScanThreads =>
  new ScanThreads(schemas, { threads: Math.min(usefulThreads(), memoryPlan(config).threadsMax) });

/**
 * Looks for records in topics, for one user: in worker threads, and in the segment files of this machine as far as
 * possible.
 */
export class Scanner {
  readonly #services: WebServices;
  readonly #threads: ScanThreads;
  readonly #waitingBytesMax: number;

  constructor(services: WebServices, { waitingBytesMax = 32 * 1024 * 1024, threads }: ScannerOptions = {}) {
    this.#services = services;
    this.#waitingBytesMax = waitingBytesMax;
    this.#threads = threads ?? services.host.shared.get(createThreads);
  }

  /**
   * Yields hits and progress at least every 250 ms, until an event is complete or `signal` aborts. The scan pauses
   * while events are not consumed. Throws KafkaError and HttpError; if a matcher throws, the message names the record.
   */
  async *scan(request: ScanRequest, signal: AbortSignal): AsyncGenerator<ScanEvent, void> {
    const user = this.#services.user?.name;
    const entering = this.#threads.enter(user);
    try {
      yield* whileWaiting(entering, signal);
      if (!signal.aborted) yield* this.#run(request, signal);
    } finally {
      void entering.then(() => this.#threads.leave(user));
    }
  }

  async *#run(request: ScanRequest, signal: AbortSignal): AsyncGenerator<ScanEvent, void> {
    const { pool } = this.#threads;
    pool.warmUp();
    const run = yield* whileWaiting(this.#prepare(request), signal);
    if (run === undefined) return;
    const event = (hits: ScanEvent['hits'], summaries: readonly unknown[], isComplete: boolean): ScanEvent => ({
      hits,
      progress: run.progress,
      ...(summaries.length > 0 && { summaries }),
      isComplete,
    });
    const stop = (): void => {
      run.stop();
      // Release the workers now, without waiting for the caller to request the next event.
      void pool.remove(run, false);
    };
    const startsTimer = setInterval(() => this.#noteStarts(run, request.topic), STARTS_MS);
    signal.addEventListener('abort', stop);
    const skip = (): void => {
      for (const [partition, offset] of request.starts ?? []) run.raiseStart(partition, offset);
    };
    skip();
    pool.add(run, this.#services.user?.name);
    try {
      while (!signal.aborted) {
        await run.news(EVENT_MS);
        if (signal.aborted) return;
        const hits = run.takeHits();
        if (run.isComplete) {
          const summaries = await pool.remove(run, request.matcher !== undefined);
          yield event(hits, summaries, true);
          return;
        }
        yield event(hits, run.summaries, false);
        skip();
        pool.wake();
      }
    } finally {
      clearInterval(startsTimer);
      signal.removeEventListener('abort', stop);
      stop();
    }
  }

  /** Looks up the offsets and files of the topic. Throws KafkaError. */
  async #prepare(request: ScanRequest): Promise<ScanRun> {
    const { topic, ranges, skips, order, matcher, hitsMax, readUncommitted = false, held } = request;
    const { kafka } = this.#services;
    const isNewestFirst = order === 'newest';
    const partitions = ranges.map(({ partition }) => partition);
    const [description] = await existingTopics(kafka, [topic]);
    const { topicId } = description!;
    const find = (timestamp: number) => findOffsets(kafka, topic, partitions, timestamp, readUncommitted);
    // With few partitions, reading their newest records is faster than asking the broker for the newest timestamps.
    const looksUpNewest = isNewestFirst && partitions.length > PARTITIONS_AT_ONCE;
    const [starts, ends, newest, source] = await Promise.all([
      find(EARLIEST),
      find(LATEST),
      // Use the high watermark: with a lower limit, the broker may have to read a whole segment.
      looksUpNewest ? findOffsets(kafka, topic, partitions, MAX_TIMESTAMP, true) : new Map<number, never>(),
      topicSource(this.#services, topicId),
    ]);
    const task: ScanTask = {
      id: this.#threads.nextTaskId(),
      source: { ...source, held },
      topic,
      topicId,
      matcher: matcher && { program: matcher.program.href, parameter: matcher.parameter },
      readUncommitted,
      isNewestFirst,
    };
    const present = ranges.map(({ partition, from, to }): ScanRange => {
      const first = Math.max(from, starts.get(partition)!.offset);
      return {
        partition,
        from: first,
        to: Math.max(first, Math.min(to, held?.get(partition)?.to ?? ends.get(partition)!.offset)),
      };
    });
    const known = [...newest].filter(([, { timestamp }]) => timestamp >= 0);
    return new ScanRun({
      task,
      ranges: present,
      skips,
      hitsMax,
      waitingBytesMax: this.#waitingBytesMax,
      edges: new Map(known.map(([partition, { timestamp }]) => [partition, timestamp])),
    });
  }

  #noteStarts(run: ScanRun, topic: string): void {
    findOffsets(this.#services.kafka, topic, run.open, EARLIEST, false).then(
      (starts) => {
        for (const [partition, { offset }] of starts) run.raiseStart(partition, offset);
      },
      (error: Error) => {
        const isGone = error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        run.fail(isGone ? new HttpError(404, `the topic ${topic} was deleted during the scan`) : error);
      },
    );
  }
}

/** Yields empty events until the work is done. Returns undefined if the signal aborts first. */
async function* whileWaiting<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
): AsyncGenerator<ScanEvent, Result | undefined> {
  const done = work.then((result) => ({ result }));
  for (;;) {
    const end = Promise.withResolvers<undefined>();
    const wake = (): void => end.resolve(undefined);
    const timer = setTimeout(wake, EVENT_MS);
    signal.addEventListener('abort', wake);
    const found = await Promise.race([done, end.promise]);
    clearTimeout(timer);
    signal.removeEventListener('abort', wake);
    if (signal.aborted) return undefined;
    if (found !== undefined) return found.result;
    yield NOTHING_YET;
  }
}
