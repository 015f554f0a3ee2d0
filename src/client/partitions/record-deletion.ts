import { deleteRecordsApi } from '../../protocol/generated/delete-records.ts';
import { describeConfigsApi } from '../../protocol/generated/describe-configs.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ResourceType } from '../admin/resource-settings.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import { offsetsOrThrow } from '../groups/group-offsets.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';
import { EARLIEST, groupByLeader, LATEST, partitionKey, type TopicPartition } from './partition-offsets.ts';

const { NONE, LEADER_NOT_AVAILABLE, POLICY_VIOLATION } = ErrorCode;
const REQUEST_TIMEOUT_MS = 25_000;
/** Explains POLICY_VIOLATION, since the DeleteRecords response has no error message. */
const NOT_DELETABLE = 'records cannot be deleted from the copy of a link, or if cleanup.policy is only compact';

/** Which records to delete: before an offset, older than a time, or all. */
export type RecordLimit = { readonly offset: number } | { readonly timestampMs: number } | 'all';

export interface RecordDeletion extends TopicPartition {
  /** The log start offset before and after the deletion. */
  readonly before: number;
  readonly after: number;
  readonly records: number;
}

/** What a deletion would do to each partition of a topic. Deletes nothing. */
export async function planRecordDeletion(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  limit: RecordLimit,
): Promise<readonly RecordDeletion[]> {
  if (partitions.length > 0) await refuseCopy(client, partitions[0]!.topic);
  const timestampMs = limit !== 'all' && 'timestampMs' in limit ? limit.timestampMs : undefined;
  const [starts, ends, atTime] = await Promise.all([
    offsetsOrThrow(client, partitions, EARLIEST),
    offsetsOrThrow(client, partitions, LATEST),
    timestampMs === undefined ? undefined : offsetsOrThrow(client, partitions, timestampMs),
  ]);
  return partitions.map((each): RecordDeletion => {
    const key = partitionKey(each);
    const [start, end] = [starts.get(key)!, ends.get(key)!];
    // If no record is that new, all records are deleted.
    const found = atTime?.get(key) ?? -1;
    const wanted = limit !== 'all' && 'offset' in limit ? limit.offset : found >= 0 ? found : end;
    const after = Math.min(Math.max(wanted, start), end);
    return { ...each, before: start, after, records: after - start };
  });
}

/** Throws for a link's mirror topic. A user who may not read the settings gets the error only from the deletion. */
async function refuseCopy(client: KafkaClient, topic: string): Promise<void> {
  const resources = [{ resourceType: ResourceType.Topic, resourceName: topic, configurationKeys: ['link.source'] }];
  const { results } = await client.ask(describeConfigsApi, { resources });
  if (results[0]?.configs.some(({ name, value }) => name === 'link.source' && Boolean(value)))
    throw new KafkaError(
      POLICY_VIOLATION,
      `${topic} is the copy of a link: delete the records at the source, or promote the topic first`,
    );
}

/** Advances the log start offsets at the leaders. Retries partitions that have no leader for a moment. */
export async function deleteRecordsBefore(client: KafkaClient, deletions: readonly RecordDeletion[]): Promise<void> {
  const done = new Set<string>();
  await client.retry(async () => {
    const failures: KafkaError[] = [];
    const open = deletions.filter((each) => !done.has(partitionKey(each)));
    const byLeader = await groupByLeader(client, open, (_, error) => void failures.push(error));
    for (const [leader, led] of byLeader) {
      const partitions = led.map(({ partition, after }) => ({ partitionIndex: partition, offset: after }));
      const request = { topics: [{ name: led[0]!.topic, partitions }], timeoutMs: REQUEST_TIMEOUT_MS };
      const { topics } = await (await client.broker(leader)).ask(deleteRecordsApi, request);
      for (const { name, partitions: results } of topics)
        for (const { partitionIndex, errorCode } of results) {
          if (errorCode === NONE) done.add(partitionKey({ topic: name, partition: partitionIndex }));
          else {
            const why = errorCode === POLICY_VIOLATION ? NOT_DELETABLE : undefined;
            failures.push(new KafkaError(errorCode, why, `${name}-${partitionIndex}`));
          }
        }
    }
    const final = failures.find(({ code }) => !isRetriable(code) && code !== LEADER_NOT_AVAILABLE);
    if (final !== undefined && done.size > 0)
      throw new ExplainedError(
        final.code,
        `${final.message}; in ${done.size} of ${deletions.length} partitions the records were deleted`,
      );
    if (failures.length > 0) throw final ?? failures[0];
  });
}
