import { type KafkaClient, KafkaError } from '../client/index.ts';
import { describeGroupProgressApi } from '../protocol/generated/describe-group-progress.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { GroupSources } from './diagnose-group.ts';
import type { Deliveries } from './share-findings.ts';

/**
 * Requests from a broker the data that the console gets from its node. `timeMs` is the broker's time; it is undefined
 * with Kafka and release 0.2, which lack this API.
 */
export async function brokerSources(
  client: KafkaClient,
  groupId: string,
): Promise<GroupSources<Deliveries> & { readonly timeMs: number | undefined }> {
  const progress = await client.retry(async () => {
    const broker = await client.coordinator(groupId);
    if (broker.versionOf(describeGroupProgressApi) === undefined) return undefined;
    const answer = await broker.ask(describeGroupProgressApi, { groupId });
    if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode, undefined, groupId);
    return answer;
  });
  return {
    timeMs: progress?.timeMs,
    commitTimes: async () => progress?.commitTimes ?? [],
    lagSamples: async () => progress?.lagSamples ?? [],
    joins: async () => progress?.joins ?? [],
    emptySinceMs: async () => (progress === undefined || progress.emptySinceMs < 0 ? undefined : progress.emptySinceMs),
    deliveries: async () => progress?.deliveries ?? [],
  };
}
