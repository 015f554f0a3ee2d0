import { runInSteps, type Uuid } from '../../base/index.ts';
import { ErrorCode, lagOf } from '../../protocol/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import type { GroupCore } from './core/index.ts';
import type { GroupRuntime } from './group-definition.ts';
import type { ShareStates } from './share-states.ts';
import type { MetadataTopics } from './topics.ts';

/** Timestamps of ListOffsets. */
const LATEST = -1;
const EARLIEST = -2;
/** The state of a share partition has to be requested from its coordinator. */
const SHARE_PARTITION_COST = 10;

/** Sums over the partitions of a topic. */
export interface TopicLag {
  readonly topic: string;
  /** Without the partitions whose lag is unknown. */
  readonly lag: number;
  /** Of the committed offsets, plus what a share group has finished beyond them; without one, the first offset counts. */
  readonly committed: number;
  readonly end: number;
  /** The partitions with lag, and their part of `committed`. */
  readonly behind: readonly { readonly partition: number; readonly offset: number }[];
}

/** Groups that do not fit are left out completely, those without members first. */
export interface LagLimits {
  /** Of all groups together. */
  readonly topicsMax: number;
  readonly partitionsMax: number;
  readonly topicsPerGroupMax: number;
}

interface Sources {
  readonly runtime: GroupRuntime;
  readonly topics: MetadataTopics;
  readonly shareStates: ShareStates;
}

interface Position {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  offset: number | undefined;
  /** Records after `offset` that a share group has finished. */
  finished: number;
}

interface ChosenGroup {
  readonly group: string;
  readonly isShare: boolean;
  readonly positions: readonly Position[];
}

/** The lag of the groups that this node coordinates, by group. A group is missing if one of its offsets is not known now. */
export async function measureLags(
  sources: Sources,
  replicas: Pick<PartitionDirectory, 'get'>,
  limits: LagLimits,
): Promise<Map<string, readonly TopicLag[]>> {
  const { runtime, shareStates } = sources;
  const chosen: ChosenGroup[] = [];
  await runInSteps(runtime.clock, chooseGroups(sources, limits, chosen));
  const isKnown = await Promise.all(chosen.map((each) => !each.isShare || readShareStates(shareStates, each)));
  const groups = chosen.filter((_, at) => isKnown[at]);
  const positions = groups.flatMap((each) => each.positions);
  const offsetsOf = async (wanted: readonly Position[], timestamp: number): Promise<Map<string, number>> => {
    const found = new Map<string, number>();
    const elsewhere = new Map<string, Position>();
    function* readReplicas(): Iterable<void> {
      for (const each of wanted) {
        const status = replicas.get(each.topic, each.partition)?.status;
        // A follower may be far behind.
        if (status?.isLeader === true && status.failure === undefined)
          found.set(keyOf(each), timestamp === LATEST ? status.highWatermark : status.logStartOffset);
        else elsewhere.set(keyOf(each), each);
        yield;
      }
    }
    await runInSteps(runtime.clock, readReplicas());
    for (const [key, offset] of await shareStates.endOffsets([...elsewhere.values()], timestamp))
      found.set(key, offset);
    return found;
  };
  const uncommitted = positions.filter(({ offset }) => offset === undefined);
  const [ends, starts] = await Promise.all([offsetsOf(positions, LATEST), offsetsOf(uncommitted, EARLIEST)]);
  const lags = new Map<string, readonly TopicLag[]>();
  function* addUp(): Iterable<void> {
    for (const each of groups) {
      const sums = sumsOf(each, starts, ends);
      if (sums !== undefined) lags.set(each.group, sums);
      yield;
    }
  }
  await runInSteps(runtime.clock, addUp());
  return lags;
}

/** Whether this node would coordinate the group, and does not have it. */
export function isDeletedGroup({ runtime }: Pick<Sources, 'runtime'>, group: string): boolean {
  const index = runtime.partitionFor(group);
  return runtime.serving().some(({ core, partition }) => partition.partition === index && !core.groups.has(group));
}

function* chooseGroups({ runtime, topics }: Sources, limits: LagLimits, chosen: ChosenGroup[]): Iterable<void> {
  let { topicsMax: topicsLeft, partitionsMax: partitionsLeft } = limits;
  for (const hasMembers of [true, false])
    for (const { core } of runtime.serving())
      for (const [group, { kind, members }] of core.groups) {
        if (topicsLeft === 0 || partitionsLeft === 0) return;
        yield;
        if (members.size > 0 !== hasMembers) continue;
        const read = topicsRead(core, group).flatMap((name) => topics.byName(name) ?? []);
        const isShare = kind === 'share';
        const partitions = read.reduce((sum, { partitionCount }) => sum + partitionCount, 0);
        const cost = isShare ? partitions * SHARE_PARTITION_COST : partitions;
        if (cost === 0 || cost > partitionsLeft || read.length > Math.min(topicsLeft, limits.topicsPerGroupMax))
          continue;
        topicsLeft -= read.length;
        partitionsLeft -= cost;
        const positions = read.flatMap(({ name: topic, id: topicId, partitionCount }) =>
          Array.from({ length: partitionCount }, (_, partition): Position => {
            const committed = core.offsets.get(group, topic, partition)?.offset ?? -1;
            return { topic, topicId, partition, offset: committed < 0 ? undefined : committed, finished: 0 };
          }),
        );
        chosen.push({ group, isShare, positions });
      }
}

/** Those with offsets, and those that the members subscribe to. */
function topicsRead(core: GroupCore, groupId: string): string[] {
  const group = core.groups.get(groupId);
  if (group === undefined) return [];
  if (group.kind === 'share') return [...group.states.initialized.values()].map(({ name }) => name);
  return [...new Set([...core.offsets.topicsOf(groupId), ...group.subscribedTopics])];
}

/** Fills in the positions. Resolves with false if a state cannot be read now. */
async function readShareStates({ client }: ShareStates, { group, positions }: ChosenGroup): Promise<boolean> {
  const read = positions.map(async (position) => {
    const { topicId, partition } = position;
    const { errorCode, startOffset, deliveryCompleteCount } = await client.summarize({
      groupId: group,
      topicId,
      partition,
    });
    if (startOffset >= 0) position.offset = startOffset;
    position.finished = Math.max(0, deliveryCompleteCount);
    return errorCode === ErrorCode.NONE;
  });
  return (await Promise.all(read)).every(Boolean);
}

function sumsOf(
  { positions }: ChosenGroup,
  starts: ReadonlyMap<string, number>,
  ends: ReadonlyMap<string, number>,
): TopicLag[] | undefined {
  const sums = new Map<
    string,
    { topic: string; lag: number; committed: number; end: number; behind: TopicLag['behind'][number][] }
  >();
  for (const position of positions) {
    const { topic, partition, offset, finished } = position;
    const [from, end] = [offset ?? starts.get(keyOf(position)), ends.get(keyOf(position))];
    if (from === undefined || end === undefined) return undefined;
    const sum = sums.getOrInsertComputed(topic, () => ({ topic, lag: 0, committed: 0, end: 0, behind: [] }));
    const lag = lagOf(offset === undefined ? null : offset + finished, end) ?? 0;
    if (lag > 0) sum.behind.push({ partition, offset: from + finished });
    sum.lag += lag;
    sum.committed += from + finished;
    sum.end += end;
  }
  return [...sums.values()];
}

function keyOf({ topic, partition }: Position): string {
  return `${topic}/${partition}`;
}
