import { type DiskStatus, isRefusingRecords } from '../../base/index.ts';
import type { PlacementNode } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';

/** Partitions below this size cost next to nothing to copy. They are spread by number, larger ones by bytes. */
const SMALL_BYTES = 1 << 20;
/** Balancing leaves this much of a disk free: a share of its size, or a multiple of its reserve if that is more. */
const AFTER_BALANCING: Headroom = { share: 0.2, reserves: 2 };
/**
 * Repairs leave this much free, and replicas move away from a disk with less. The distance from `AFTER_BALANCING` keeps
 * them from coming back.
 */
const AT_LEAST: Headroom = { share: 0.15, reserves: 1.5 };

interface Headroom {
  readonly share: number;
  readonly reserves: number;
}

export type PlanDisk = Pick<DiskStatus, 'state' | 'totalBytes' | 'freeBytes' | 'reserveBytes'>;

/** What a plan may do with a partition: anything, only add replicas that are missing, or nothing. */
export type Freedom = 'any' | 'repair' | 'none';

export interface PlanPartition {
  /** The preferred leader first. */
  readonly replicas: readonly NodeId[];
  /** Size of a replica on a node's disk, without what only the object store has. */
  readonly sizeBytes: number;
  readonly freedom: Freedom;
  /** A repair adds replicas up to this number. */
  readonly replicasMin?: number;
  /** New replicas of a repair whose disks have no room. They are replaced like those on members that are gone. */
  readonly stuck?: readonly NodeId[];
  /** Members to which balancing must not move a replica. */
  readonly avoid?: readonly NodeId[];
  /** Whether the member may get a replica beside `others`, also in a repair. */
  readonly mayTake?: (member: NodeId, others: readonly NodeId[]) => boolean;
}

export interface LayoutInput {
  /** The members that can take replicas. */
  readonly members: readonly PlacementNode[];
  /** The node that an event loop belongs to. */
  readonly ownerOf: (member: NodeId) => NodeId;
  /** By node. A node without an entry has room for everything. */
  readonly disks: ReadonlyMap<NodeId, PlanDisk>;
}

/** A partition and its planned replicas. */
export interface Draft {
  readonly source: PlanPartition;
  readonly replicas: NodeId[];
  /** The size in bytes; 0 for a small partition. */
  readonly weight: number;
}

/** A plan in progress: the replicas of each partition, and what follows from them for members and disks. */
export class Layout {
  /** The members that can take replicas, by id. */
  readonly ids: readonly NodeId[];
  readonly drafts: Draft[] = [];
  /** Sum of the weights on each member. */
  readonly bytes = new Map<NodeId, number>();
  /** Number of replicas on each member. */
  readonly counts = new Map<NodeId, number>();
  readonly #input: LayoutInput;
  readonly #racks: ReadonlyMap<NodeId, string | null>;
  /** Bytes by node. Those that leave make no room for others, since a replica is deleted only after its move. */
  readonly #arriving = new Map<NodeId, number>();
  readonly #leaving = new Map<NodeId, number>();

  constructor(input: LayoutInput) {
    this.#input = input;
    this.ids = input.members.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    this.#racks = new Map(input.members.map(({ nodeId, rack }) => [nodeId, rack]));
    for (const id of this.ids) {
      this.bytes.set(id, 0);
      this.counts.set(id, 0);
    }
  }

  include(source: PlanPartition): void {
    const weight = source.sizeBytes < SMALL_BYTES ? 0 : source.sizeBytes;
    const draft = { source, replicas: [...source.replicas], weight };
    this.drafts.push(draft);
    for (const member of draft.replicas) this.#count(draft, member, 1);
  }

  rackOf(member: NodeId): string | null {
    return this.#racks.get(member) ?? null;
  }

  /** Bytes that balancing may still put on the member's disk; negative if it is above the limit. */
  roomOf(member: NodeId): number {
    return this.#roomAbove(AFTER_BALANCING, member);
  }

  /** Whether the member's disk stays too full with the moves so far. */
  isFull(member: NodeId): boolean {
    return this.#roomAbove(AT_LEAST, member) + (this.#leaving.get(this.#input.ownerOf(member)) ?? 0) < 0;
  }

  /** Whether the member refuses records, so that it must get neither a replica, however small, nor a leadership. */
  isAtReserve(member: NodeId): boolean {
    return isRefusingRecords(this.#input.disks.get(this.#input.ownerOf(member))?.state ?? 'ok');
  }

  /** Whether balancing may move this replica: to another node, if that has room and the partition loses no rack. */
  mayMove({ source, replicas, weight }: Draft, from: NodeId, to: NodeId): boolean {
    if (!replicas.includes(from) || replicas.includes(to) || source.avoid?.includes(to) === true) return false;
    if (this.isAtReserve(to) || (weight > 0 && weight > this.roomOf(to))) return false;
    const others = replicas.filter((member) => member !== from);
    if (sharesNode(others, to, this.#input.ownerOf) || source.mayTake?.(to, others) === false) return false;
    return this.addsRack(others, to) || !this.addsRack(others, from);
  }

  /** Whether the member is in a rack in which none of `replicas` is. */
  addsRack(replicas: readonly NodeId[], member: NodeId): boolean {
    const rack = this.rackOf(member);
    return rack !== null && !replicas.some((replica) => this.rackOf(replica) === rack);
  }

  /** The best member for a replica that is missing beside `others`; undefined if none has room for it. */
  placeFor({ source, weight }: Draft, others: readonly NodeId[]): NodeId | undefined {
    const { members, ownerOf } = this.#input;
    const hasRoom = (member: NodeId): boolean =>
      !this.isAtReserve(member) && (weight === 0 || weight <= this.#roomAbove(AT_LEAST, member));
    const usable = members.filter(
      ({ nodeId }) => others.includes(nodeId) || (hasRoom(nodeId) && source.mayTake?.(nodeId, others) !== false),
    );
    return nodeForReplica(usable, others, weight === 0 ? this.counts : this.bytes, ownerOf);
  }

  add(draft: Draft, member: NodeId): void {
    draft.replicas.push(member);
    this.#arrive(draft, member);
  }

  move(draft: Draft, from: NodeId, to: NodeId): void {
    draft.replicas[draft.replicas.indexOf(from)] = to;
    this.#count(draft, from, -1);
    increase(this.#leaving, this.#input.ownerOf(from), draft.weight);
    this.#arrive(draft, to);
  }

  #arrive(draft: Draft, member: NodeId): void {
    this.#count(draft, member, 1);
    increase(this.#arriving, this.#input.ownerOf(member), draft.weight);
  }

  #count({ weight }: Draft, member: NodeId, change: 1 | -1): void {
    if (!this.counts.has(member)) return;
    increase(this.counts, member, change);
    increase(this.bytes, member, change * weight);
  }

  #roomAbove({ share, reserves }: Headroom, member: NodeId): number {
    const owner = this.#input.ownerOf(member);
    const disk = this.#input.disks.get(owner);
    if (disk === undefined) return Number.POSITIVE_INFINITY;
    const headroomBytes = Math.max(disk.totalBytes * share, disk.reserveBytes * reserves);
    return disk.freeBytes - headroomBytes - (this.#arriving.get(owner) ?? 0);
  }
}

/**
 * Returns the best member for one more replica: in a rack without one if possible, then the one with the least load.
 * Undefined if all nodes have one.
 */
export function nodeForReplica(
  members: readonly PlacementNode[],
  replicas: readonly NodeId[],
  loads: ReadonlyMap<NodeId, number>,
  ownerOf: (member: NodeId) => NodeId,
): NodeId | undefined {
  const racks = members.filter(({ nodeId }) => replicas.includes(nodeId)).map(({ rack }) => rack);
  const rackRank = ({ rack }: PlacementNode): number => (rack === null || racks.includes(rack) ? 1 : 0);
  const load = ({ nodeId }: PlacementNode): number => loads.get(nodeId) ?? 0;
  const isBetter = (a: PlacementNode, b: PlacementNode): boolean =>
    (rackRank(a) - rackRank(b) || load(a) - load(b) || a.nodeId - b.nodeId) < 0;
  const free = members.filter(({ nodeId }) => !sharesNode(replicas, nodeId, ownerOf));
  return free.length === 0 ? undefined : free.reduce((best, each) => (isBetter(each, best) ? each : best)).nodeId;
}

/** Whether one of the replicas is on this event loop or another one of its node. */
function sharesNode(replicas: readonly NodeId[], member: NodeId, ownerOf: (member: NodeId) => NodeId): boolean {
  const owner = ownerOf(member);
  return replicas.some((replica) => ownerOf(replica) === owner);
}

export function increase(totals: Map<NodeId, number>, member: NodeId, change: number): void {
  totals.set(member, (totals.get(member) ?? 0) + change);
}

/** The members from the lowest load to the highest. */
export function byLoad(loads: ReadonlyMap<NodeId, number>): readonly NodeId[] {
  return [...loads.keys()].sort((a, b) => loads.get(a)! - loads.get(b)! || a - b);
}
