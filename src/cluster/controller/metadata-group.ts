import type { Metadata } from '../../metadata/index.ts';
import { METADATA_TOPIC, sameOrder, without } from '../../metadata/index.ts';
import type { NodeId, ReplicaIds } from '../../raft/index.ts';
import type { ReplicaOpener } from '../replicas/replica-opener.ts';
import type { ControllerTask } from './controller-election.ts';

/**
 * Sets the members that the group of `__meta` should have to those in the metadata. Only the controller does this: a
 * leader that has not applied its whole log yet could act on outdated members.
 */
export class MetadataGroup implements ControllerTask {
  readonly #metadata: Metadata;
  readonly #opener: ReplicaOpener;
  readonly #nodeId: NodeId;
  #stopListening: (() => void) | undefined;
  #last: readonly [voters: readonly NodeId[], learners: readonly NodeId[], ids?: ReplicaIds] = [[], []];

  constructor(metadata: Metadata, opener: ReplicaOpener, nodeId: NodeId) {
    this.#metadata = metadata;
    this.#opener = opener;
    this.#nodeId = nodeId;
  }

  begin(): void {
    this.#stopListening = this.#metadata.onChange((change) => {
      if (change.kind === 'brokers-changed') this.#follow();
    });
    this.#follow();
  }

  end(): void {
    this.#stopListening?.();
    this.#set([], []);
  }

  #follow(): void {
    const { voters, learners, lost } = this.#metadata.state.metadataMembers;
    const wanted = without(voters, lost);
    const own = [this.#nodeId];
    // This node comes first, as the preferred leader, so that the controller changes only when it must.
    this.#set(wanted.includes(this.#nodeId) ? [...own, ...without(wanted, own)] : wanted, without(learners, lost));
  }

  #set(voters: readonly NodeId[], learners: readonly NodeId[]): void {
    const replicaIds = this.#metadata.state.metadataReplicaIds;
    if (sameOrder(voters, this.#last[0]) && sameOrder(learners, this.#last[1]) && replicaIds === this.#last[2]) return;
    this.#last = [voters, learners, replicaIds];
    this.#opener.setTarget(METADATA_TOPIC, 0, { voters, learners, replicationFactor: voters.length, replicaIds });
  }
}
