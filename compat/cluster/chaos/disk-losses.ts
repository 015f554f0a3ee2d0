import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describeQuorumApi } from '../../../src/protocol/generated/describe-quorum.ts';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { pause } from '../../../test/support/system/expect.ts';
import type { Admin } from './admin.ts';
import type { TestDisk } from './disks.ts';

/** With fewer voters, a group does not survive the loss of one. */
const VOTERS_MIN = 3;
/** How long a loss waits for the repair of the one before it. */
const REPAIR_WAIT_MS = 5_000;

/**
 * Empties disks as far as Raft tolerates it: each group may lack the data of one voter. The other nodes may be down or
 * behind at that moment, but the loss before must be repaired.
 */
export class DiskLosses {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  #unrepaired: ClusterNode | undefined;
  #isBusy = false;

  constructor(cluster: Cluster, admin: Admin) {
    this.#cluster = cluster;
    this.#admin = admin;
  }

  /** Kills a node and deletes its data. Returns the reason if it must not. */
  async empty(node: ClusterNode, disk: TestDisk): Promise<string | undefined> {
    if (this.#cluster.kind === 'kafka') return 'the static quorum of Kafka tolerates no lost disk';
    if (this.#cluster.nodes.length < VOTERS_MIN) return 'there are too few nodes';
    if (this.#isBusy) return 'another disk is being emptied';
    this.#isBusy = true;
    try {
      for (const deadline = performance.now() + REPAIR_WAIT_MS; !(await this.isRepaired()); await pause(200))
        if (performance.now() > deadline) return `node ${this.#unrepaired?.id} is not rebuilt yet`;
      // Another fault may start the node again meanwhile.
      while (node.running) await node.kill();
      rmSync(join(disk.path, 'node', 'data'), { recursive: true, force: true });
      this.#unrepaired = node;
      return undefined;
    } finally {
      this.#isBusy = false;
    }
  }

  /** Asks the emptied node itself: the others count its former replicas until they learn of the loss. */
  async isRepaired(): Promise<boolean> {
    const node = this.#unrepaired;
    if (node === undefined) return true;
    const partitions = [...((await node.describe())?.topics.values() ?? [])].flat();
    if (partitions.length === 0 || partitions.some(({ replicas, inSync }) => inSync.length < replicas.length))
      return false;
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const quorum = await this.#admin([node], (client) => client.ask(describeQuorumApi, { topics })).catch(() => {});
    const voters = quorum?.topics[0]?.partitions[0]?.currentVoters ?? [];
    // Up to five nodes vote on the metadata.
    if (voters.length < Math.min(5, this.#cluster.nodes.length)) return false;
    this.#unrepaired = undefined;
    return true;
  }
}
