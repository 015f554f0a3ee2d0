import { workerFile } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';
import { heldIn, offsetCount, Scanner, type ScanProgress, type ScanRange, type ScanRequest } from '../scan/index.ts';
import type { Collected } from './collector.ts';
import { sharedPeerReads } from './peer-reads.ts';
import { readWhereStored } from './placement.ts';
import type { ReadPool } from './pool.ts';
import { rounds, SHORT_OFFSETS } from './ranges.ts';
import { inPool, type Share, type SharedRead } from './shares.ts';

export interface TopicRead<Result> extends SharedRead, Partial<Pick<ScanRequest, 'order' | 'starts'>> {
  /** Set if idle threads and other replicas may share the offsets. It tells whether their results are small enough to be kept side by side. */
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
 * Reads the ranges with a collector: their parts and a short rest in the pools of the nodes that have them, and a long rest in the threads of a scan.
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
  const usesPool = pool !== undefined && totalRecords > 0;
  const shares = usesPool ? await sharesOf(services, pool, read, signal) : [{ ranges, collected: undefined }];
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

/** The ranges as the pools of this node and of others have read them. */
async function sharesOf<Result>(
  { host, node, user }: WebServices,
  pool: ReadPool,
  read: TopicRead<Result>,
  signal: AbortSignal,
): Promise<readonly Share<Result>[]> {
  const { topic, topicId, partitions, mayShare, isUsable } = read;
  const { facts } = node;
  const here = async (ranges: readonly ScanRange[], isDivided: boolean): Promise<readonly Share<Result>[]> =>
    partitions.length > 0 || offsetCount(ranges) <= SHORT_OFFSETS
      ? inPool(pool, { facts, user: user?.name }, { ...read, ranges }, isDivided, signal)
      : [{ ranges, collected: undefined }];
  const shares = await readWhereStored<Result>(read.ranges, {
    ownId: facts.nodeId,
    own: new Set(partitions.map(({ partition }) => partition)),
    mayShare,
    // A search must not fail for lack of help.
    nodes: () => host.ownNode.ask('searchNodes', { topic, topicId }).catch(() => []),
    here,
    there: (nodeId, ranges, isDivided) =>
      host.shared.get(sharedPeerReads).read(nodeId, user, { ...read, ranges }, isDivided, signal),
  });
  return shares.map(({ ranges, collected }) => ({
    ranges,
    collected: collected && isUsable?.(collected.result) !== false ? collected : undefined,
  }));
}
