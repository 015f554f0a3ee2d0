import type { Uuid } from '../../../../base/index.ts';
import type { PartitionsByTopic } from '../../records/assignment.ts';

export interface ShareSubscriber {
  readonly memberId: string;
  /** The existing topics to which the member is subscribed. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The member's previous target assignment. */
  readonly previous: PartitionsByTopic;
}

interface Partition {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The number of members that consume it. */
  sharers: number;
}

interface Consumer {
  readonly member: ShareSubscriber;
  readonly target: Map<Uuid, Set<number>>;
  /** The number of partitions in `target`. */
  load: number;
  /** How many more partitions it takes in this round. */
  room: number;
}

/**
 * The assignor `simple` of KIP-932: all members are used and all partitions are consumed. With more members than
 * partitions, several members share each partition. Members get equal numbers of partitions, and keep what they have as
 * far as that allows. With different subscriptions, this is so for each topic among its subscribers.
 */
export function assignShares(
  members: readonly ShareSubscriber[],
  partitionsOf: (topicId: Uuid) => readonly number[],
): Map<string, PartitionsByTopic> {
  const consumers = members.map((member): Consumer => ({ member, target: new Map(), load: 0, room: 0 }));
  const topicIds = new Set(members.flatMap((member) => [...member.topicIds]));
  const partitions = (topicId: Uuid): Partition[] =>
    partitionsOf(topicId).map((partition) => ({ topicId, partition, sharers: 0 }));
  if (members.every((member) => member.topicIds.size === topicIds.size)) {
    balance(consumers, [...topicIds].flatMap(partitions));
  } else {
    for (const topicId of topicIds) {
      balance(
        consumers.filter(({ member }) => member.topicIds.has(topicId)),
        partitions(topicId),
      );
    }
  }
  return new Map(consumers.map(({ member, target }) => [member.memberId, sorted(target)]));
}

/** Divides partitions among members that can all consume any of them. */
function balance(consumers: readonly Consumer[], partitions: readonly Partition[]): void {
  if (consumers.length === 0 || partitions.length === 0) return;
  const sharersMax = Math.ceil(consumers.length / partitions.length);
  const places = sharersMax * partitions.length;
  keepPrevious(consumers, partitions, sharersMax, places);
  const open = consumers.filter(({ room }) => room > 0);
  let next = 0;
  // Every partition gets its first member before any gets a second one.
  for (let sharers = 1; sharers <= sharersMax; sharers++) {
    for (const partition of partitions) {
      if (partition.sharers >= sharers) continue;
      // If all that have room consume it already, it stays with fewer members.
      for (let tried = 0; tried < open.length; tried++) {
        next %= open.length;
        const consumer = open[next]!;
        if (consumer.target.get(partition.topicId)?.has(partition.partition) === true) {
          next += 1;
          continue;
        }
        take(consumer, partition);
        if (consumer.room === 0) open.splice(next, 1);
        else next += 1;
        break;
      }
    }
  }
}

/**
 * Sets how many partitions each member takes, and gives it those that it had, up to that number. If the assignments
 * cannot be divided evenly, members with few partitions of other topics get one more, and of these the ones that had
 * more.
 */
function keepPrevious(
  consumers: readonly Consumer[],
  partitions: readonly Partition[],
  sharersMax: number,
  places: number,
): void {
  const known = new Map(partitions.map((each) => [`${each.topicId}/${each.partition}`, each]));
  const ranked = consumers.map((consumer) => {
    const names = [...consumer.member.previous].flatMap(([topicId, numbers]) =>
      numbers.map((each) => `${topicId}/${each}`),
    );
    return { consumer, had: names.flatMap((name) => known.get(name) ?? []) };
  });
  ranked.sort((a, b) => a.consumer.load - b.consumer.load || b.had.length - a.had.length);
  for (const [rank, { consumer, had }] of ranked.entries()) {
    consumer.room = Math.floor(places / consumers.length) + (rank < places % consumers.length ? 1 : 0);
    for (const partition of had) if (consumer.room > 0 && partition.sharers < sharersMax) take(consumer, partition);
  }
}

function take(consumer: Consumer, partition: Partition): void {
  const { topicId } = partition;
  const numbers = consumer.target.get(topicId);
  if (numbers === undefined) consumer.target.set(topicId, new Set([partition.partition]));
  else numbers.add(partition.partition);
  consumer.load += 1;
  consumer.room -= 1;
  partition.sharers += 1;
}

function sorted(target: ReadonlyMap<Uuid, ReadonlySet<number>>): PartitionsByTopic {
  return new Map([...target].map(([topicId, numbers]) => [topicId, [...numbers].sort((a, b) => a - b)]));
}
