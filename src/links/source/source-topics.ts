import { ZERO_UUID } from '../../base/index.ts';
import type { KafkaClient, TopicPartition } from '../../client/index.ts';
import { ErrorCode, errorInfo, type MetadataResponseTopic } from '../../protocol/index.ts';
import { type Finding, type Scope, topicTest } from './scope.ts';

const { NONE, LEADER_NOT_AVAILABLE, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;

export type SourceTopic = MetadataResponseTopic & { readonly name: string };

/**
 * The topics of the source that a link selects, sorted by name, and the patterns that select none. The existing mirrors
 * (`copies`) stay selected when the patterns change.
 */
export async function sourceTopics(
  source: KafkaClient,
  scope: Scope,
  { withOperations = false, copies = new Set() }: { withOperations?: boolean; copies?: ReadonlySet<string> } = {},
): Promise<{ readonly topics: readonly SourceTopic[]; readonly findings: readonly Finding[] }> {
  const isInScope = topicTest(scope);
  const isSelected = (name: string): boolean => copies.has(name) || isInScope(name);
  const selected = (await source.metadata(null, withOperations)).topics
    .filter((topic): topic is SourceTopic => topic.name !== null && !topic.isInternal && isSelected(topic.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const topics: SourceTopic[] = [];
  const findings: Finding[] = [];
  for (const topic of selected) {
    const { name, errorCode, partitions } = topic;
    if ((errorCode === NONE || errorCode === LEADER_NOT_AVAILABLE) && partitions.length > 0) topics.push(topic);
    else
      findings.push({ kind: 'topic', subject: name, message: `the source answers ${errorInfo.get(errorCode)?.name}` });
  }
  const unmatched = scope.topics.filter((pattern) => {
    const matches = topicTest({ ...scope, topics: [pattern], schemasTopic: '' });
    return !selected.some(({ name }) => matches(name));
  });
  // The full list omits topics that the user may not describe; only a request by name shows the error.
  const named = unmatched.filter((pattern) => !pattern.includes('*'));
  const answers = named.length === 0 ? [] : (await source.metadata(named)).topics;
  for (const subject of unmatched) {
    if (answers.some(({ name, errorCode }) => name === subject && errorCode === TOPIC_AUTHORIZATION_FAILED))
      findings.push({ kind: 'topic', subject, message: 'the login at the source lacks Describe on the topic' });
    else
      findings.push({
        kind: 'pattern',
        subject,
        message: 'no topic of the source matches, or the login lacks Describe on it',
      });
  }
  return { topics, findings };
}

/**
 * Whether the source has recreated a topic. A missing id is no evidence: topics get ids with the upgrade to Kafka 2.8.
 */
export function isOtherTopic(copiedId: string, presentId: string): boolean {
  return copiedId !== presentId && copiedId !== ZERO_UUID && presentId !== ZERO_UUID;
}

export function partitionsOfTopics(
  topics: readonly { readonly name: string; readonly partitions: readonly unknown[] }[],
): TopicPartition[] {
  return topics.flatMap(({ name, partitions }) => partitions.map((_, partition) => ({ topic: name, partition })));
}
