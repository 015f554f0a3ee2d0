import type { UploadState } from '../../../api/index.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

const HIDDEN = 'Seeing the reason needs Describe on the cluster.';

/** A topic's upload progress. The totals are null unless all leaders have responded. */
export function tieringOf(topic: Pick<TopicSnapshot, 'partitions'>, facts: readonly UploadState[]) {
  // Errors name the store's URL. Only users with Describe on the cluster get sizes.
  const seesCluster = topic.partitions.some(({ sizeBytes }) => sizeBytes !== null);
  const known = new Map(facts.map((each) => [each.partition, each]));
  const partitions = [...known.values()]
    .sort((a, b) => a.partition - b.partition)
    .map((each) =>
      each.error === null || seesCluster ? each : { ...each, error: { ...each.error, message: HIDDEN } },
    );
  const missing = topic.partitions.flatMap(({ partition }) => (known.has(partition) ? [] : [partition]));
  const sum = (field: 'pendingRecords' | 'lagBytes'): number | null =>
    missing.length > 0 ? null : partitions.reduce((total, each) => total + each[field], 0);
  const pending = partitions.filter(({ pendingRecords }) => pendingRecords > 0);
  const times = pending.flatMap(({ firstPendingMs }) => firstPendingMs ?? []);
  const hasPoint = missing.length === 0 && times.length > 0 && times.length === pending.length;
  const [lastError = null] = partitions
    .flatMap(({ error }) => error ?? [])
    .sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent) || b.timeMs - a.timeMs);
  return {
    mode: (partitions.find(({ mode }) => mode !== 'copying') ?? partitions[0])?.mode ?? null,
    pendingRecords: sum('pendingRecords'),
    lagBytes: sum('lagBytes'),
    /** Timestamp of the oldest record that the store lacks; null if it has all, or if that is not known. */
    recoveryPointMs: hasPoint ? times.reduce((oldest, ms) => Math.min(oldest, ms)) : null,
    lastError,
    /** Partitions whose leader did not respond or has no object store. */
    missing,
    partitions,
  };
}
