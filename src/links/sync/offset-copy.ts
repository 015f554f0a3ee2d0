import {
  type CommittedOffset,
  EARLIEST,
  KafkaError,
  LATEST,
  offsetsAt,
  partitionKey,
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
  /** `committed`, or the end of the copy if that is lower. */
  readonly offset: number;
  readonly isPromoted: boolean;
  /** The source has lost the copied records from `offset` on, so `committed` may be about others. */
  readonly isAfterLoss: boolean;
  /** The copy is paused or has no contact with its source, and would not notice such a loss. */
  readonly isUnchecked: boolean;
  /** A partition of the topic is stopped. */
  readonly isStopped: boolean;
}

export interface OffsetChange extends PlacedOffset {
  /** The group was seen reading on at the source. Only share groups need to know. */
  readonly hasMoved: boolean;
  readonly goesBack: boolean;
  /** The copy will still get the records up to `committed`. */
  readonly isShort: boolean;
}

/** What has become of an offset of the source. */
export interface WrittenOffset extends PlacedOffset {
  /** The offset that the group has reached here; -1 if it has only a copied one, or none. */
  readonly own: number;
  /** `own` is beyond records that the group has not read at the source. */
  readonly isAhead: boolean;
  /** `own` is lower, and stays. */
  readonly isKept: boolean;
  /** The group has members here, and so may have got no offset. */
  readonly isRefused: boolean;
}

export interface Written<Change> {
  readonly hasMembers: boolean;
  readonly offsets: readonly (Change & WrittenOffset)[];
}

/** Up to where the copies have the records of the source, by `partitionKey`, with an error for a partition that has no leader. */
export type CopyEnds = ReadonlyMap<string, CopyEnd | KafkaError>;

interface CopyEnd {
  readonly offset: number;
  readonly isTruncated?: boolean;
  readonly isUnchecked?: boolean;
  readonly isStopped?: boolean;
}

/** Those offsets that are about partitions of the link. After a failover, groups at the source no longer count. */
export function linkedOffsets(offsets: readonly CommittedOffset[], topics: PresentTopics): CommittedOffset[] {
  return offsets.filter(({ topic, partition }) => {
    const linked = topics.get(topic);
    return linked?.isFailover === false && partition < (linked.promotion ?? linked.image).partitions.length;
  });
}

/** No offset of the source may skip the own records of a promoted topic, or those that the source has lost. */
export async function copyEnds(
  { here, services, link }: Sides,
  topics: PresentTopics,
  partitions: readonly TopicPartition[],
): Promise<CopyEnds> {
  const unique = [...new Map(partitions.map((each) => [partitionKey(each), each])).values()];
  if (unique.length === 0) return new Map();
  const copying = unique.filter(({ topic }) => topics.get(topic)!.promotion === undefined);
  const latest = await offsetsAt(here, copying, LATEST);
  // Asked second: a topic that has taken own records meanwhile shows its fence.
  const concerned = Array.from(new Set(copying.map(({ topic }) => topic)), (topic) => topics.get(topic)!);
  const status = concerned.length === 0 ? [] : (await linkStatus(services, link.name, concerned)).topics;
  const reports = new Map(status.map(({ name, partitions }) => [name, partitions]));
  const stopped = new Set(
    status.filter(({ partitions }) => partitions.some(({ state }) => state === 'stopped')).map(({ name }) => name),
  );
  const endOf = (each: TopicPartition): CopyEnd | KafkaError => {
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

/** Throws KafkaError if the end of a copy is not known. */
export function placeOffsets(
  offsets: readonly CommittedOffset[],
  topics: PresentTopics,
  ends: CopyEnds,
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
    // The metadata describes the position at the source.
    return end.offset < each.committed ? { ...placed, metadata: '' } : placed;
  });
}

/**
 * A group that had moved to an earlier copy falls back to its old offsets of the source, whose records may be deleted
 * by now. It begins at the log start then, since auto.offset.reset might skip the records that are left.
 */
export async function withinLog(
  { source }: Sides,
  departure: { isCopiedAgain(offset: PlacedOffset): boolean },
  offsets: readonly PlacedOffset[],
): Promise<readonly PlacedOffset[]> {
  const old = offsets.filter((each) => departure.isCopiedAgain(each) && !each.isPromoted);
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
  return new Map((await offsetsOf(here, name, false)).map((each) => [partitionKey(each), each.committed]));
}

/** For an offset that `isKept`. */
export function keptText({ topic, partition, committed }: PlacedOffset): string {
  return `it keeps an offset that was committed here, although the source has ${committed} in ${topic}-${partition}: delete the group here to get those of the source`;
}

/** Commits the offsets of the source where the group has none of its own. */
export async function writeOffsets<Change extends OffsetChange>(
  sides: Sides,
  name: GroupName,
  changes: readonly Change[],
): Promise<Written<Change>> {
  if (changes.length === 0) return { hasMembers: false, offsets: [] };
  if (name.isShare) return writeShareStarts(sides, name, changes);
  const linked = changes.map(({ topic, topicId, partition, offset, metadata = '', goesBack, isShort }) => {
    return { topic, topicId, partition, offset, metadata, goesBack, isShort };
  });
  const result = await sides.here.retry(async () => {
    const answer = await sides.commit(name.group, linked);
    const { errorCode } = answer;
    if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) throw new Error('a share group has its name here');
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NON_EMPTY_GROUP) throw new KafkaError(errorCode);
    return answer;
  });
  const { own, hasMembers = result.errorCode === ErrorCode.NON_EMPTY_GROUP } = result;
  if (own === undefined) return asFound(changes, await offsetsHere(sides, name), hasMembers);
  const offsets = changes.map((each, at) => written(each, own[at]!, hasMembers && each.isShort && own[at]! < 0));
  return { hasMembers, offsets };
}

/** Share groups do not tell copied start offsets from their own, so these only advance. */
async function writeShareStarts<Change extends OffsetChange>(
  { here }: Sides,
  name: GroupName,
  changes: readonly Change[],
): Promise<Written<Change>> {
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
  return asFound(changes, present, isRunning);
}

/** Where the coordinator does not tell which offsets are copied, all count as own that differ from those of the source. */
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
  const { offset, committed } = each;
  // A group that has passed the end of the copy at the source has read all records that both sides have.
  return { ...each, own, isAhead: own > offset && offset >= committed, isKept: own >= 0 && own < offset, isRefused };
}
