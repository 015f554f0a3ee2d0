import type { LogId } from '../log/index.ts';
import type { GroupId } from '../transport/index.ts';
import type { RaftPartition } from './raft-partition.ts';

type Partitions = Map<string, (RaftPartition | undefined)[]>;

/** The open partitions of a node: by topic name for clients, by topic id for Raft. */
export class ReplicaDirectory {
  readonly #byName: Partitions = new Map();
  readonly #byId: Partitions = new Map();

  get(topic: string, partition: number): RaftPartition | undefined {
    return this.#byName.get(topic)?.[partition];
  }

  find({ topicId, partition }: GroupId): RaftPartition | undefined {
    return this.#byId.get(topicId)?.[partition];
  }

  ofTopic(topic: string): Iterable<RaftPartition> {
    return (this.#byName.get(topic) ?? []).filter((partition) => partition !== undefined);
  }

  *all(): Iterable<RaftPartition> {
    for (const partitions of this.#byName.values()) {
      for (const partition of partitions) if (partition !== undefined) yield partition;
    }
  }

  add(partition: RaftPartition): void {
    put(this.#byName, partition.topic, partition);
    put(this.#byId, partition.topicId, partition);
  }

  /** Removes and returns the partition; undefined if it is not open. */
  remove(id: LogId): RaftPartition | undefined {
    const partition = this.get(id.topic, id.partition);
    if (partition?.topicId !== id.topicId) return undefined;
    remove(this.#byName, id.topic, id.partition);
    remove(this.#byId, id.topicId, id.partition);
    return partition;
  }
}

function put(map: Partitions, key: string, partition: RaftPartition): void {
  const partitions = map.get(key) ?? [];
  partitions[partition.partition] = partition;
  map.set(key, partitions);
}

function remove(map: Partitions, key: string, at: number): void {
  const partitions = map.get(key)!;
  partitions[at] = undefined;
  while (partitions.length > 0 && partitions.at(-1) === undefined) partitions.pop();
  if (partitions.length === 0) map.delete(key);
}
