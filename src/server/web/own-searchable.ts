import type { MetadataView } from '../../metadata/index.ts';
import type { SearchablePartition } from '../../web/api/index.ts';
import type { ClusterQuestions } from './cluster-questions.ts';

/**
 * The partitions that this node indexes: all, or those of one topic for a query. Consumers get what the leader's log has,
 * and a follower cannot tell from its own log or from today's `cleanup.policy` that the leader has never compacted. So
 * for a query, its parts are exact only if the leader says so.
 */
export async function ownSearchable(
  topic: string | null,
  metadata: Pick<MetadataView, 'topic'>,
  nodes: Pick<ClusterQuestions, 'ask' | 'isOwn' | 'ownLoops'>,
): Promise<SearchablePartition[]> {
  const own = (await nodes.ownLoops('searchable', topic)).flatMap(({ answer }) => answer);
  if (topic === null) return own;
  const states = metadata.topic(topic)?.partitions ?? [];
  const answers = new Map<number, Promise<ReadonlySet<number>>>();
  const uncompactedAt = async (nodeId: number): Promise<ReadonlySet<number>> => {
    const { answer = [] } = (await nodes.ask(nodeId, 'searchable', topic)) ?? {};
    return new Set(answer.flatMap(({ partition, isCompacted }) => (isCompacted ? [] : partition)));
  };
  return Promise.all(
    own.map(async (each) => {
      const leaderId = states[each.partition]?.leaderId ?? -1;
      if (!each.isExact || each.isCompacted || nodes.isOwn(leaderId)) return each;
      if (leaderId >= 0 && !answers.has(leaderId)) answers.set(leaderId, uncompactedAt(leaderId));
      return (await answers.get(leaderId))?.has(each.partition) ? each : { ...each, isExact: false, isCompacted: true };
    }),
  );
}
