import { alterPartitionReassignmentsApi } from '../../../src/protocol/generated/alter-partition-reassignments.ts';
import { listPartitionReassignmentsApi } from '../../../src/protocol/generated/list-partition-reassignments.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import type { Cluster } from '../../../test/support/system/cluster.ts';
import type { SeededRandom } from '../../../test/support/system/random.ts';
import type { Admin } from './admin.ts';
import { REPLICAS } from './topics.ts';

/** Where a partition may end up, as lists of nodes. */
interface Targets {
  accepted: string | undefined;
  /** Requests without a clear answer, which may take effect at any later time. */
  readonly uncertain: Set<string>;
}

/** Moves partitions, and knows where they must end up. */
export class Reassignments {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  readonly #targets = new Map<string, Targets>();
  /** Requests go one after another, so that the last one accepted is the one in force. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(cluster: Cluster, admin: Admin) {
    this.#cluster = cluster;
    this.#admin = admin;
  }

  /** Gives each partition of the topics random nodes, also while it is being moved. Returns how many were accepted. */
  scatter(names: readonly string[], random: SeededRandom): Promise<number> {
    const accepted = this.#last.then(() => this.#scatter(names, random));
    this.#last = accepted;
    return accepted;
  }

  async #scatter(names: readonly string[], random: SeededRandom): Promise<number> {
    const { nodes } = this.#cluster;
    const described = await this.#cluster.describe();
    const topics = names.map((name) => ({
      name,
      partitions: (described?.topics.get(name) ?? []).map(({ partition }) => {
        const left = nodes.map(({ id }) => id);
        const replicas = left.slice(0, REPLICAS).flatMap(() => left.splice(random.between(0, left.length), 1));
        return { partitionIndex: partition, replicas };
      }),
    }));
    const answer = await this.#admin(nodes, async (client) =>
      (await client.controller()).ask(alterPartitionReassignmentsApi, { topics }),
    ).catch(() => undefined);
    const accepted = (answer?.errorCode === ErrorCode.NONE ? answer.responses : []).flatMap(({ name, partitions }) =>
      partitions.flatMap((each) => (each.errorCode === ErrorCode.NONE ? [`${name}-${each.partitionIndex}`] : [])),
    );
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, replicas } of partitions) {
        const key = `${name}-${partitionIndex}`;
        const targets = this.#targets.get(key) ?? { accepted: undefined, uncertain: new Set() };
        this.#targets.set(key, targets);
        if (accepted.includes(key)) targets.accepted = replicas.join();
        else targets.uncertain.add(replicas.join());
      }
    }
    return accepted.length;
  }

  /** Describes the partitions that are still being moved, or are not where they were sent; undefined: no answer. */
  async unfinished(): Promise<string[] | undefined> {
    const listed = await this.#admin(this.#cluster.nodes, async (client) =>
      (await client.controller()).ask(listPartitionReassignmentsApi, { topics: null }),
    ).catch(() => undefined);
    const described = await this.#cluster.describe();
    if (listed?.errorCode !== ErrorCode.NONE || described === undefined) return undefined;
    const moving = listed.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, replicas }) => `${name}-${partitionIndex} (moving among ${replicas.join()})`),
    );
    const astray = [...described.topics].flatMap(([topic, partitions]) =>
      partitions.flatMap(({ partition, replicas }) => {
        const targets = this.#targets.get(`${topic}-${partition}`);
        const nodes = replicas.join();
        if (targets?.accepted === undefined || targets.accepted === nodes || targets.uncertain.has(nodes)) return [];
        return [`${topic}-${partition} (on ${nodes}, but sent to ${targets.accepted})`];
      }),
    );
    return [...moving, ...astray];
  }
}
