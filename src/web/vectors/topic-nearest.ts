// Finds the records of one topic whose vectors are nearest to a query's. Runs in a thread of src/web/read/.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { HttpError, isMissingPath } from '../../base/index.ts';
import type { Decoder, FormerNames } from '../../decoding/index.ts';
import type { LogReader, Read } from '../read/index.ts';
import type { ScanRange } from '../scan/index.ts';
import { offsetCount } from '../scan/index.ts';
import { toDocument } from '../search/index.ts';
import { DamagedStoreError, hasDiverged, namesIn, restOf } from '../store/index.ts';
import { closenessOf } from './closeness.ts';
import { dot } from './codes.ts';
import { type Covering, covering, parseNames } from './file-names.ts';
import { failureAt, RecordContent } from './record-content.ts';
import { addCounts, type Counts, isAllowed } from './stored-counts.ts';
import { addStored, byCloseness, Nearest, type NearestQuery, type Neighbor } from './stored-nearest.ts';
import { stampOf, VectorFile } from './vector-file.ts';

/** Files that are open at a time; limits file handles and the memory for bounds. */
const FILES_AT_ONCE = 96;
/** Maximum number of new starts because a file was replaced meanwhile, or damaged. */
const STARTS_MAX = 10;
/** Maximum number of neighbors that are looked up in the log, which may have removed most of them. */
const CANDIDATES_MAX = 40_000;
const PREVIEW_LENGTH = 200;

export interface NearestTask extends NearestQuery {
  readonly count: number;
  readonly field: string;
  readonly formerNames: FormerNames;
  /** The stored vectors of the field, if it has any. */
  readonly folder: string | undefined;
  /** The field has the vectors, so records that are not stored yet can be compared too. */
  readonly isInField: boolean;
  readonly needsPreviews: boolean;
}

export interface TopicNearest extends Readonly<Counts> {
  /** The nearest first. */
  readonly neighbors: readonly (Neighbor & { readonly preview?: string | undefined })[];
  /** Offsets whose vectors are not made yet. */
  readonly lagRecords: number;
  readonly scannedRecords: number;
  /** Further neighbors may exist, behind too many deleted records. */
  readonly isCut: boolean;
}

export async function topicNearest(task: Read & NearestTask, log: LogReader, decoder: Decoder): Promise<TopicNearest> {
  const { topic, count, ranges, isInField } = task;
  const content = new RecordContent(topic, task.field, decoder, task.formerNames);
  for (let wanted = count; ; wanted = Math.min(CANDIDATES_MAX, 8 * wanted)) {
    const { nearest, files, counts } = await fromFiles(task, wanted, log);
    const rest = restOf(ranges, files);
    if (isInField) for (const range of rest) await addScanned(task, range, { content, nearest, counts }, log);
    // The files keep the vectors of compacted records for some hours. Reading a record shows whether it is still there.
    const isSure = ({ partition }: Neighbor): boolean =>
      !task.needsPreviews && task.partitions.some((each) => each.partition === partition && !each.isCompacted);
    const candidates = new Map(nearest.sorted().map((each) => [`${each.partition} ${each.offset}`, each]));
    const neighbors: TopicNearest['neighbors'][number][] = nearest.sorted().filter(isSure);
    await log.fetch(
      [...candidates.values()].filter((each) => !isSure(each)),
      async (record, partition) => {
        const document = await toDocument(record, topic, partition, decoder);
        const neighbor = candidates.get(`${document.partition} ${document.offset}`)!;
        const text = isInField ? undefined : content.text(document, PREVIEW_LENGTH);
        const preview = typeof text === 'string' ? text : undefined;
        if (neighbor.stamp === stampOf(document.timestamp)) neighbors.push({ ...neighbor, preview });
      },
    );
    if (log.isStopped) throw new Error('the request has ended');
    const isCut = neighbors.length < count && candidates.size === wanted;
    if (isCut && wanted < CANDIDATES_MAX) continue;
    const offsets = offsetCount(rest);
    const [lagRecords, scannedRecords] = isInField ? [0, offsets] : [offsets, 0];
    return { neighbors: neighbors.sort(byCloseness).slice(0, count), ...counts, lagRecords, scannedRecords, isCut };
  }
}

async function fromFiles(
  task: Read & NearestTask,
  count: number,
  { report }: LogReader,
): Promise<{ nearest: Nearest; files: Covering[]; counts: Counts }> {
  const { folder, ranges, closenessMin } = task;
  for (let starts = 1; ; starts++) {
    const named = parseNames(folder === undefined ? [] : namesIn(folder));
    for (const own of task.partitions)
      named.set(own.partition, named.get(own.partition)?.filter((file) => !hasDiverged(own, file)) ?? []);
    const files = ranges.flatMap((range) => covering(named.get(range.partition) ?? [], range));
    const nearest = new Nearest(count, closenessMin);
    const counts: Counts = { vectorCount: 0, failedRecords: 0, failure: null };
    try {
      for (let at = 0; at < files.length && Atomics.load(task.stop, 0) === 0; at += FILES_AT_ONCE) {
        using stack = new DisposableStack();
        const open = files
          .slice(at, at + FILES_AT_ONCE)
          .map((each) => ({ ...each, file: stack.use(new VectorFile(join(folder!, each.name))) }));
        for (const each of open) {
          checkLength(each.file, task.vector);
          addCounts(counts, each.file.head, each, allowedIn(task, each.partition));
        }
        await addStored(
          open.filter(({ file }) => file.head.count > 0),
          task,
          nearest,
        );
      }
      return { nearest, files, counts };
    } catch (error) {
      if (starts >= STARTS_MAX || !(error instanceof DamagedStoreError || isMissingPath(error))) throw error;
      if (!(error instanceof DamagedStoreError)) continue;
      rmSync(error.cause as string, { force: true });
      report(`${error.message}; its vectors are copied from another node, or made again`);
    }
  }
}

function allowedIn({ allowed }: NearestTask, partition: number): ArrayLike<number> | undefined {
  return allowed && (allowed.get(partition) ?? []);
}

function checkLength({ head }: VectorFile, { length }: Float32Array): void {
  if (head.count > 0 && head.dimensions !== length)
    throw new HttpError(
      400,
      `the query's vector has ${length} dimensions, but the topic's vectors have ${head.dimensions}`,
    );
}

async function addScanned(
  task: Read & NearestTask,
  range: ScanRange,
  { content, nearest, counts }: { readonly content: RecordContent; readonly nearest: Nearest; readonly counts: Counts },
  log: LogReader,
): Promise<void> {
  const { vector: query, metric } = task;
  const { partition } = range;
  const queryLength = Math.sqrt(dot(query, query));
  const allowed = allowedIn(task, partition);
  for await (const records of log.records(range))
    for (const record of records) {
      const { offset } = record;
      const document = await content.document(record, partition);
      const vector = document && content.vector(document, query.length);
      if (vector === undefined) continue;
      if (vector instanceof Float32Array) counts.vectorCount++;
      if (!isAllowed(allowed, offset)) continue;
      if (!(vector instanceof Float32Array)) {
        counts.failedRecords++;
        counts.failure = failureAt({ partition, offset }, vector);
        continue;
      }
      nearest.add({
        partition,
        offset,
        closeness: closenessOf(metric, query, queryLength, vector),
        stamp: stampOf(record.timestamp),
      });
    }
}
