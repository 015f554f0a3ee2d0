import { type Clock, counted, Limiter, sleep } from '../../base/index.ts';
import {
  EARLIEST,
  existingTopics,
  findOffsets,
  type KafkaClient,
  KafkaError,
  LATEST,
  ResourceType,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { reasonOf } from '../reason.ts';
import { settingsOf } from '../source/source-settings.ts';
import { isOtherTopic } from '../source/source-topics.ts';
import { type Comparison, PartitionComparison, type Side } from './compare.ts';

const PARTITIONS_AT_ONCE = 4;
const POLL_MS = 200;
const PLACES = { source: 'at the source', copy: 'here' } as const;

export interface VerifiedTopic {
  readonly name: string;
  readonly sourceTopicId: string;
  /** For a promoted topic: the offset where mirroring ended in each partition. */
  readonly endOffsets: readonly number[] | undefined;
}

export interface VerifyOptions {
  readonly clients: Readonly<Record<Side, KafkaClient>>;
  readonly topics: readonly VerifiedTopic[];
  /** Source topics that the link selects, but does not mirror. */
  readonly uncopied: readonly string[];
  /** How long a mirror may take to reach the end that the source had when the comparison of its topic began. */
  readonly waitMs: number;
  readonly signal: AbortSignal | undefined;
  readonly onProgress: (done: number, total: number) => void;
}

export interface Verified extends TopicPartition {
  readonly result: 'equal' | 'different' | 'incomplete';
  /** The range of offsets that was compared. */
  readonly from: number | null;
  readonly to: number | null;
  readonly records: number;
  /** Records that compaction has removed on one side only. */
  readonly compacted: number;
  readonly message: string | null;
}

type Plan = Omit<Comparison, 'signal' | 'onProgress'> & {
  /** The source's high watermark when the comparison began; committed records may follow an open transaction. */
  readonly sourceEnd: number;
  readonly sourceStart: number;
  readonly copyStart: number;
  /** Set if the mirror has offsets that the source does not. */
  readonly excess: string | undefined;
};

/** Compares the topics of a link with their source. One result for each partition; -1 stands for a whole topic. */
export async function verifyTopics(options: VerifyOptions): Promise<Verified[]> {
  const limiter = new Limiter(PARTITIONS_AT_ONCE);
  const plans = await Promise.all(
    options.topics.map((topic) =>
      limiter.run(() =>
        planTopic(options, topic).catch((error: unknown) => [outcome({ topic: topic.name, partition: -1 }, error)]),
      ),
    ),
  );
  plans.push(options.uncopied.map((topic) => outcome({ topic, partition: -1 }, 'the topic is not copied')));
  const total = plans.flat().reduce((sum, plan) => sum + ('result' in plan ? 0 : plan.to - plan.from), 0);
  let done = 0;
  const onProgress = (offsets: number): void => {
    done += offsets;
    options.onProgress(done, total);
  };
  const deadlineMs = options.clients.copy.clock.monotonicMs() + options.waitMs;
  return Promise.all(
    plans
      .flat()
      .map((plan) =>
        'result' in plan
          ? plan
          : limiter.run(() => verify({ ...plan, signal: options.signal, onProgress }, deadlineMs)),
      ),
  );
}

async function planTopic({ clients }: VerifyOptions, topic: VerifiedTopic): Promise<(Plan | Verified)[]> {
  const { name, sourceTopicId, endOffsets } = topic;
  const [[theirs], [ours]] = await Promise.all([
    existingTopics(clients.source, [name]).catch(explainAt('source')),
    existingTopics(clients.copy, [name]).catch(explainAt('copy')),
  ]);
  if (isOtherTopic(sourceTopicId, theirs!.topicId))
    throw new Error('the source has deleted the topic and created it again');
  if (theirs!.partitions.length < (endOffsets ?? ours!.partitions).length)
    throw new Error('the source has fewer partitions than the copy');
  const count = Math.min(theirs!.partitions.length, endOffsets?.length ?? ours!.partitions.length);
  const indexes = [...theirs!.partitions.keys()];
  // A mirror deletes only after its source, so reading its start first ensures that it is never the later one.
  const ourStarts = await findOffsets(clients.copy, name, indexes.slice(0, count), EARLIEST, false);
  // A mirror also gets records only after its source, so read its end first too.
  const ourEnds = await findOffsets(clients.copy, name, indexes.slice(0, count), LATEST, true);
  const highWatermarks = await findOffsets(clients.source, name, indexes, LATEST, true);
  const starts = await findOffsets(clients.source, name, indexes, EARLIEST, false);
  const stableEnds = await findOffsets(clients.source, name, indexes, LATEST, false);
  const isCompacted = (await isCompactedAt(clients, 'source', name)) || (await isCompactedAt(clients, 'copy', name));
  const topicIds = { source: theirs!.topicId, copy: ours!.topicId };
  const isPromoted = endOffsets !== undefined;
  return indexes.map((partition) => {
    if (partition >= count) return outcome({ topic: name, partition }, 'the partition is not copied');
    const [sourceEnd, stableEnd] = [highWatermarks.get(partition)!.offset, stableEnds.get(partition)!.offset];
    const to = endOffsets?.[partition] ?? sourceEnd;
    if (isPromoted && stableEnd < to)
      return outcome(
        { topic: name, partition },
        `the committed records of the source end at ${stableEnd}, before the copy`,
      );
    const from = Math.min(
      to,
      Math.max(starts.get(partition)!.offset, isPromoted ? ourStarts.get(partition)!.offset : 0),
    );
    const ourEnd = ourEnds.get(partition)!.offset;
    const isLonger = !isPromoted && ourEnd > sourceEnd;
    return {
      clients,
      topic: name,
      topicIds,
      partition,
      from,
      to,
      sourceStart: starts.get(partition)!.offset,
      copyStart: ourStarts.get(partition)!.offset,
      sourceEnd,
      excess: isLonger ? `offset ${sourceEnd}: the source ends there, and the copy at ${ourEnd}` : undefined,
      isCompacted,
      isPromoted,
    };
  });
}

function explainAt(side: Side): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof KafkaError)) throw error;
    if (error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED))
      throw new Error(`the login ${PLACES[side]} lacks Read and DescribeConfigs on the topic`);
    throw new Error(
      error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        ? `the topic does not exist ${PLACES[side]}`
        : `${PLACES[side]}: ${error.message}`,
    );
  };
}

async function isCompactedAt(clients: VerifyOptions['clients'], side: Side, topic: string): Promise<boolean> {
  const settings = (await settingsOf(clients[side], ResourceType.Topic, [topic])).get(topic)!;
  if (settings instanceof KafkaError)
    throw settings.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      ? new Error(`the login ${PLACES[side]} lacks DescribeConfigs on the topic`)
      : settings;
  return settings.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact'));
}

async function verify(plan: Plan & Comparison, deadlineMs: number): Promise<Verified> {
  const { topic, partition, from, sourceEnd, isPromoted } = plan;
  try {
    const copiedTo = await endOfCopy(plan, deadlineMs);
    const to = Math.max(from, Math.min(plan.to, copiedTo));
    const comparison = new PartitionComparison({ ...plan, to });
    const difference = await comparison.run();
    const compared = { topic, partition, from, to, records: comparison.records, compacted: comparison.compacted };
    const verified = (result: Verified['result'], message: string | null): Verified => ({
      ...compared,
      result,
      message,
    });
    if (difference !== undefined) return verified('different', `offset ${difference.offset}: ${difference.message}`);
    if (plan.excess !== undefined) return verified('different', plan.excess);
    const { unreadFrom, uncomparable } = comparison;
    const unread = unreadFrom === undefined ? undefined : `the source returns no records from offset ${unreadFrom} on`;
    if (unread !== undefined && !plan.isCompacted)
      return verified('incomplete', `${unread}, although the topic is not compacted`);
    if (copiedTo < plan.to) return verified('incomplete', await whyBehind(plan, to));
    if (isPromoted && sourceEnd > to)
      return verified(
        'different',
        `the source goes on to offset ${sourceEnd}; offsets ${to} to ${sourceEnd - 1} were not copied`,
      );
    const remarks = [
      plan.copyStart < from && `offsets ${plan.copyStart} to ${from - 1} are only here: the source has deleted them`,
      from > plan.sourceStart && 'the promoted topic has deleted older records that the source still has',
      uncomparable > 0 &&
        `${counted(uncomparable, 'record')} of the source can no longer be compared: compaction has removed later records here, which may have deleted the same keys`,
      unread && `${unread}, as after compaction`,
    ];
    return verified('equal', remarks.filter(Boolean).join('; ') || null);
  } catch (error) {
    plan.signal?.throwIfAborted();
    return outcome(plan, error);
  }
}

async function whyBehind({ clients, topic, partition, to }: Comparison, comparedTo: number): Promise<string> {
  const { offset } = (await findOffsets(clients.source, topic, [partition], LATEST, false)).get(partition)!;
  return offset < to
    ? `offsets ${comparedTo} to ${to - 1} were not compared: a transaction is open at the source from offset ${offset} on`
    : `the copy has not reached offset ${to} of the source`;
}

/** Waits until the mirror's last stable offset reaches `to`, or until the deadline. Returns that offset. */
async function endOfCopy({ clients, topic, partition, to, signal }: Comparison, deadlineMs: number): Promise<number> {
  const clock: Clock = clients.copy.clock;
  for (;;) {
    signal?.throwIfAborted();
    const { offset } = (await findOffsets(clients.copy, topic, [partition], LATEST, false)).get(partition)!;
    if (offset >= to || clock.monotonicMs() >= deadlineMs) return offset;
    await sleep(clock, POLL_MS);
  }
}

function outcome({ topic, partition }: TopicPartition, error: unknown): Verified {
  const nothing = { from: null, to: null, records: 0, compacted: 0 };
  return { topic, partition, result: 'incomplete', ...nothing, message: reasonOf(error) };
}
