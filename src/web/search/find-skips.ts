import type { WebServices } from '../api/index.ts';
import { READABLE_ONLY, resolveRange, type ScanRange } from '../scan/index.ts';
import { restOf } from '../store/index.ts';
import { sharedLookUps } from './index/look-ups.ts';
import type { FindTask } from './index/messages.ts';
import { boundsOf, rangesWithin } from './query/prefilter.ts';
import { queryClause } from './record-query.ts';

/** The offsets that Find need not scan: those outside the times, partitions and offsets of its query, and those that the store rules out. */
export async function findSkips(
  services: WebServices,
  task: FindTask & { readonly readUncommitted: boolean },
  ranges: readonly ScanRange[],
  signal: AbortSignal,
): Promise<readonly ScanRange[]> {
  const { kafka, host } = services;
  const { filter, readUncommitted } = task;
  const { prefilter } = queryClause(filter).clause;
  const { min: timestampMs } = boundsOf(prefilter, 'timestamp');
  const recent = Number.isFinite(timestampMs)
    ? await resolveRange(kafka, filter.topic, { ...READABLE_ONLY, readUncommitted, from: { timestampMs } })
    : [];
  const older = recent.map(({ partition, from }) => ({ partition, from: 0, to: from }));
  const possible = rangesWithin(prefilter, restOf(ranges, older));
  // The store has only committed records.
  const ruledOut = readUncommitted
    ? []
    : await host.shared.get(sharedLookUps).skipsFor(services, task, possible, signal);
  return [...restOf(ranges, possible), ...ruledOut];
}
