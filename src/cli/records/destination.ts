import { describeSettings, type KafkaClient, KafkaError, ResourceType } from '../../client/index.ts';
import { type MetadataResponseTopic, metadataApi } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { CommandError } from '../failure.ts';
import type { Destination } from './record-sender.ts';

const { NONE, LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
/** Retries for an unknown topic, because Apache Kafka reports a topic as unknown while creating it. */
const UNKNOWN_RETRIES = 3;
/** Metadata responses have error codes but no messages. */
const MESSAGES: Readonly<Record<number, string>> = {
  [LEADER_NOT_AVAILABLE]:
    'There is no leader for this topic-partition as we are in the middle of a leadership election.',
  [ErrorCode.INVALID_TOPIC_EXCEPTION]: 'The request attempted to perform an operation on an invalid topic.',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: 'Topic authorization failed.',
};

/** Describes the topic once its partitions have leaders. A missing topic is created, if the broker does that. */
export async function findDestination(client: KafkaClient, topic: string): Promise<Destination> {
  const request = { topics: [{ name: topic }], allowAutoTopicCreation: true };
  let unknowns = 0;
  const { isInternal, partitions } = await client.retry(async (): Promise<MetadataResponseTopic> => {
    const found = (await (await client.anyBroker()).ask(metadataApi, request)).topics[0]!;
    const isUnknown = found.errorCode === UNKNOWN_TOPIC_OR_PARTITION;
    if (isUnknown && ++unknowns > UNKNOWN_RETRIES) throw new CommandError(`Unknown topic ${topic}.`);
    const isElecting = isUnknown || found.partitions.some(({ errorCode }) => errorCode === LEADER_NOT_AVAILABLE);
    const code = isElecting ? LEADER_NOT_AVAILABLE : found.errorCode;
    if (code !== NONE) throw new KafkaError(code, MESSAGES[code]);
    return found;
  });
  if (isInternal) throw new CommandError(`topic ${topic} is internal: records cannot be sent to it`);
  const resource = { resourceType: ResourceType.Topic, resourceName: topic };
  // A user with Write may lack DescribeConfigs. The broker checks the size then.
  const described = await describeSettings(client, [resource], ['max.message.bytes', 'cleanup.policy']).catch(
    () => undefined,
  );
  const setting = (wanted: string) => described?.[0]?.find(({ name }) => name === wanted)?.value;
  const limit = setting('max.message.bytes');
  return {
    topic,
    partitions: partitions.length,
    batchBytesMax: limit == null ? undefined : Number(limit),
    needsKey: setting('cleanup.policy')?.includes('compact'),
  };
}
