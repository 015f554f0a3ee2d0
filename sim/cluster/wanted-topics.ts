import { CACHED, EVENTS, EXPIRING, INVOICES, LATEST, ORDERS, ROUNDS } from '../client/topic-names.ts';
import type { ClusterPlan } from './cluster-plan.ts';

/** Compaction and retention never touch the newest segment, so segments must be short. */
const SEGMENT_MS = 200;

type Configs = Readonly<Record<string, string | number | boolean>>;

export interface WantedTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

/** The topics of a run, as CreateTopics takes them. */
export function wantedTopics(plan: ClusterPlan): WantedTopic[] {
  const { load, nodes, retention, caching } = plan;
  const compaction = {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': 0.01,
    'segment.ms': SEGMENT_MS,
    'delete.retention.ms': load.deleteRetentionMs,
  };
  const cached = caching && { 'write.caching': true, 'flush.ms': caching.flushMs, 'flush.bytes': caching.flushBytes };
  const common = { ...tieringConfigs(plan), ...(caching?.isForOneTopic ? {} : cached) };
  const kept = retention && { 'retention.ms': -1 };
  const expiring = retention && {
    ...compaction,
    'cleanup.policy': retention.policy,
    'file.delete.delay.ms': SEGMENT_MS,
    // It must not exceed any retention.
    ...(plan.tiering && { 'local.retention.ms': 1 }),
    ...(retention.ownMs === null ? {} : { 'retention.ms': retention.ownMs }),
  };
  const transactional = { ...(load.transactions?.isCompacted && compaction), ...kept };
  const topics: [string, number, Configs | undefined][] = [
    [EVENTS, nodes.partitions, kept],
    [ROUNDS, load.roundsPartitions, kept],
    [LATEST, load.latestPartitions, { ...compaction, ...kept }],
    [ORDERS, load.transactions?.partitions ?? 0, transactional],
    [INVOICES, load.transactions?.partitions ?? 0, transactional],
    [EXPIRING, retention === undefined ? 0 : 1, expiring],
    [CACHED, caching?.isForOneTopic ? 1 : 0, { ...cached, ...kept }],
  ];
  return topics
    .filter(([, numPartitions]) => numPartitions > 0)
    .map(([name, numPartitions, own]) => {
      const configs = Object.entries({ ...common, ...own }).map(([key, value]) => ({
        name: key,
        value: String(value),
      }));
      return { name, numPartitions, configs };
    });
}

function tieringConfigs({ tiering }: ClusterPlan): Configs {
  if (tiering === undefined) return {};
  return {
    'remote.storage.enable': true,
    'local.retention.bytes': tiering.localBytes,
    'local.retention.ms': tiering.localMs,
    ...(tiering.losesCluster ? { 'remote.copy.interval.ms': 1_000 } : {}),
    'file.delete.delay.ms': tiering.deleteDelayMs,
  };
}
