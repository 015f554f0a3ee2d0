import { streamsGroupDescribeApi } from '../../protocol/generated/streams-group-describe.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';
import type { GroupState } from './group-model.ts';
import { streamsGroup, streamsInputs } from './streams-group.ts';

/** State and members of a group of Kafka Streams clients; undefined if the broker has no such group. */
export async function streamsGroupState(
  client: KafkaClient,
  coordinator: KafkaConnection,
  group: string,
): Promise<GroupState | undefined> {
  const request = { groupIds: [group], includeAuthorizedOperations: false };
  const answer = await coordinator.ask(streamsGroupDescribeApi, request).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.UNSUPPORTED_VERSION)) return undefined;
    throw error;
  });
  const described = answer?.groups[0];
  if (described === undefined) return undefined;
  const { errorCode, errorMessage } = described;
  if (errorCode !== ErrorCode.NONE) {
    if (isRetriable(errorCode)) throw new KafkaError(errorCode, errorMessage);
    return undefined;
  }
  const topics = [...streamsInputs(described).values()].flat();
  const metadata = topics.length === 0 ? undefined : await client.metadata(topics);
  const counts = new Map(metadata?.topics.map(({ name, partitions }) => [name, partitions.length]));
  return streamsGroup(described, (topic) => counts.get(topic) ?? 0);
}
