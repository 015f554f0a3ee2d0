import { type Clock, type Logger, newUuid, type Random, type Timer } from '../../base/index.ts';
import type { Metadata, MetadataEvent, NewMember } from '../../metadata/index.ts';
import type { ControllerTask } from './controller-election.ts';
import { initialVoters } from './metadata-voters.ts';

const RETRY_MS = 500;

/** The initial members and feature level that the first controller of a cluster writes. */
export interface NewCluster {
  readonly members: readonly NewMember[];
  readonly featureLevel: number;
}

export interface ClusterCreationOptions {
  readonly metadata: Metadata;
  readonly newCluster: () => NewCluster;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Writes the id and the initial members of a new cluster, on its first controller. */
export class ClusterCreation implements ControllerTask {
  readonly #options: ClusterCreationOptions;
  #isActive = false;
  #retry: Timer | undefined;

  constructor(options: ClusterCreationOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#isActive = true;
    this.#write();
  }

  end(): void {
    this.#isActive = false;
    this.#retry?.cancel();
  }

  #write(): void {
    const { metadata, newCluster, clock, random, logger } = this.#options;
    if (metadata.clusterId !== '') return;
    const { members, featureLevel } = newCluster();
    const ids = members.map(({ nodeId }) => nodeId);
    const voters = initialVoters(ids);
    const learners = ids.filter((id) => !voters.includes(id));
    const events: MetadataEvent[] = [
      { kind: 'cluster-created', clusterId: newUuid(random), founders: members, featureLevel, balances: true },
      { kind: 'metadata-members', voters, learners },
    ];
    metadata.propose(events).then(
      () => {
        const { clusterId } = metadata;
        logger.info({ clusterId }, `created the cluster ${clusterId} of the nodes ${ids.join(', ')}`);
      },
      (error: unknown) => {
        logger.debug({ err: error }, 'cannot write the id of the new cluster; trying again');
        if (this.#isActive) this.#retry = clock.setTimer(RETRY_MS, () => this.#write());
      },
    );
  }
}
