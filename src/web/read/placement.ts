import { beforeOpen, offsetCount, type ScanRange } from '../scan/index.ts';
import { restOf } from '../store/index.ts';
import { SHORT_OFFSETS } from './ranges.ts';
import { SHARE_OFFSETS_MIN, type Share } from './shares.ts';

/** Where the offsets of a read can be taken from parts. */
export interface Places<Result> {
  readonly ownId: number;
  /** The partitions that have a store on this node. */
  readonly own: ReadonlySet<number>;
  /** Whether other nodes may also take offsets that this one has, to use their cores. */
  readonly isDivided: boolean;
  /** For each partition: the nodes that have its parts, with the leader first. */
  nodes(): Promise<readonly (readonly number[])[]>;
  here(ranges: readonly ScanRange[]): Promise<readonly Share<Result>[]>;
  /** Undefined if that node does not answer. */
  there(nodeId: number, ranges: readonly ScanRange[]): Promise<readonly Share<Result>[] | undefined>;
}

/**
 * Reads each offset once: here if this node has its parts, and otherwise on the first of its replicas that answers.
 * The leaders share a large read.
 */
export async function readWhereStored<Result>(
  ranges: readonly ScanRange[],
  places: Places<Result>,
): Promise<readonly Share<Result>[]> {
  const { own, ownId, isDivided } = places;
  const isLarge = (some: readonly ScanRange[]): boolean => isDivided && offsetCount(some) >= SHARE_OFFSETS_MIN;
  const lacksMany = offsetCount(ranges.filter(({ partition }) => !own.has(partition))) > SHORT_OFFSETS;
  const nodes = lacksMany || isLarge(ranges) ? await places.nodes() : [];
  const byLeader = Map.groupBy(ranges, ({ partition }) => nodes[partition]?.[0]);
  const candidatesOf = ({ partition }: ScanRange): readonly number[] => {
    const all = nodes[partition] ?? [];
    if (!own.has(partition)) return lacksMany ? all.filter((id) => id !== ownId) : [];
    return all[0] !== ownId && isLarge(byLeader.get(all[0])!) ? all.slice(0, 1) : [];
  };
  const failed = new Set<number>();
  const read = async (some: readonly ScanRange[]): Promise<readonly Share<Result>[]> => {
    const groups = Map.groupBy(some, (range) => candidatesOf(range).find((id) => !failed.has(id)));
    const all = Array.from(groups, async ([nodeId, group]) => {
      if (nodeId === undefined) return places.here(group);
      // Only the user's own client can tell which records behind an open transaction are committed.
      const stable = beforeOpen(group).filter(({ from, to }) => from < to);
      const shares = await places.there(nodeId, stable);
      if (shares === undefined) {
        failed.add(nodeId);
        return read(group);
      }
      const open = group.flatMap((range) => restOf([range], beforeOpen([range])));
      return open.length === 0 ? shares : [...shares, { ranges: open, collected: undefined }];
    });
    return (await Promise.all(all)).flat();
  };
  return read(ranges);
}
