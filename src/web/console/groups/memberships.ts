import { describeGroups, type GroupDescription, type KafkaClient } from '../../../client/index.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';

/** States of groups that have no members. */
const EMPTY: ReadonlySet<string> = new Set(['EMPTY', 'DEAD']);

/** The members of all groups of a snapshot: up to four requests to each coordinator, once for each snapshot. */
export class Memberships {
  readonly #client: KafkaClient;
  readonly #known = new WeakMap<ClusterSnapshot, Promise<ReadonlyMap<string, GroupDescription>>>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  of(snapshot: ClusterSnapshot): Promise<ReadonlyMap<string, GroupDescription>> {
    let members = this.#known.get(snapshot);
    if (members === undefined) {
      members = this.#describe(snapshot);
      this.#known.set(snapshot, members);
    }
    return members;
  }

  async #describe({ brokers, groups }: ClusterSnapshot): Promise<ReadonlyMap<string, GroupDescription>> {
    const found = new Map<string, GroupDescription>();
    const active = Map.groupBy(
      [...groups.values()].filter(({ state }) => !EMPTY.has(state)),
      ({ coordinator }) => coordinator,
    );
    // A coordinator that does not answer leaves its groups out; the list then shows them without members.
    await Promise.allSettled(
      brokers.map(async (broker) => {
        const asked = (active.get(broker.nodeId) ?? []).map(({ id, type }) => ({ group: id, type }));
        if (asked.length === 0) return;
        const described = await describeGroups(this.#client, await this.#client.broker(broker), asked);
        for (const [group, description] of described) found.set(group, description);
      }),
    );
    return found;
  }
}
