import { timeFieldsOf } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { SearchablePartition } from '../../web/api/index.ts';
import type { ClusterQuestions } from './cluster-questions.ts';

type Topics = Pick<MetadataView, 'topic'>;
type Nodes = Pick<ClusterQuestions, 'ask' | 'isOwn' | 'ownLoops'>;

/**
 * The partitions that this node indexes: all for the indexer, or those of some topics for a query. Parts hold what
 * consumers get from the leader, and a follower's own log does not tell when that compacts.
 */
export async function ownSearchable(
  topics: readonly string[] | null,
  metadata: Topics,
  nodes: Nodes,
): Promise<SearchablePartition[]> {
  return (await Promise.all((topics ?? [null]).map((topic) => ofTopic(topic, metadata, nodes)))).flat();
}

async function ofTopic(topic: string | null, metadata: Topics, nodes: Nodes): Promise<SearchablePartition[]> {
  const own = (await nodes.ownLoops('searchable', topic)).flatMap(({ answer }) => answer);
  const nameOf = ({ topicId, partition }: SearchablePartition): string => `${topicId}-${partition}`;
  const answers = new Map<number, Promise<ReadonlyMap<string, SearchablePartition>>>();
  const askNode = async (nodeId: number): Promise<ReadonlyMap<string, SearchablePartition>> =>
    new Map((await nodes.ask(nodeId, 'searchable', topic))?.answer.map((each) => [nameOf(each), each]));
  const withLeader = async (each: SearchablePartition): Promise<SearchablePartition> => {
    const leaderId = metadata.topic(each.topic)?.partitions[each.partition]?.leaderId ?? -1;
    if (topic === null && !each.isCompacted && leaderId >= 0 && !nodes.isOwn(leaderId)) return { ...each, leaderId };
    // The indexer needs the leader to learn of compactions, and a query to rule them out.
    if (nodes.isOwn(leaderId) || each.isCompacted !== (topic === null)) return each;
    if (leaderId >= 0 && !answers.has(leaderId)) answers.set(leaderId, askNode(leaderId));
    const leader = (await answers.get(leaderId))?.get(nameOf(each));
    if (each.isCompacted) return leader === undefined ? each : { ...each, revision: `follows ${leader.revision}` };
    return leader?.isCompacted === false
      ? { ...each, readable: leader.readable }
      : { ...each, isExact: false, isCompacted: true };
  };
  const all = await Promise.all(own.map(withLeader));
  const configs = topic === null ? undefined : metadata.topic(topic)?.configs;
  return configs === undefined ? all : all.map((each) => ({ ...each, timeFields: timeFieldsOf(configs) }));
}
