import { sameOrder, without } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { byLoad, type Draft, Layout, type LayoutInput, type PlanPartition } from './layout.ts';
import { spreadLeaders } from './leaders.ts';

/** Two members are even if their bytes differ by at most this share of the average. */
const TOLERANCE = 0.1;
/** A replica moves only if the difference is this many times its size; otherwise the members would just swap roles. */
const GAP_FACTOR = 1.5;

export interface PlanInput extends LayoutInput {
  readonly partitions: readonly PlanPartition[];
  /** Members whose replicas are replaced. Replicas on those that are neither here nor in `members` stay. */
  readonly gone: ReadonlySet<NodeId>;
  /** Adds replicas to partitions that have fewer than this. */
  readonly replicationFactor?: number | undefined;
  /** Only adds the replicas that are missing. */
  readonly isRepairOnly?: boolean;
}

export interface Plan {
  /** The replicas of each partition, in the order of the input; the input's own array if nothing changes. */
  readonly replicas: readonly (readonly NodeId[])[];
  /** Positions of the partitions that keep a replica on a member that is gone, or stay below the replication factor. */
  readonly incomplete: readonly number[];
}

/** Yields between small pieces of work, so that the caller can let the event loop run. */
export type Work<Result = void> = Generator<void, Result>;

/**
 * Plans where replicas and preferred leaders should be, with few moves. Missing replicas come first. The other stages
 * run only if all replicas are then on usable members: racks, full disks, bytes, number of replicas, and leaders. No
 * stage undoes an earlier one. Pure; a plan for the result contains no changes.
 */
export function* planLayout(input: PlanInput): Work<Plan> {
  const layout = new Layout(input);
  for (const partition of input.partitions) {
    layout.include(partition);
    yield;
  }
  const { drafts } = layout;
  const incomplete: number[] = [];
  let isWhole = true;
  for (const [at, draft] of drafts.entries()) {
    if (!repair(layout, draft, input)) incomplete.push(at);
    isWhole &&= draft.replicas.every((member) => layout.counts.has(member));
    yield;
  }
  if (isWhole && input.isRepairOnly !== true) yield* balance(layout);
  const planned = ({ source, replicas }: Draft): readonly NodeId[] =>
    sameOrder(source.replicas, replicas) ? source.replicas : replicas;
  return { replicas: drafts.map(planned), incomplete };
}

/** Returns whether the partition has all its replicas afterwards. */
function repair(layout: Layout, draft: Draft, { gone, replicationFactor = 0 }: PlanInput): boolean {
  const { replicas, source } = draft;
  const placeFor = (others: readonly NodeId[]): NodeId | undefined =>
    source.freedom === 'none' ? undefined : layout.placeFor(draft, others);
  for (const from of replicas.filter((member) => isLost(source, member, gone))) {
    const to = placeFor(without(replicas, [from]));
    if (to !== undefined) layout.move(draft, from, to);
  }
  while (replicas.length < Math.max(replicationFactor, source.replicasMin ?? 0)) {
    const to = placeFor(replicas);
    if (to === undefined) return false;
    layout.add(draft, to);
  }
  return !replicas.some((member) => isLost(source, member, gone));
}

/** Whether a repair replaces the replica on this member. */
export function isLost({ stuck }: PlanPartition, member: NodeId, gone: ReadonlySet<NodeId>): boolean {
  return gone.has(member) || stuck?.includes(member) === true;
}

function* balance(layout: Layout): Work {
  const movable = layout.drafts.filter(({ source }) => source.freedom === 'any');
  const large = mixed(movable.filter(({ weight }) => weight > 0));
  const small = movable.filter(({ weight }) => weight === 0);
  if (layout.ids.every((member) => layout.rackOf(member) !== null)) yield* spreadOverRacks(layout, movable);
  yield* relieveFullDisks(layout, large);
  const averageBytes = [...layout.bytes.values()].reduce((sum, bytes) => sum + bytes, 0) / layout.ids.length;
  yield* level(layout, large, {
    loads: layout.bytes,
    gapMax: averageBytes * TOLERANCE,
    isWorthwhile: ({ weight }, gap) => weight * GAP_FACTOR <= gap,
  });
  yield* level(layout, small, {
    loads: layout.counts,
    gapMax: 1,
    // Small partitions grow, so they do not leave a disk with room for one without.
    isWorthwhile: (_draft, _gap, from, to) => layout.roomOf(to) > 0 || layout.roomOf(from) <= 0,
  });
  yield* spreadLeaders(layout);
}

/** A fixed order that mixes the topics, so that a member gets a part of each. */
function mixed(drafts: readonly Draft[]): readonly Draft[] {
  return drafts
    .map((draft, at) => ({ draft, rank: Math.imul(at, 0x9e3779b1) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ draft }) => draft);
}

/** Moves replicas that share a rack to one without a replica, as after a repair during the loss of a rack. */
function* spreadOverRacks(layout: Layout, drafts: readonly Draft[]): Work {
  for (const draft of drafts) {
    const { replicas, weight } = draft;
    for (const from of replicas.toReversed()) {
      if (layout.addsRack(without(replicas, [from]), from)) continue;
      const to = byLoad(weight === 0 ? layout.counts : layout.bytes).find(
        (member) => layout.addsRack(replicas, member) && layout.mayMove(draft, from, member),
      );
      if (to !== undefined) layout.move(draft, from, to);
    }
    yield;
  }
}

function* relieveFullDisks(layout: Layout, drafts: readonly Draft[]): Work {
  for (const draft of drafts) {
    for (const from of draft.replicas.filter((member) => layout.isFull(member))) {
      const to = byLoad(layout.bytes).find((member) => layout.mayMove(draft, from, member));
      if (to !== undefined) layout.move(draft, from, to);
    }
    yield;
  }
}

interface Measure {
  readonly loads: ReadonlyMap<NodeId, number>;
  /** Members whose loads differ by at most this are even. */
  readonly gapMax: number;
  readonly isWorthwhile: (draft: Draft, gap: number, from: NodeId, to: NodeId) => boolean;
}

/** The replicas that a member can give away, and for each receiver how many of them were considered. */
interface Stock {
  readonly drafts: Draft[];
  readonly seen: Map<NodeId, number>;
}

/**
 * Moves replicas from members with a high load to those with a low one. Every move brings two members closer together,
 * so this ends. A pass considers each replica once for each receiver.
 */
function* level(layout: Layout, drafts: readonly Draft[], measure: Measure): Work {
  for (;;) {
    const stocks = new Map<NodeId, Stock>(layout.ids.map((member) => [member, { drafts: [], seen: new Map() }]));
    // Followers come first, since clients notice the move of a leader.
    for (const draft of drafts) {
      for (const member of draft.replicas.slice(1)) stocks.get(member)!.drafts.push(draft);
      yield;
    }
    for (const draft of drafts) stocks.get(draft.replicas[0]!)!.drafts.push(draft);
    let moves = 0;
    while (yield* moveOne(layout, stocks, measure)) moves++;
    if (moves === 0) return;
  }
}

/** Returns false if no replica can move. */
function* moveOne(layout: Layout, stocks: ReadonlyMap<NodeId, Stock>, measure: Measure): Work<boolean> {
  const { loads, gapMax, isWorthwhile } = measure;
  const members = byLoad(loads);
  for (const from of members.toReversed()) {
    const { drafts, seen } = stocks.get(from)!;
    for (const to of members) {
      const gap = loads.get(from)! - loads.get(to)!;
      if (gap <= gapMax) break;
      let at = seen.get(to) ?? 0;
      if (at === drafts.length) continue;
      const fits = (draft: Draft): boolean => isWorthwhile(draft, gap, from, to) && layout.mayMove(draft, from, to);
      while (at < drafts.length && !fits(drafts[at]!)) at++;
      seen.set(to, at);
      yield;
      if (at === drafts.length) continue;
      layout.move(drafts[at]!, from, to);
      return true;
    }
  }
  return false;
}
