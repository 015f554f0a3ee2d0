import { withTimeout } from '../../base/index.ts';
import { LATEST, offsetsAt, partitionKey } from '../../client/index.ts';
import type { Link, LinkServices, TopicStatus } from '../types.ts';
import { openSource } from './open-source.ts';
import { isOtherTopic } from './source-topics.ts';

/** Short timeout, because a failover must not wait long for a lost source. */
const TIMEOUT_MS = 2_000;

/**
 * Requests the source's end offsets that the leaders did not know at a failover, as after a pause. Without a response
 * they stay unknown.
 */
export async function withPresentEnds(
  services: LinkServices,
  link: Link,
  topics: readonly TopicStatus[],
): Promise<readonly TopicStatus[]> {
  const unknown = topics.flatMap(({ name: topic, isFailover, promotion, sourceTopicId, partitions }) =>
    partitions
      .filter(
        ({ sourceEndOffset, reason }) =>
          isFailover && promotion === undefined && sourceEndOffset < 0 && reason === null,
      )
      .map(({ partition }) => ({ topic, partition, sourceTopicId })),
  );
  if (unknown.length === 0) return topics;
  const ask = async () => {
    const source = openSource(link, services);
    const read = async () => {
      const { topics: found } = await source.metadata([...new Set(unknown.map(({ topic }) => topic))]);
      const ids = new Map(found.map(({ name, topicId }) => [name, topicId]));
      const same = unknown.filter(({ topic, sourceTopicId }) => !isOtherTopic(sourceTopicId, ids.get(topic)!));
      return offsetsAt(source, same, LATEST);
    };
    return withTimeout(services.clock, TIMEOUT_MS, read(), () => undefined).finally(() => source.close());
  };
  const ends = await ask().catch(() => undefined);
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((report) => {
      const end = ends?.get(partitionKey({ topic: topic.name, partition: report.partition }));
      // A shorter source has lost records, so its end offset is not comparable.
      return typeof end === 'number' && end >= report.endOffset ? { ...report, sourceEndOffset: end } : report;
    }),
  }));
}
