import type { RemoteHead } from '../../log/index.ts';
import type { Controller } from '../../metadata/index.ts';
import type { Server } from '../server.ts';
import type { PartitionName } from './clients/partition-items.ts';

interface Highest {
  readonly epoch: number;
  readonly partitions: number;
}

/**
 * Lets a topic begin above the leader epochs that its name had in earlier tests. Clients ignore metadata with a lower
 * epoch, and learn from a higher one that the records behind their position are gone (KIP-320).
 */
export class Epochs {
  readonly #ofEarlierTests = new Map<string, Highest>();
  readonly #ofThisTest = new Map<string, Highest>();

  /** To be called before a topic is deleted. */
  note(name: string, servers: readonly Server[]): void {
    let { epoch, partitions } = this.#ofThisTest.get(name) ?? this.#ofEarlierTests.get(name) ?? NONE;
    for (const server of servers)
      for (const { partition, leaderEpoch } of server.parts.node.metadata.topic(name)?.partitions ?? []) {
        epoch = Math.max(epoch, leaderEpoch, server.partitions.get(name, partition)?.status.leaderEpoch ?? 0);
        partitions = Math.max(partitions, partition + 1);
      }
    this.#ofThisTest.set(name, { epoch, partitions });
  }

  nextTest(): void {
    for (const [name, highest] of this.#ofThisTest) this.#ofEarlierTests.set(name, highest);
    this.#ofThisTest.clear();
  }

  isOfEarlierTest(partition: PartitionName, epoch: number): boolean {
    const dash = partition.lastIndexOf('-');
    const highest = this.#ofEarlierTests.get(partition.slice(0, dash)) ?? NONE;
    return epoch > 0 && epoch <= highest.epoch && Number(partition.slice(dash + 1)) < highest.partitions;
  }

  /** `onDelete` is called before a client deletes a topic. */
  wrap(controller: Controller, servers: () => readonly Server[], onDelete: (name: string) => void): Controller {
    return {
      ...controller,
      createTopic: (topic, options) => {
        const highest = this.#ofEarlierTests.get(topic.name);
        const firstHeads = topic.firstHeads ?? (highest && Array(highest.partitions).fill(emptyHead(highest.epoch)));
        return controller.createTopic({ ...topic, firstHeads }, options);
      },
      deleteTopic: (id, options) => {
        const name = servers()[0]?.parts.node.metadata.topicById(id)?.name;
        if (name !== undefined) {
          this.note(name, servers());
          onDelete(name);
        }
        return controller.deleteTopic(id, options);
      },
    };
  }
}

const NONE: Highest = { epoch: 0, partitions: 0 };

/** The log continues one without records that has ended in this epoch. */
function emptyHead(epoch: number): RemoteHead {
  return { startOffset: 0, endOffset: 0, sizeBytes: 0, manifest: '', epochs: [[epoch, 0]], beginAt: 0 };
}
