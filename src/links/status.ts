import type { LinkedOffset, UnusedOffset } from '../coordinator/index.ts';
import { NOT_SYNCED } from './source/scope.ts';
import type { LinkedTopic, LinkProblem, LinkServices, PartitionReport, SourceAddress, TopicStatus } from './types.ts';

const STATUS_TIMEOUT_MS = 3_000;

/** What to change in a group. */
export interface OffsetsCall {
  readonly offsets: readonly LinkedOffset[];
  readonly stale?: readonly UnusedOffset[];
}

/** A call between nodes. `probe` returns {@link Probe}, `status` {@link NodeStatus}, and `offsets` LinkedResult. */
export type LinkCall =
  | { readonly kind: 'probe'; readonly source: SourceAddress }
  | ({ readonly kind: 'offsets'; readonly group: string } & OffsetsCall)
  | { readonly kind: 'status'; readonly link: string; readonly includePartitions: boolean };

export type Probe = { readonly clusterId: string } | { readonly failure: string };

/** What one node knows of a link. Coordinators know the groups that they hold, and the controller everything else. */
export interface NodeStatus {
  readonly partitions: readonly (readonly [topicId: string, PartitionReport])[];
  readonly problems: readonly LinkProblem[];
  readonly waitingFor: string | null;
}

export interface LinkStatus extends Omit<NodeStatus, 'partitions'> {
  readonly topics: readonly TopicStatus[];
}

export const NO_REPORT: PartitionReport = {
  partition: -1,
  state: 'offline',
  leaderId: -1,
  leaderEpoch: -1,
  startOffset: -1,
  endOffset: -1,
  sourceEndOffset: -1,
  splitOffsets: [],
  lagRecords: -1,
  lagMs: -1,
  reason: null,
  stopOffset: -1,
  message: null,
};

/** Collects a link's status from all nodes. The partitions of a node that does not respond are `offline`. */
export async function linkStatus(
  { metadata, calls }: LinkServices,
  link: string,
  topics: readonly LinkedTopic[],
  includePartitions = true,
): Promise<LinkStatus> {
  const copies = includePartitions ? topics.filter(({ promotion }) => promotion === undefined) : [];
  const leaders = copies.flatMap(({ image }) => image!.partitions.map(({ leaderId }) => leaderId));
  const nodes = [...new Set([metadata.controllerId, ...leaders, ...metadata.brokers.keys()])].filter((id) => id !== -1);
  const call: LinkCall = { kind: 'status', link, includePartitions };
  const settled = await Promise.allSettled(
    nodes.map((id) => calls.call<LinkCall, NodeStatus>(id, 'links', call, STATUS_TIMEOUT_MS)),
  );
  const answers = settled.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const hasController = metadata.controllerId !== -1 && settled[0]?.status === 'fulfilled';
  const reports = new Map<string, PartitionReport>();
  for (const [topicId, report] of answers.flatMap(({ partitions }) => partitions)) {
    const key = `${topicId}:${report.partition}`;
    if (report.leaderEpoch > (reports.get(key)?.leaderEpoch ?? -1)) reports.set(key, report);
  }
  const partitionsOf = ({ image, promotion }: LinkedTopic): PartitionReport[] =>
    promotion?.partitions.map((end, partition) => {
      const lagRecords = end.sourceEndOffset < 0 ? -1 : Math.max(0, end.sourceEndOffset - end.endOffset);
      return { ...NO_REPORT, ...end, partition, state: 'fenced', lagRecords };
    }) ??
    image!.partitions.map(({ partition }) => reports.get(`${image!.id}:${partition}`) ?? { ...NO_REPORT, partition });
  return {
    topics: topics.map((topic) => ({ ...topic, partitions: includePartitions ? partitionsOf(topic) : [] })),
    problems: [...(hasController ? [] : [NOT_SYNCED]), ...answers.flatMap(({ problems }) => problems)],
    waitingFor: answers.find(({ waitingFor }) => waitingFor !== null)?.waitingFor ?? null,
  };
}
