import { type Difference, isOfOutcome, kindOf } from './compare.ts';

/** A difference from Apache Kafka that is intended. */
export interface Allowance {
  /** The first cell of its row in compat/README.md, under "Allowed differences". */
  readonly row: string;
  /** See {@link kindOf}. */
  readonly kinds: readonly (string | RegExp)[];
  /** The step must have this remark. */
  readonly remark?: string;
  readonly when?: (difference: Difference) => boolean;
  /** Later answers would differ too, so the sequence ends. It always does if only one cluster accepts a change. */
  readonly changesState?: true;
}

export const ALLOWED: readonly Allowance[] = [
  {
    row: 'A transaction of protocol 1 ends without records in one of its partitions',
    kinds: ['EndOfPartitionWithoutRecords'],
    when: ({ kafka, chronik }) => kafka === Number(chronik) + 1,
    changesState: true,
  },
  {
    row: '`lastTimestamp` of a transactional producer in DescribeProducers',
    kinds: ['DescribeProducers.topics.partitions.activeProducers.lastTimestamp'],
    when: ({ path, chronik }) => path.includes('[protocol-') && chronik === 'now',
  },
  {
    row: 'A static member of a consumer group joins again with its member id',
    kinds: ['ConsumerGroupHeartbeat.errorCode: UNRELEASED_INSTANCE_ID, here NONE'],
    remark: 'joins again',
  },
  {
    row: 'A member of a consumer group that does not exist sends a heartbeat, as after a restore',
    kinds: ['ConsumerGroupHeartbeat.errorCode: GROUP_ID_NOT_FOUND, here UNKNOWN_MEMBER_ID'],
  },
  {
    row: 'A member of a streams group joins before its internal topics exist',
    kinds: ['StreamsGroupHeartbeat.status'],
    when: ({ path, chronik }) => path.endsWith('[3]') && chronik === undefined,
  },
  {
    row: 'Descriptions of topologies (KIP-1331)',
    kinds: ['StreamsGroupHeartbeat.topologyDescriptionRequired'],
    when: ({ chronik }) => chronik === true,
  },
  {
    row: 'A malformed request, as with `acks=2`, has a second fault',
    kinds: [
      /^Produce\..*: (\w+, here INVALID_REQUIRED_ACKS|UNSUPPORTED_COMPRESSION_TYPE, here \w+)$/,
      /^(\w*AlterConfigs|StreamsGroupHeartbeat)\..*: INVALID_REQUEST, here \w*(INVALID_CONFIG|TOPOLOGY|AUTHORIZATION_FAILED|OR_PARTITION)$/,
      'StreamsGroupHeartbeat.errorCode: TOPIC_AUTHORIZATION_FAILED, here STREAMS_INVALID_TOPOLOGY',
      'ListOffsets.topics.partitions.errorCode: TOPIC_AUTHORIZATION_FAILED, here UNSUPPORTED_VERSION',
    ],
    remark: 'malformed',
    when: (difference) => !isOfOutcome(difference),
  },
  {
    row: 'The timestamp type of a marker in a topic with `LogAppendTime`',
    kinds: ['Fetch.responses.partitions.records.attributes'],
    when: ({ kafka, chronik }) => kafka === 0x38 && chronik === 0x30,
  },
  {
    row: 'A decimal setting in DescribeConfigs',
    kinds: [/^DescribeConfigs\.results\.configs(\.synonyms)?\.value$/],
    when: ({ path, kafka, chronik }) => path.includes('.ratio]') && Number(kafka) === Number(chronik),
  },
  {
    row: 'ListOffsets and the last stable offset after DeleteRecords',
    kinds: [
      /^ListOffsets\.topics\.partitions\.(offset|timestamp|leaderEpoch)$/,
      'Fetch.responses.partitions.lastStableOffset',
    ],
    remark: 'before the log start',
  },
  {
    row: 'The only member of a streams group joins with a changed topology',
    kinds: ['StreamsGroupHeartbeat.errorCode: INVALID_REQUEST, here NONE'],
    remark: 'alone with another topology',
  },
  {
    row: 'The synonyms of `retention.ms`',
    kinds: ['DescribeConfigs.results.configs.synonyms'],
    when: ({ kafka, chronik }) => kafka === undefined && JSON.stringify(chronik).includes('log.retention.hours'),
  },
  {
    row: '`logStartOffset` for a refused batch',
    kinds: ['Produce.responses.partitionResponses.logStartOffset'],
    remark: 'refused',
    when: ({ kafka, chronik }) => kafka === -1 || chronik === -1,
  },
  {
    row: 'The heartbeat that creates a streams group asks for a shutdown',
    kinds: ['StableStreamsGroup.members.status'],
    remark: 'joins with a shutdown',
    when: ({ path, kafka }) => path.endsWith('[4]') && kafka === undefined,
    changesState: true,
  },
  {
    row: 'A transaction repeats a batch of the previous one, and then sends the next',
    kinds: ['Produce.responses.partitionResponses.errorCode: OUT_OF_ORDER_SEQUENCE_NUMBER, here NONE'],
    remark: 'next after a repetition',
  },
  {
    row: 'A member of a consumer group drops a topic before it has confirmed a revocation',
    kinds: ['ConsumerGroupHeartbeat.assignment'],
    remark: 'subscribes without confirming',
    when: ({ chronik }) => chronik === null,
    changesState: true,
  },
  {
    row: 'ListOffsets by time meets a stored record above `max.decompressed.message.bytes`',
    kinds: ['ListOffsets.topics.partitions.errorCode: INVALID_RECORD, here NONE'],
  },
];

export function allowanceOf(difference: Difference): Allowance | undefined {
  const kind = kindOf(difference);
  return ALLOWED.find(
    ({ kinds, remark, when }) =>
      kinds.some((each) => (typeof each === 'string' ? each === kind : each.test(kind))) &&
      (remark === undefined || difference.exchange.remarks.includes(remark)) &&
      (when?.(difference) ?? true),
  );
}
