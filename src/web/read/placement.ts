import { beforeOpen, offsetCount, type ScanRange } from '../scan/index.ts';
import { restOf } from '../store/index.ts';
import { rounds, SHORT_OFFSETS } from './ranges.ts';
import { SHARE_OFFSETS_MIN, type Share } from './shares.ts';

/** Fewer unread offsets are scanned, which costs less than to ask another node. */
export const PASSED_OFFSETS_MIN = 20_000;
/** The gaps of one partition that a node passes on, since each is a read of its own. Further ones are scanned. */
const PASSED_ROUNDS_MAX = 8;

/** Where the offsets of a read can be taken from parts. */
export interface Places<Result> {
  readonly ownId: number;
  /** The partitions that have a store on this node. */
  readonly own: ReadonlySet<number>;
  /** Set if other nodes may also take offsets that this one has, to use their cores. See TopicRead. */
  readonly mayShare: ((results: readonly Result[]) => boolean) | undefined;
  /** For each partition: the nodes that have its parts, with the leader first. */
  nodes(): Promise<readonly (readonly number[])[]>;
  here(ranges: readonly ScanRange[], isDivided: boolean): Promise<readonly Share<Result>[]>;
  /** Undefined if that node does not answer. */
  there(
    nodeId: number,
    ranges: readonly ScanRange[],
    isDivided: boolean,
  ): Promise<readonly Share<Result>[] | undefined>;
}

/**
 * Reads each offset once: here if this node has its parts, and otherwise on the first of its replicas that has them and
 * answers. The leaders share a large read.
 */
export async function readWhereStored<Result>(
  ranges: readonly ScanRange[],
  places: Places<Result>,
): Promise<readonly Share<Result>[]> {
  const { mayShare } = places;
  const shares = await readOnce(ranges, places, mayShare !== undefined);
  const results = shares.flatMap(({ collected }) => (collected ? [collected.result] : []));
  return results.length > 1 && mayShare?.(results) === false ? readOnce(ranges, places, false) : shares;
}

async function readOnce<Result>(
  ranges: readonly ScanRange[],
  places: Places<Result>,
  isDivided: boolean,
): Promise<readonly Share<Result>[]> {
  const { own, ownId } = places;
  const isLarge = (some: readonly ScanRange[]): boolean => isDivided && offsetCount(some) >= SHARE_OFFSETS_MIN;
  const lacksMany = offsetCount(ranges.filter(({ partition }) => !own.has(partition))) > SHORT_OFFSETS;
  let asked = lacksMany || isLarge(ranges) ? places.nodes() : undefined;
  let nodes = (await asked) ?? [];
  const byLeader = Map.groupBy(ranges, ({ partition }) => nodes[partition]?.[0]);
  const candidatesOf = ({ partition }: ScanRange): readonly number[] => {
    const all = nodes[partition] ?? [];
    const others = all.filter((id) => id !== ownId);
    if (!own.has(partition)) return lacksMany ? [...others, ownId] : [ownId];
    const isShared = all[0] !== undefined && isLarge(byLeader.get(all[0]) ?? []);
    return isShared ? [all[0]!, ownId, ...others] : [ownId, ...others];
  };
  // Only the user's own client can tell which records behind an open transaction are committed.
  const openIn = (some: readonly ScanRange[]): ScanRange[] => restOf(some, beforeOpen(some));
  const failed = new Set<number>();
  const read = async (some: readonly ScanRange[], tried: readonly number[]): Promise<readonly Share<Result>[]> => {
    const groups = Map.groupBy(some, (range) =>
      candidatesOf(range).find((id) => !failed.has(id) && !tried.includes(id)),
    );
    const all = Array.from(groups, async ([nodeId, group]): Promise<readonly Share<Result>[]> => {
      if (nodeId === undefined) return [{ ranges: group, collected: undefined }];
      const stable = beforeOpen(group).filter(({ from, to }) => from < to);
      const shares = await (nodeId === ownId ? places.here(group, isDivided) : places.there(nodeId, stable, isDivided));
      if (shares === undefined) {
        failed.add(nodeId);
        return read(group, tried);
      }
      const open = openIn(group);
      const unread = shares.flatMap((share) => share.collected?.unindexed ?? share.ranges);
      const passed = rounds(restOf(unread, open))
        .filter((round) => offsetCount(round) >= PASSED_OFFSETS_MIN)
        .slice(0, PASSED_ROUNDS_MAX);
      const held = nodeId === ownId || open.length === 0 ? [] : [{ ranges: open, collected: undefined }];
      if (passed.length === 0) return [...shares, ...held];
      asked ??= places.nodes();
      nodes = await asked;
      const further = await Promise.all(passed.map((round) => read(round, [...tried, nodeId])));
      return [...shares.map((share) => without(share, passed.flat())), ...held, ...further.flat()];
    });
    return (await Promise.all(all)).flat();
  };
  return read(ranges, []);
}

/** Takes unread offsets from a share, so that they are not scanned too. */
function without<Result>({ ranges, collected }: Share<Result>, passed: readonly ScanRange[]): Share<Result> {
  return {
    ranges: restOf(ranges, passed),
    collected: collected && {
      ...collected,
      rest: restOf(collected.rest, passed),
      unindexed: restOf(collected.unindexed, passed),
    },
  };
}
