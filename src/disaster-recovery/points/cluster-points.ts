import { Limiter, Steps } from '../../base/index.ts';
import type { ControllerElection, NodeCalls } from '../../cluster/index.ts';
import type { Controller } from '../../metadata/index.ts';
import type { RecoveryPoint } from '../../recovery-points/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import {
  hasObject,
  manifestsPrefix,
  type PointServices,
  parseObjectKey,
  TOPICS_PREFIX,
  type Unneeded,
} from '../../tiering/index.ts';
import { partOf, SOURCE_POINT } from '../format/keys.ts';
import { ChangeReports, serveChanges } from '../snapshots/change-reports.ts';
import { asApiError } from '../source/api-error.ts';
import { needs } from './kept-points.ts';
import { groupsFolder, UNSTORED } from './part-folders.ts';
import { PointKeeper, type PointKeeperOptions, type Round } from './point-keeper.ts';
import { confirmStoreId, lacksStoreId, storeIdOf } from './store-id.ts';

const PARTS = 'recovery.parts';
const RELEASE = 'recovery.release';
const TIMEOUT_MS = 5_000;
/** The other nodes may have stopped before this one. */
const STOPPING_TIMEOUT_MS = 250;

export interface ClusterPointsOptions extends PointKeeperOptions {
  readonly election: ControllerElection;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  readonly calls: NodeCalls;
  readonly partitions: PartitionDirectory;
}

/** This node's rounds of snapshots. */
interface Rounds {
  /** The keys of its current snapshots. */
  snapshots(): string[];
  isFailing(): boolean;
  hurry(): void;
}

/**
 * A node's side of the recovery points: it reports its snapshots and manifests to the controller, and asks the
 * controller before it deletes an object.
 */
export class ClusterPoints implements PointServices {
  readonly #options: ClusterPointsOptions;
  readonly #rounds: Rounds;
  /**
   * Keeps the controller from permitting deletions between collecting the reports for a point and writing it. Otherwise
   * a leader could report manifest 5, commit manifest 6 and delete 5, before the point that names 5 is stored.
   */
  readonly #turn = new Limiter(1);
  #keeper: { readonly term: number; readonly keeper: PointKeeper; readonly reports: ChangeReports } | undefined;
  #claim: Promise<void> | undefined;
  #timeoutMs = TIMEOUT_MS;

  constructor(options: ClusterPointsOptions, rounds: Rounds) {
    this.#options = options;
    this.#rounds = rounds;
    serveChanges(options.calls, PARTS, () => [...this.#ofPartitions(), ...rounds.snapshots()].map(partOf));
    options.calls.serve(RELEASE, (objects: readonly Unneeded[], from) =>
      this.#asKeeper((keeper) => this.#release(keeper, objects, from)).catch((error: unknown) => {
        throw asApiError(error) ?? error;
      }),
    );
  }

  clusterId(): string {
    return this.#options.metadata.clusterId;
  }

  async release(objects: readonly Unneeded[]): Promise<readonly string[]> {
    const { calls, metadata } = this.#options;
    const { controllerId } = metadata;
    const released = calls.call<unknown, string[] | null>(controllerId, RELEASE, objects, this.#timeoutMs);
    return (await this.#answerOf(controllerId, released)) ?? [];
  }

  async confirmStore(hasOwnObjects: boolean, signal: AbortSignal): Promise<void> {
    // Many partitions may begin their uploads together, and one id is enough.
    while (this.#claim !== undefined) await this.#claim;
    const confirmed = confirmStoreId(this.#options, hasOwnObjects, signal);
    const end = (): void => {
      this.#claim = undefined;
    };
    if (storeIdOf(this.#options.metadata) === '') this.#claim = confirmed.then(end, end);
    await confirmed;
  }

  /** On the controller, after the snapshots of the round. Rejects with ObjectStoreError. */
  async write(round: Round, signal: AbortSignal): Promise<void> {
    const { metadata, store } = this.#options;
    await this.#asKeeper(async (keeper, reports) => {
      const asked = Array.from(metadata.brokers.keys(), (id) => this.#answerOf(id, reports.ask(id, this.#timeoutMs)));
      const keys = (await Promise.all(asked)).flatMap((parts) => [...(parts ?? [])].map((part) => part.join('')));
      await keeper.write(keys, round, signal);
      // An upgraded or restored cluster has manifests without a first upload. The next round repeats a failed claim.
      const needsId = storeIdOf(metadata) === '' || (await lacksStoreId(this.#options));
      const manifest = needsId ? keys.find((key) => parseObjectKey(key) !== undefined) : undefined;
      if (manifest === undefined || this.#claim !== undefined || this.#timeoutMs !== TIMEOUT_MS) return;
      if (await hasObject(store, manifest, signal)) this.confirmStore(true, signal).catch(() => {});
    });
  }

  /** Keeps what this cluster is being restored from, until its own points are complete. Rejects with ObjectStoreError. */
  async keepSource(source: Omit<RecoveryPoint, 'id'>): Promise<void> {
    await this.#asKeeper((keeper) => keeper.keepSource(source));
  }

  stopWaiting(): void {
    this.#timeoutMs = STOPPING_TIMEOUT_MS;
  }

  /** The committed manifests of the partitions that this node leads; the bare folder for a head without one. */
  *#ofPartitions(): Iterable<string> {
    for (const each of this.#options.partitions.all()) {
      const { isLeader, remoteHead, logEndOffset } = each.status;
      if (!isLeader || each.settings.remoteSource !== '') continue;
      if (remoteHead !== undefined) yield remoteHead.manifest || manifestsPrefix(each);
      else if (each.settings.remoteEnabled) yield manifestsPrefix(each) + UNSTORED;
      const ofGroups = logEndOffset === 0 ? groupsFolder(this.#options.metadata, each) : undefined;
      if (ofGroups !== undefined) yield ofGroups + UNSTORED;
    }
  }

  async #release(keeper: PointKeeper, objects: readonly Unneeded[], from: number): Promise<string[]> {
    const { clock, store, metadata } = this.#options;
    // A controller that uses the wrong store cannot see the points, so it permits other nodes no deletion.
    if (from !== metadata.nodeId && (await lacksStoreId(this.#options))) return [];
    const all = await keeper.points();
    const ownMs = keeper.retentionMs(all.findLast(({ clusterId }) => clusterId === metadata.clusterId));
    const isOverdue = ({ id, timeMs, clusterId, retentionMs = 0 }: RecoveryPoint): boolean =>
      id !== SOURCE_POINT &&
      Math.abs(clock.wallMs() - timeMs) >= Math.max(ownMs, clusterId === metadata.clusterId ? 0 : retentionMs);
    // While rounds fail, overdue points protect nothing: a full store takes no new point until something is deleted.
    const points = all.filter((each) => !this.#rounds.isFailing() || !isOverdue(each));
    const released: string[] = [];
    const steps = new Steps(clock);
    for (const object of objects) {
      const holder = points.find((point) => needs(point, object, metadata.clusterId));
      if (holder === undefined) released.push(object.key);
      // Deleted records do not wait a whole interval for the next point.
      else if (
        holder === points.at(-1) &&
        isOverdue(holder) &&
        object.key.startsWith(TOPICS_PREFIX) &&
        !store.isStarting
      )
        this.#rounds.hurry();
      if (steps.isOver) await steps.next();
    }
    return released;
  }

  /** Undefined unless this node is the controller. */
  async #asKeeper<Result>(
    work: (keeper: PointKeeper, reports: ChangeReports) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { election, calls } = this.#options;
    await this.#turn.enter();
    try {
      if (!election.isActive) this.#keeper = undefined;
      else if (this.#keeper?.term !== election.epoch)
        this.#keeper = {
          term: election.epoch,
          keeper: new PointKeeper(this.#options),
          reports: new ChangeReports(calls, PARTS, election.epoch),
        };
      return this.#keeper && (await work(this.#keeper.keeper, this.#keeper.reports));
    } finally {
      this.#turn.leave();
    }
  }

  /** Undefined if the node does not answer. */
  #answerOf<Answer>(nodeId: number, call: Promise<Answer>): Promise<Answer | undefined> {
    return call.catch((error: unknown) => {
      this.#options.logger.debug({ nodeId, err: error }, 'a node does not answer a call about recovery points');
      return undefined;
    });
  }
}
