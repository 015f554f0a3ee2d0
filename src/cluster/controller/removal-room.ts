import type { NodeId } from '../../raft/index.ts';
import { increase } from '../balance/layout.ts';
import type { Survey } from '../balance/survey.ts';

/** The room that nodes have for the replicas of a node that is being removed, as of a survey and the moves since. */
export class RemovalRoom {
  readonly #ownerOf: (member: NodeId) => NodeId;
  readonly #sizes: ReadonlyMap<string, number>;
  /** Bytes above the reserve, by node. A node without an entry has room for everything. */
  readonly #left: Map<NodeId, number>;
  readonly conditionOf: Survey['conditionOf'];

  constructor({ partitions, disks, ownerOf, conditionOf }: Survey) {
    this.conditionOf = conditionOf;
    this.#ownerOf = ownerOf;
    this.#sizes = new Map(partitions.map(({ topic, partition, sizeBytes }) => [`${topic}/${partition}`, sizeBytes]));
    this.#left = new Map([...disks].map(([node, { freeBytes, reserveBytes }]) => [node, freeBytes - reserveBytes]));
  }

  fits(topic: string, partition: number, member: NodeId): boolean {
    return this.#sizeOf(topic, partition) <= (this.#left.get(this.#ownerOf(member)) ?? Number.POSITIVE_INFINITY);
  }

  take(topic: string, partition: number, member: NodeId): void {
    const node = this.#ownerOf(member);
    if (this.#left.has(node)) increase(this.#left, node, -this.#sizeOf(topic, partition));
  }

  #sizeOf(topic: string, partition: number): number {
    return this.#sizes.get(`${topic}/${partition}`) ?? 0;
  }
}
