import {
  addedPartitions,
  type CommittedOffset,
  EARLIEST,
  KafkaError,
  LATEST,
  offsetsAt,
  partitionKey,
  shareProgress,
  type TopicPartition,
  writeShareOffsets,
} from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type GroupName, hasMembers, offsetsOf } from '../source/source-group.ts';
import { linkStatus } from '../status.ts';
import type { PresentTopics, Sides } from './sides.ts';

/** An offset of the source, as it can be committed here. */
export interface PlacedOffset extends CommittedOffset {
  readonly topicId: string;
  /** `committed`, or the mirror's end offset if that is lower. */
  readonly offset: number;
  readonly isPromoted: boolean;
  /** The source has lost the mirrored records from `offset` on, so `committed` may refer to other records. */
  readonly isAfterLoss: boolean;
  /** The mirror is paused or cannot reach its source, and would not notice such a loss. */
  readonly isUnchecked: boolean;
  /** A partition of the topic is stopped. */
  readonly isStopped: boolean;
}

export interface OffsetChange extends PlacedOffset {
  /** Whether the group's offset has changed at the source. Only share groups need this. */
  readonly hasMoved: boolean;
  readonly goesBack: boolean;
  /** Whether the mirror has yet to receive the records up to `committed`. */
  readonly isShort: boolean;
}

/** The result of mirroring a source offset. */
export interface WrittenOffset extends PlacedOffset {
  /** The offset that the group has reached here; -1 if it has only a mirrored one, or none. */
  readonly own: number;
  /** `own` is beyond records that the group has not read at the source. */
  readonly isAhead: boolean;
  /** `own` is lower, and stays. */
  readonly isKept: boolean;
  /** Whether the offset may not have been mirrored, because the group has members here. */
  readonly isRefused: boolean;
}

export interface Written<Change> {
  readonly hasMembers: boolean;
  readonly offsets: readonly (Change & WrittenOffset)[];
  /** The group's own offsets in all topics, if its coordinator tells. */
  readonly committedHere?: readonly CommittedOffset[];
}

/**
 * The offsets up to which the mirrors match the source, by `partitionKey`; an error for a partition without a leader.
 */
export type MirrorEnds = ReadonlyMap<string, MirrorEnd | KafkaError>;

interface MirrorEnd {
  readonly offset: number;
  readonly isTruncated?: boolean;
  readonly isUnchecked?: boolean;
  readonly isStopped?: boolean;
}

/** Keeps the offsets of the link's partitions. After a failover, groups at the source no longer count. */
export function linkedOffsets(offsets: readonly CommittedOffset[], topics: PresentTopics): CommittedOffset[] {
  return offsets.filter(({ topic, partition }) => {
    const linked = topics.get(topic);
    return linked?.isFailover === false && partition < (linked.promotion ?? linked.image).partitions.length;
  });
}

/**
 * Returns the upper limits for mirrored offsets, which must not skip a promoted topic's own records, or records that
 * the source has lost.
 */
export async function mirrorEnds(
  { here, services, link }: Sides,
  topics: PresentTopics,
  partitions: readonly TopicPartition[],
): Promise<MirrorEnds> {
  const unique = [...new Map(partitions.map((each) => [partitionKey(each), each])).values()];
  if (unique.length === 0) return new Map();
  const copying = unique.filter(({ topic }) => topics.get(topic)!.promotion === undefined);
  const latest = await offsetsAt(here, copying, LATEST);
  // Request the status second, so that a topic that has accepted writes meanwhile shows its fence.
  const concerned = Array.from(new Set(copying.map(({ topic }) => topic)), (topic) => topics.get(topic)!);
  const status = concerned.length === 0 ? [] : (await linkStatus(services, link.name, concerned)).topics;
  const reports = new Map(status.map(({ name, partitions }) => [name, partitions]));
  const stopped = new Set(
    status.filter(({ partitions }) => partitions.some(({ state }) => state === 'stopped')).map(({ name }) => name),
  );
  const endOf = (each: TopicPartition): MirrorEnd | KafkaError => {
    const topic = topics.get(each.topic)!;
    const promoted = topic.promotion?.partitions[each.partition];
    if (promoted !== undefined) return { offset: promoted.endOffset };
    const end = latest.get(partitionKey(each))!;
    if (typeof end !== 'number') return end;
    const { state, reason, stopOffset, endOffset } = reports.get(each.topic)![each.partition]!;
    if (state === 'offline' && end > 0) return new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
    const isStopped = stopped.has(each.topic);
    if (reason === 'truncated') return { offset: Math.min(end, stopOffset), isTruncated: true, isStopped };
    if (state === 'fenced') return { offset: endOffset };
    const isUnchecked = topic.state === 'paused' || (state !== 'copying' && state !== 'stopped');
    return { offset: end, isUnchecked, isStopped };
  };
  return new Map(unique.map((each) => [partitionKey(each), endOf(each)]));
}

/** Clamps source offsets to the mirrors' ends. Throws KafkaError if an end is unknown. */
export function placeOffsets(
  offsets: readonly CommittedOffset[],
  topics: PresentTopics,
  ends: MirrorEnds,
): PlacedOffset[] {
  return offsets.map((each) => {
    const end = ends.get(partitionKey(each)) ?? new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
    if (end instanceof KafkaError) throw new KafkaError(end.code, undefined, `${each.topic}-${each.partition} here`);
    const { image, promotion } = topics.get(each.topic)!;
    const placed = {
      ...each,
      topicId: image.id,
      offset: Math.min(each.committed, end.offset),
      isPromoted: promotion !== undefined,
      isAfterLoss: end.isTruncated === true && each.committed > end.offset,
      isUnchecked: end.isUnchecked === true,
      isStopped: end.isStopped === true,
    };
    // Drop the metadata of a clamped offset, since it describes the position at the source.
    return end.offset < each.committed ? { ...placed, metadata: '' } : placed;
  });
}

/**
 * Raises offsets to the log start for a group that had moved to an earlier mirror. It falls back to its old source
 * offsets, whose records may be deleted, and auto.offset.reset might then skip the remaining records.
 */
export async function withinLog(
  { source }: Sides,
  move: { isCopiedAgain(offset: PlacedOffset): boolean },
  offsets: readonly PlacedOffset[],
): Promise<readonly PlacedOffset[]> {
  const old = offsets.filter((each) => move.isCopiedAgain(each) && !each.isPromoted);
  if (old.length === 0) return offsets;
  const starts = await offsetsAt(source, old, EARLIEST);
  return offsets.map((each) => {
    const start = starts.get(partitionKey(each)) ?? 0;
    if (typeof start !== 'number') throw start;
    return start > each.committed ? { ...each, offset: start, metadata: '' } : each;
  });
}

/** The offsets that a group has in this cluster, by `partitionKey`. */
export async function offsetsHere(
  { here }: Pick<Sides, 'here'>,
  name: GroupName,
): Promise<ReadonlyMap<string, number>> {
  return new Map((await offsetsOf(here, name)).map((each) => [partitionKey(each), each.committed]));
}

/** Returns an offset that was committed here, in a partition of the link in which the source has none. */
export function unmatchedOffset(
  { committedHere = [] }: Written<unknown>,
  atSource: readonly TopicPartition[],
  topics: PresentTopics,
): CommittedOffset | undefined {
  const keys = new Set(atSource.map(partitionKey));
  return linkedOffsets(committedHere, topics).find((each) => each.committed > 0 && !keys.has(partitionKey(each)));
}

/** Commits the offsets of the source where the group has none of its own. */
export async function writeOffsets<Change extends OffsetChange>(
  sides: Sides,
  name: GroupName,
  changes: readonly Change[],
): Promise<Written<Change>> {
  if (changes.length === 0) return { hasMembers: false, offsets: [] };
  if (name.isShare) return writeShareStarts(sides, name, changes);
  const linked = changes.map(({ topic, topicId, partition, offset, committed, metadata = '', goesBack, isShort }) => {
    return { topic, topicId, partition, offset, metadata, goesBack, isShort, isAdjusted: offset !== committed };
  });
  const result = await sides.here.retry(async () => {
    const answer = await sides.commit(name.group, { offsets: linked });
    const { errorCode } = answer;
    if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) throw new Error('a share group has its name here');
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return answer;
  });
  const { own = [], hasMembers = false } = result;
  const offsets = changes.map((each, at) => written(each, own[at]!, hasMembers && each.isShort && own[at]! < 0));
  const committedHere = (result.committedHere ?? []).map(({ offset, ...at }) => ({ ...at, committed: offset }));
  return { hasMembers, offsets, committedHere };
}

/** Writes a share group's start offsets. They only advance, because mirrored ones cannot be told from its own. */
async function writeShareStarts<Change extends OffsetChange>(
  sides: Sides,
  name: GroupName,
  changes: readonly Change[],
): Promise<Written<Change>> {
  const { here } = sides;
  const isRunning = await hasMembers(here, name);
  const present = new Map(await offsetsHere({ here }, name));
  const advancing = changes.filter((each) => {
    const start = present.get(partitionKey(each));
    return start === undefined || (each.offset > start && (!each.isPromoted || each.hasMoved));
  });
  for (const [topic, same] of Map.groupBy(isRunning ? [] : advancing, (each) => each.topic)) {
    const rows = same.map(({ partition, offset }) => ({ partition, after: offset }));
    await writeShareOffsets(here, name.group, topic, rows);
    for (const each of same) present.set(partitionKey(each), each.offset);
  }
  if (!isRunning) await startAddedPartitions(sides, name.group, new Set(changes.map(({ topic }) => topic)), present);
  return asFound(changes, present, isRunning);
}

/** Here the source's {@link addedPartitions} are as old as the group, so `share.auto.offset.reset` would apply. */
async function startAddedPartitions(
  sides: Sides,
  group: string,
  topics: ReadonlySet<string>,
  present: ReadonlyMap<string, number>,
): Promise<void> {
  const mirrors = [...sides.topics().values()].filter(({ name }) => topics.has(name));
  const unstarted = mirrors
    .flatMap(({ name: topic, promotion, image }) =>
      (promotion ?? image).partitions.map((_, partition) => ({ topic, partition, after: 0 })),
    )
    .filter((each) => !present.has(partitionKey(each)));
  if (unstarted.length === 0) return;
  const added = addedPartitions(await shareProgress(sides.source, group), unstarted);
  for (const [topic, rows] of Map.groupBy(added, (each) => each.topic))
    await writeShareOffsets(sides.here, group, topic, rows);
}

/** A share group does not tell which offsets were mirrored: any that differ from the source's count as its own. */
function asFound<Change extends OffsetChange>(
  changes: readonly Change[],
  present: ReadonlyMap<string, number>,
  hasMembers: boolean,
): Written<Change> {
  const offsets = changes.map((each) => {
    const found = present.get(partitionKey(each));
    return written(each, found === undefined || found === each.offset ? -1 : found, found === undefined);
  });
  return { hasMembers, offsets };
}

function written<Change extends OffsetChange>(each: Change, own: number, isRefused: boolean): Change & WrittenOffset {
  const { offset, committed, isPromoted } = each;
  // A group whose source offset is past the end of a promoted mirror has read all records that both sides have.
  const isAhead = own > Math.max(offset, committed) && (offset >= committed || !isPromoted);
  return { ...each, own, isAhead, isKept: own >= 0 && own < offset, isRefused };
}
