import { workerFile } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';
import { heldIn, offsetCount, Scanner, type ScanProgress, type ScanRange, type ScanRequest } from '../scan/index.ts';
import type { Collected } from './collector.ts';
import type { PoolRead, ReadPool } from './pool.ts';
import { divided, rounds, SHORT_OFFSETS } from './ranges.ts';

/** With fewer offsets, another thread costs more than it saves. */
export const SHARE_OFFSETS_MIN = 1_000_000;

export interface TopicRead<Result>
  extends Omit<PoolRead, 'source' | 'user' | 'thread'>,
    Partial<Pick<ScanRequest, 'order' | 'starts'>> {
  /** Set if idle threads may share the offsets. It tells whether their results are small enough to be kept side by side. */
  readonly mayShare?: ((results: readonly Result[]) => boolean) | undefined;
  /** False has the offsets of a result from the pool scanned instead. */
  readonly isUsable?: (result: Result) => boolean;
}

export interface ReadProgress {
  /** How many of `totalRecords` were scanned, or skipped because they cannot match. */
  readonly scannedRecords: number;
  readonly scannedBytes: number;
  /** Records that the store covered. */
  readonly indexedRecords: number;
  readonly totalRecords: number;
}

export interface ReadState<Result> {
  /** One for each thread that has taken part. */
  readonly results: readonly Result[];
  readonly progress: ReadProgress;
  /** See `Collected`. */
  readonly unresolved: string | undefined;
  readonly unreadable?: ScanProgress['unreadable'];
  /** `starts` has left offsets out. */
  readonly isCut: boolean;
  /** A scan follows or goes on, so that the caller may raise `starts`. */
  readonly isScanning: boolean;
}

/**
 * Reads the ranges with a collector: their parts and a short rest in the pool, and a long rest in the threads of a scan.
 * Yields all results so far, until everything is read or `signal` aborts. Without a pool, everything is scanned. The
 * caller checks that its user may read the topic. Throws KafkaError and HttpError.
 */
export async function* readTopic<Result>(
  services: WebServices,
  pool: ReadPool | undefined,
  read: TopicRead<Result>,
  signal: AbortSignal,
): AsyncGenerator<ReadState<Result>, void> {
  const { topic, ranges, program, task, order = 'oldest', starts } = read;
  const totalRecords = offsetCount(ranges);
  const usesPool =
    pool !== undefined && totalRecords > 0 && (read.partitions.length > 0 || totalRecords <= SHORT_OFFSETS);
  const shares = usesPool ? await inPool(services, pool, read, signal) : [{ ranges, collected: undefined }];
  const all = shares.flatMap(({ collected }) => collected ?? []);
  const sumOf = (name: keyof ReadProgress & keyof Collected<Result>): number =>
    all.reduce((sum, each) => sum + each[name], 0);
  const left = rounds(
    shares.flatMap((share) => share.collected?.rest ?? share.ranges).filter(({ from, to }) => from < to),
  );
  let state: ReadState<Result> = {
    results: all.map(({ result }) => result),
    progress: {
      scannedRecords: sumOf('scannedRecords'),
      scannedBytes: sumOf('scannedBytes'),
      indexedRecords: sumOf('indexedRecords'),
      totalRecords,
    },
    unresolved: all.find(({ unresolved }) => unresolved !== undefined)?.unresolved,
    isCut: false,
    isScanning: left.length > 0,
  };
  yield state;
  const matcher = { program: workerFile('web/read/matcher'), parameter: { program: program.href, task } };
  for (const round of left) {
    const before = state;
    const request = {
      topic,
      ranges: round,
      order,
      matcher,
      hitsMax: Number.POSITIVE_INFINITY,
      starts,
      held: heldIn(ranges),
    };
    for await (const { progress, summaries = [], isComplete } of new Scanner(services).scan(request, signal)) {
      state = {
        ...before,
        results: [...before.results, ...(summaries as readonly Result[])],
        progress: {
          ...before.progress,
          scannedRecords: before.progress.scannedRecords + progress.scannedRecords,
          scannedBytes: before.progress.scannedBytes + progress.scannedBytes,
        },
        unreadable: progress.unreadable,
        isCut: before.isCut || (isComplete && (starts?.size ?? 0) > 0 && progress.scannedRecords < offsetCount(round)),
        isScanning: !isComplete || round !== left.at(-1),
      };
      yield state;
    }
  }
}

/** The last results of `readTopic`. */
export async function readWhole<Result>(
  ...parameters: Parameters<typeof readTopic<Result>>
): Promise<readonly Result[]> {
  let last: readonly Result[] = [];
  for await (const { results } of readTopic(...parameters)) last = results;
  return last;
}

interface Share<Result> {
  readonly ranges: readonly ScanRange[];
  /** Undefined if the ranges have to be scanned. */
  readonly collected: Collected<Result> | undefined;
}

async function inPool<Result>(
  { node, user }: WebServices,
  pool: ReadPool,
  { topic, topicId, analyzer, partitions, ranges: all, program, task, mayShare, isUsable }: TopicRead<Result>,
  signal: AbortSignal,
): Promise<readonly Share<Result>[]> {
  const { kafka: address, dataDir, nodeId } = node.facts;
  const source = { address, dataDir, nodeId, held: heldIn(all) };
  const run = async (ranges: readonly ScanRange[]): Promise<Share<Result>> => {
    const read = { topic, topicId, analyzer, partitions, ranges, source, program, task, user: user?.name };
    const collected = await pool.attempt<Result>(read, signal);
    return { ranges, collected: collected && isUsable?.(collected.result) !== false ? collected : undefined };
  };
  const count = Math.min(pool.idleThreads, Math.floor(offsetCount(all) / SHARE_OFFSETS_MIN));
  if (count < 2 || mayShare === undefined) return [await run(all)];
  const shares = await Promise.all(divided(all, count).map(run));
  return mayShare(shares.flatMap(({ collected }) => (collected ? [collected.result] : []))) ? shares : [await run(all)];
}
