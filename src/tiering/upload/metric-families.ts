import { type Clock, type MetricFamily, plainFamily } from '../../base/index.ts';
import type { ClosedSegment } from '../../log/index.ts';
import type { PartitionMetric, Replica } from '../../replication/index.ts';
import type { NodeUploader } from './node-uploader.ts';
import { mayCopy } from './types.ts';
import { dueIn } from './upload-plan.ts';

/** Metrics of a node's uploads and deletions, with names like Kafka's. */
export function uploadFamilies({ metrics, removals, health }: NodeUploader): readonly MetricFamily[] {
  const family = (type: 'counter' | 'gauge', name: string, help: string, value: () => number): MetricFamily =>
    plainFamily(`chronik_remote_${name}`, help, type, value);
  return [
    family('counter', 'copy_requests_total', 'Objects with segments that were stored.', () => metrics.copies),
    family('counter', 'copy_bytes_total', 'Bytes of records copied to the object store.', () => metrics.copiedBytes),
    family('counter', 'copy_errors_total', 'Copies that failed; each is tried again.', () => metrics.copyErrors),
    family('counter', 'delete_requests_total', 'Objects deleted from the object store.', () => metrics.deletions),
    family(
      'counter',
      'delete_errors_total',
      'Deletions that failed; each is tried again.',
      () => metrics.deletionErrors,
    ),
    family('gauge', 'delete_lag_objects', 'Objects that are waiting to be deleted.', () => removals.waitingObjects),
    family('gauge', 'delete_lag_bytes', 'Size of these objects.', () => removals.waitingBytes),
    family('gauge', 'copy_paused', '1 while copying waits because the object store fails.', () =>
      health.isFailing ? 1 : 0,
    ),
  ];
}

/** Metrics of each partition that this node leads and that uses the object store. */
export function uploadPartitionMetrics(clock: Clock): readonly PartitionMetric[] {
  const lagOf = (replica: Replica) => overdueSegments(replica, clock.wallMs());
  return [
    gauge(
      'copy_lag_bytes',
      'Size of the closed segments that the object store should have and does not have yet.',
      (replica) => lagOf(replica)?.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) ?? Number.NaN,
    ),
    gauge(
      'copy_lag_segments',
      'Closed segments that the object store should have and does not have yet.',
      (replica) => lagOf(replica)?.length ?? Number.NaN,
    ),
    gauge('log_size_bytes', 'Size of what the object store has of a partition.', (replica) =>
      replica.isLeader ? (replica.remoteHead?.sizeBytes ?? Number.NaN) : Number.NaN,
    ),
  ];
}

/** The segments that should have been uploaded; undefined if this replica uploads nothing. */
export function overdueSegments(replica: Replica, nowMs: number): readonly ClosedSegment[] | undefined {
  const { isLeader, settings, log, remoteHead } = replica;
  if (!isLeader || !mayCopy(settings) || settings.remoteSource !== '') return undefined;
  const behind = log.extentFrom(remoteHead?.endOffset ?? 0);
  return behind.closed.slice(0, dueIn(behind, settings, nowMs).count);
}

function gauge(name: string, help: string, value: (replica: Replica) => number): PartitionMetric {
  return {
    kind: 'partition',
    name: `chronik_remote_${name}`,
    help,
    type: 'gauge',
    labels: 'topic',
    total: 'sum',
    value,
  };
}
