import { Limiter, sleep } from '../../base/index.ts';
import {
  type CommittedOffset,
  type DescribedLink,
  EARLIEST,
  existingTopics,
  findOffsets,
  type KafkaClient,
  KafkaError,
  LATEST,
  partitionKey,
  ResourceType,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode, type KafkaRecord } from '../../protocol/index.ts';
import type { Side } from '../inspect/compare.ts';
import type { VerifiedTopic } from '../inspect/verify.ts';
import { reasonOf } from '../reason.ts';
import type { Scope } from '../source/scope.ts';
import { offsetsOf, type SelectedGroup, selectedGroups } from '../source/source-group.ts';
import { settingsOf } from '../source/source-settings.ts';
import { isOtherTopic } from '../source/source-topics.ts';
import { deletedKeys } from './deleted-keys.ts';
import {
  type GroupHere,
  type GroupReturnOptions,
  type Returned,
  type ReturnedOffset,
  returnGroup,
} from './group-return.ts';
import { hasLaterRecords, type Matching, match, type ReturnedPartition, send } from './partition-return.ts';
import { checkRecording, ReturnJournal } from './return-journal.ts';

const AT_ONCE = 4;
const POLL_MS = 200;
const WRITTEN = 'it has got more records meanwhile: stop its producers';
const PLACES = { source: 'at the source', copy: 'here' } as const;

export interface WayBackOptions extends GroupReturnOptions {
  readonly topics: readonly VerifiedTopic[];
  readonly scope: Scope;
}

export interface ReturnedRecords extends TopicPartition {
  /** The range of offsets that were written here. */
  readonly from: number;
  readonly to: number;
  /** Number of these records that have gone back, also by earlier calls. */
  readonly records: number;
  /** Number of records that this call sent. */
  readonly sent: number;
  readonly result: 'returned' | 'failed';
  readonly message: string | null;
}

export interface WayBack {
  readonly partitions: readonly ReturnedRecords[];
  /** Empty if a partition has failed. */
  readonly groups: readonly ReturnedOffset[];
}

/**
 * Sends the new records of promoted topics to the source, verifies them there, and moves the group offsets. Checks for
 * known obstacles first, and then rejects before changing anything.
 */
export async function goBack(options: WayBackOptions): Promise<WayBack> {
  const { clients, scope } = options;
  const limiter = new Limiter(AT_ONCE);
  const each = <Item, Result>(items: readonly Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> =>
    Promise.all(items.map((item) => limiter.run(() => work(item))));
  const deadlineMs = clients.copy.clock.monotonicMs() + options.waitMs;
  const groups = await groupsHere(options, deadlineMs);
  if (options.topics.some(({ endOffsets }) => endOffsets !== undefined))
    await checkRecording(clients.copy, options.link.name);
  // Another return may have run while this one waited for its confirmation.
  const link = await options.describe();
  const journal = new ReturnJournal(clients.copy, link);
  const tasks = (await each(options.topics, (topic) => planTopic(options, link, topic, deadlineMs))).flat();
  const matchAt = async (task: ReturnedPartition): Promise<Matching> => {
    const offsets = groups.flatMap((group) => group.offsets.filter((at) => partitionKey(at) === partitionKey(task)));
    const asked = offsets.map(({ committed }) => committed);
    return match(task, await stableEnd(options, 'source', task, deadlineMs), asked, journal.progress(task));
  };
  const planned = await each(tasks, async (task) => ({ task, before: await matchAt(task) }));
  const schemas = planned.filter(({ task }) => task.topic === scope.schemasTopic);
  if (schemas.some(({ before }) => before.lacking !== undefined && before.others > 0))
    throw new Error(
      `both registries have new schemas, so an id can name different ones: register those of this cluster at the source, encode their records again, and leave out ${scope.schemasTopic} with --topics`,
    );
  const returned = new Map<string, Returned>();
  const isWritten = async (task: ReturnedPartition): Promise<boolean> =>
    hasLaterRecords(task, await stableEnd(options, 'copy', task, deadlineMs));
  const returnOne = async ({ task, before }: (typeof planned)[number]): Promise<ReturnedRecords> => {
    const { topic, partition, from, to } = task;
    const row = { topic, partition, from, to, records: before.progress.records, sent: 0 };
    try {
      if (before.lacking !== undefined) row.sent = await send(task, before.unsent());
      const after = before.lacking === undefined ? before : await matchAt(task);
      row.records = after.progress.records;
      if (after.lacking !== undefined) throw new Error(`the source lacks the record of offset ${after.lacking}`);
      returned.set(partitionKey(task), { task, matching: after });
      if (row.records > 0) journal.noteProgress(task, after.progress);
      const start = await offsetAt(clients.copy, task, EARLIEST);
      const tombstones = await deletedKeys(task, row.records, () => stableEnd(options, 'source', task, deadlineMs));
      // A record that has arrived meanwhile, and not a tombstone, may have replaced a key.
      if (tombstones.length > 0 && (await isWritten(task))) throw new Error(WRITTEN);
      const deleted = await send(task, tombstones);
      const remarks = [
        deleted > 0 && `sent ${deleted} ${deleted === 1 ? 'tombstone' : 'tombstones'} that compaction had removed here`,
        start > from && `offsets ${from} to ${start - 1} were deleted here before`,
        after.isPartlyRemoved && 'the source no longer has all records of an earlier return',
        after.others > 0 &&
          `the source also has ${after.others} other new ${after.others === 1 ? 'record' : 'records'}`,
      ];
      return { ...row, result: 'returned', message: remarks.filter(Boolean).join('; ') || null };
    } catch (error) {
      options.signal?.throwIfAborted();
      return { ...row, result: 'failed', message: reasonOf(error) };
    }
  };
  // Each topic is recorded when it is complete, so that an interruption affects only those that are under way.
  const returnAll = async (some: typeof planned): Promise<ReturnedRecords[]> => {
    const topics = Array.from(
      Map.groupBy(some, ({ task }) => task.topic),
      async ([topic, same]) => {
        const rows = await each(same, returnOne);
        await journal.save(topic);
        return rows;
      },
    );
    return (await Promise.all(topics)).flat();
  };
  // Send the schemas first, because a source that validates records needs them.
  let rows = await returnAll(schemas);
  if (rows.every(({ result }) => result === 'returned'))
    rows = rows.concat(await returnAll(planned.filter((one) => !schemas.includes(one))));
  const partitions = await each(rows, async (row): Promise<ReturnedRecords> => {
    const task = tasks.find(({ topic, partition }) => topic === row.topic && partition === row.partition)!;
    return (await isWritten(task)) ? { ...row, result: 'failed', message: WRITTEN } : row;
  });
  if (partitions.some(({ result }) => result === 'failed')) return { partitions, groups: [] };
  const offsets = (await each(groups, (group) => returnGroup(options, group, returned, journal))).flat();
  for (const row of offsets)
    if (row.result !== 'failed' && returned.has(partitionKey(row))) journal.noteOffset(row.group, row, row.here);
  await each(options.topics, ({ name }) => journal.save(name));
  return { partitions, groups: offsets };
}

async function groupsHere(options: WayBackOptions, deadlineMs: number): Promise<GroupHere[]> {
  const { clients, topics, scope } = options;
  const names = new Set(topics.map(({ name }) => name));
  const { groups, silent } = await selectedGroups(clients.copy, scope.groups);
  if (silent.length > 0) throw new Error(`the groups of ${silent[0]} cannot be listed`);
  const found: GroupHere[] = [];
  for (const name of groups) {
    const offsets = (await stableOffsets(options, name, deadlineMs)).filter(({ topic }) => names.has(topic));
    if (offsets.length === 0) continue;
    if (name.isActive === true) throw new Error(`the group ${name.group} has members here: stop them first`);
    found.push({ ...name, offsets });
  }
  return found;
}

/** The offsets of a group here; if it has no members, once no transaction can replace them. */
async function stableOffsets(
  options: WayBackOptions,
  name: SelectedGroup,
  deadlineMs: number,
): Promise<readonly CommittedOffset[]> {
  const promoted = options.topics.filter(({ endOffsets }) => endOffsets !== undefined);
  const finalTopics = name.isActive === true ? undefined : promoted.map((topic) => topic.name);
  for (;;) {
    try {
      return await offsetsOf(options.clients.copy, name, finalTopics);
    } catch (error) {
      if (!(error instanceof KafkaError && error.is(ErrorCode.UNSTABLE_OFFSET_COMMIT))) throw error;
    }
    await waitForTransaction(options, `here with offsets of the group ${name.group}`, deadlineMs);
  }
}

/** The partitions that were promoted, or were added since and have records. */
async function planTopic(
  options: WayBackOptions,
  link: DescribedLink,
  { name: topic, sourceTopicId, endOffsets }: VerifiedTopic,
  deadlineMs: number,
): Promise<ReturnedPartition[]> {
  const { clients, scope, signal } = options;
  const [[theirs], [ours]] = [
    await existingTopics(clients.source, [topic]),
    await existingTopics(clients.copy, [topic]),
  ];
  if (isOtherTopic(sourceTopicId, theirs!.topicId)) throw new Error(`the source has created ${topic} again`);
  if (endOffsets === undefined) return [];
  if (link.topics.find(({ name }) => name === topic)?.topicId !== ours!.topicId)
    throw new Error(
      `${topic} was created again here after its promotion, so it does not go back: leave it out with --topics, and copy its records with "chronik consume" and "chronik produce"`,
    );
  const settings = (await settingsOf(clients.source, ResourceType.Topic, [topic])).get(topic)!;
  if (settings instanceof KafkaError) throw settings;
  const common = {
    clients,
    topic,
    topicIds: { source: theirs!.topicId, copy: ours!.topicId },
    keepsTimestamps: !settings.some(({ name, value }) => name === 'message.timestamp.type' && value !== 'CreateTime'),
    isCompacted: settings.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact')),
    // Ignore NOOP records, which registries write for ordering even when no schema changes.
    counts: ({ key }: KafkaRecord) => topic !== scope.schemasTopic || key?.includes('"keytype":"NOOP"') !== true,
    signal,
  };
  const tasks: ReturnedPartition[] = [];
  for (const partition of ours!.partitions.keys()) {
    const [from, to] = [endOffsets[partition] ?? 0, await stableEnd(options, 'copy', { topic, partition }, deadlineMs)];
    if (partition >= theirs!.partitions.length) {
      if (to === 0) continue;
      throw new Error(`${topic} has ${ours!.partitions.length} partitions here: add those that the source lacks`);
    }
    if ((await offsetAt(clients.source, { topic, partition }, LATEST)) < from)
      throw new Error(`the source has lost records of ${topic}-${partition}: it ends before offset ${from}`);
    tasks.push({ ...common, partition, from, to });
  }
  return tasks;
}

/** The high watermark, once no transaction hides records below it. */
async function stableEnd(options: WayBackOptions, side: Side, at: TopicPartition, deadlineMs: number): Promise<number> {
  const client = options.clients[side];
  const end = await offsetAt(client, at, LATEST);
  for (;;) {
    const { offset } = (await findOffsets(client, at.topic, [at.partition], LATEST, false)).get(at.partition)!;
    if (offset >= end) return end;
    await waitForTransaction(
      options,
      `${PLACES[side]} from offset ${offset} of ${at.topic}-${at.partition} on`,
      deadlineMs,
    );
  }
}

/** Pauses before the next check of an open transaction, or rejects after the deadline. */
async function waitForTransaction(
  { clients, signal }: WayBackOptions,
  where: string,
  deadlineMs: number,
): Promise<void> {
  const { clock } = clients.copy;
  if (clock.monotonicMs() >= deadlineMs)
    throw new Error(`a transaction is open ${where}: wait for its timeout, or end it (see "chronik transaction")`);
  await sleep(clock, POLL_MS);
  signal?.throwIfAborted();
}

async function offsetAt(client: KafkaClient, { topic, partition }: TopicPartition, timestamp: number): Promise<number> {
  return (await findOffsets(client, topic, [partition], timestamp, true)).get(partition)!.offset;
}
