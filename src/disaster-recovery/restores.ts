import type { Random } from '../base/index.ts';
import type { ClusterRecovery, ClusterRestoreRequest, RestoreStep, TopicRestoreRequest } from '../cluster/index.ts';
import type { GroupCoordinator } from '../coordinator/index.ts';
import { ApiError } from '../metadata/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { PartitionDirectory } from '../replication/index.ts';
import type { AttachedSources } from './attached/attached-sources.ts';
import { ClusterRestore, type ClusterRestoreOptions } from './restore/cluster-restore.ts';
import { type RefilledPartitions, serveRefill } from './restore/refill.ts';
import { reserveNames } from './restore/reserved-names.ts';
import { serveOffsets } from './restore/restore-offsets.ts';
import { serveRunningGroups } from './restore/running-groups.ts';
import { serveLogEnds } from './restore/target-check.ts';
import { asApiError } from './source/api-error.ts';
import { copyTopic } from './topics/topic-copy.ts';
import { serveUploadedEnds } from './topics/uploaded-ends.ts';

export interface RestoresOptions extends Omit<ClusterRestoreOptions, 'source' | 'request' | 'signal'> {
  /** The store of this cluster, for deletions. */
  readonly ownedStore: ObjectStore;
  readonly sources: AttachedSources;
  readonly partitions: RefilledPartitions & Pick<PartitionDirectory, 'all'>;
  readonly groups: Pick<GroupCoordinator, 'findNode' | 'restoreOffsets' | 'rebalance' | 'revokeDeleted'>;
  readonly random: Random;
}

/**
 * Restores clusters and topics from object stores. All nodes take part; the one that receives the command coordinates.
 */
export class Restores implements ClusterRecovery {
  readonly #options: RestoresOptions;
  #isBusy = false;

  constructor(options: RestoresOptions) {
    const { calls, partitions, groups, clock } = options;
    this.#options = options;
    serveRefill(calls, partitions, clock);
    serveOffsets(calls, groups);
    serveRunningGroups(calls, groups);
    serveLogEnds(calls, partitions, clock);
    serveUploadedEnds(calls, partitions);
  }

  async *restoreCluster(request: ClusterRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep> {
    const { store, sources } = this.#options;
    if (!request.dryRun) this.#requireController();
    const source = request.from === '' ? store : await sources.open(request.from).catch(fail);
    yield* this.#alone(new ClusterRestore({ ...this.#options, source, request, signal }).run());
  }

  async freeNames(): Promise<void> {
    this.#requireController();
    this.#requireIdle();
    await reserveNames(this.#options, []);
  }

  restoreTopic(request: TopicRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep> {
    return this.#alone(copyTopic({ ...this.#options, store: this.#options.ownedStore, request, signal }));
  }

  /** Only the controller restores, since restores on two nodes would do everything twice. */
  #requireController(): void {
    const { controllerId, nodeId } = this.#options.metadata;
    if (controllerId !== nodeId)
      throw new ApiError(ErrorCode.NOT_CONTROLLER, `Ask the controller, node ${controllerId}.`);
  }

  #requireIdle(): void {
    if (!this.#isBusy) return;
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      'This node is restoring something already. Wait until that has ended.',
    );
  }

  async *#alone(steps: AsyncIterable<RestoreStep>): AsyncIterable<RestoreStep> {
    this.#requireIdle();
    this.#isBusy = true;
    try {
      yield* steps;
    } catch (error) {
      fail(error);
    } finally {
      this.#isBusy = false;
    }
  }
}

function fail(error: unknown): never {
  throw asApiError(error) ?? error;
}
