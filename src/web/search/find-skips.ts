import { workerFile } from '../../base/index.ts';
import { existingTopics, mayRead } from '../../client/index.ts';
import type { WebServices } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import { READABLE_ONLY, resolveRange, type ScanRange } from '../scan/index.ts';
import { restOf } from '../store/index.ts';
import type { FindTask } from './find.worker.ts';
import { boundsOf, rangesWithin } from './query/prefilter.ts';
import { queryClause } from './record-query.ts';

/** The offsets that Find need not scan: those outside the times, partitions and offsets of its query, and those that the store rules out. */
export async function findSkips(
  services: WebServices,
  task: FindTask & { readonly readUncommitted: boolean },
  ranges: readonly ScanRange[],
  signal: AbortSignal,
): Promise<readonly ScanRange[]> {
  const { kafka } = services;
  const { filter, readUncommitted } = task;
  const { prefilter } = queryClause(filter).clause;
  const { min: timestampMs } = boundsOf(prefilter, 'timestamp');
  const recent = Number.isFinite(timestampMs)
    ? await resolveRange(kafka, filter.topic, { ...READABLE_ONLY, readUncommitted, from: { timestampMs } })
    : [];
  const older = recent.map(({ partition, from }) => ({ partition, from: 0, to: from }));
  const possible = rangesWithin(prefilter, restOf(ranges, older));
  // The store has only committed records.
  const ruledOut = readUncommitted ? [] : await storedSkips(services, task, possible, signal);
  return [...restOf(ranges, possible), ...ruledOut];
}

async function storedSkips(
  { kafka, host, node, user }: WebServices,
  task: FindTask,
  ranges: readonly ScanRange[],
  signal: AbortSignal,
): Promise<readonly ScanRange[]> {
  const pool = host.shared.get(sharedReadPool);
  const { topic, analyzer, keyFormat, valueFormat } = task.filter;
  if (keyFormat !== undefined || valueFormat !== undefined || !pool.hasStore(topic)) return [];
  const [description] = await existingTopics(kafka, [topic], true);
  if (!mayRead(description!)) return [];
  const { topicId } = description!;
  const { kafka: address, dataDir, nodeId } = node.facts;
  const read = { topic, topicId, analyzer, ranges, source: { address, dataDir, nodeId }, user: user?.name };
  const partitions = await pool.partitionsOf(topic, topicId);
  const program = workerFile('web/search/find');
  return (await pool.attempt<readonly ScanRange[]>({ ...read, partitions, program, task }, signal))?.result ?? [];
}
