import { bytesText } from '../../../base/index.ts';
import {
  describeSettings,
  EARLIEST,
  existingTopics,
  type KafkaClient,
  KafkaError,
  LATEST,
  type OffsetOrError,
  offsetsAt,
  type PartitionSize,
  partitionKey,
  partitionSizes,
  ResourceType,
  type Setting,
  SOURCE_TOPIC,
  type TopicPartition,
  totalSize,
  UNKNOWN_SIZE,
} from '../../../client/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { note, printJson, printLine, printTable } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';

/** `chronik topic describe NAME…` */
export function describeTopics(names: readonly string[], options: GlobalOptions & WatchOptions): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const topics = await existingTopics(client, [...new Set(names)]);
      const partitions = topics.flatMap((topic) => partitionsOf(topic));
      const resources = topics.map(({ name }) => ({ resourceType: ResourceType.Topic, resourceName: name! }));
      const [starts, ends, sizes, settings] = await Promise.all([
        offsetsAt(client, partitions, EARLIEST),
        offsetsAt(client, partitions, LATEST),
        partitionSizes(client, partitions),
        Promise.all(resources.map((resource) => settingsOf(client, resource))),
      ]);
      const described = topics.map((topic, index) => describe(topic, { starts, ends, sizes }, settings[index]));
      if (options.output === 'json') printJson(described.map(({ isCompacted: _, ...topic }) => topic));
      else for (const each of described) printTopic(each, each !== described[0]);
    }),
  );
}

/** Undefined for a user who may see the topic, but not its settings. */
async function settingsOf(
  client: KafkaClient,
  resource: Parameters<typeof describeSettings>[1][number],
): Promise<readonly Setting[] | undefined> {
  try {
    return (await describeSettings(client, [resource]))[0];
  } catch (error) {
    if (!(error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED))) throw error;
    note(`the settings of ${resource.resourceName} are not shown: that needs DescribeConfigs on the topic`);
    return undefined;
  }
}

export function partitionsOf({ name, partitions }: MetadataResponseTopic): TopicPartition[] {
  return partitions.map(({ partitionIndex: partition }) => ({ topic: name!, partition }));
}

interface Measured {
  readonly starts: ReadonlyMap<string, OffsetOrError>;
  readonly ends: ReadonlyMap<string, OffsetOrError>;
  readonly sizes: ReadonlyMap<string, PartitionSize>;
}

function describe(
  topic: MetadataResponseTopic,
  { starts, ends, sizes }: Measured,
  settings: readonly Setting[] | undefined,
) {
  const partitions = topic.partitions
    .map((each) => {
      const key = partitionKey({ topic: topic.name!, partition: each.partitionIndex });
      const [start, end] = [numberOrNull(starts.get(key)), numberOrNull(ends.get(key))];
      return {
        partition: each.partitionIndex,
        leader: each.leaderId,
        leaderEpoch: each.leaderEpoch,
        replicas: each.replicaNodes,
        isr: each.isrNodes,
        startOffset: start,
        endOffset: end,
        records: start === null || end === null ? null : end - start,
        ...(sizes.get(key) ?? UNKNOWN_SIZE),
      };
    })
    .sort((a, b) => a.partition - b.partition);
  const own = settings?.filter(({ configSource }) => configSource === SOURCE_TOPIC);
  const cleanupPolicy = settings?.find(({ name }) => name === 'cleanup.policy')?.value ?? '';
  return {
    topic: topic.name!,
    id: topic.topicId,
    configs: own === undefined ? null : Object.fromEntries(own.map(({ name, value }) => [name, value ?? ''])),
    records: sumOrNull(partitions.map(({ records }) => records)),
    ...totalSize(partitionsOf(topic).map((each) => sizes.get(partitionKey(each)))),
    /** The totals that lack a partition. */
    incomplete: (['records', 'sizeBytes'] as const).filter((name) => partitions.some((each) => each[name] === null)),
    partitions,
    isCompacted: cleanupPolicy.includes('compact'),
  };
}

/** Sum of the known values; null if none is known. */
function sumOrNull(numbers: readonly (number | null)[]): number | null {
  const known = numbers.filter((each) => each !== null);
  return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0);
}

function numberOrNull(offset: OffsetOrError | undefined): number | null {
  return typeof offset === 'number' ? offset : null;
}

type Described = ReturnType<typeof describe>;

function printTopic(topic: Described, gapBefore: boolean): void {
  if (gapBefore) printLine();
  printLine(`${topic.topic}  ${topic.id}`);
  for (const [name, value] of Object.entries(topic.configs ?? {})) printLine(`  ${name}=${value}`);
  const isTiered = topic.remoteSizeBytes !== null;
  printTable(
    [
      'PARTITION',
      'LEADER',
      'REPLICAS',
      'ISR',
      'START',
      'END',
      'RECORDS',
      'SIZE',
      ...(topic.indexSizeBytes ? ['OF WHICH INDEX'] : []),
      ...(isTiered ? ['LOCAL START', 'IN STORE'] : []),
    ],
    topic.partitions.map((each) => [
      each.partition,
      each.leader === -1 ? null : each.leader,
      each.replicas.join(','),
      each.isr.join(','),
      each.startOffset,
      each.endOffset,
      each.records,
      bytesOrNull(each.sizeBytes),
      ...(topic.indexSizeBytes ? [bytesOrNull(each.indexSizeBytes)] : []),
      ...(isTiered ? [each.localStartOffset, bytesOrNull(each.remoteSizeBytes)] : []),
    ]),
  );
  const atMost = topic.isCompacted ? 'at most ' : '';
  const inStore = topic.remoteSizeBytes === null ? '' : `, ${bytesText(topic.remoteSizeBytes)} in the object store`;
  const atLeast = topic.incomplete.includes('sizeBytes') ? 'at least ' : '';
  const size = topic.sizeBytes === null ? '' : `, ${atLeast}${bytesText(topic.sizeBytes)} on the leaders' disks`;
  const index = topic.indexSizeBytes ? ` (including ${bytesText(topic.indexSizeBytes)} of index)` : '';
  const part = topic.incomplete.includes('records') ? ' in the partitions that answer' : '';
  const records = `${atMost}${topic.records} ${topic.records === 1 ? 'record' : 'records'}${part}`;
  printLine(`${topic.records === null ? 'an unknown number of records' : records}${size}${index}${inStore}`);
  const leaderless = topic.partitions.filter(({ leader }) => leader === -1).length;
  if (leaderless > 0) note(`${leaderless} of the partitions of ${topic.topic} have no leader now`);
}

export function bytesOrNull(bytes: number | null): string | null {
  return bytes === null ? null : bytesText(bytes);
}
