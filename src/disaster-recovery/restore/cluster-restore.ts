import type { Uuid } from '../../base/index.ts';
import type { ClusterRestoreRequest, RestorePhase, RestoreStep } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Finding } from '../../recovery-points/index.ts';
import { partOf } from '../format/keys.ts';
import type { ClusterPoints } from '../points/cluster-points.ts';
import { askForRetentionDefaults, commonDefaults } from '../snapshots/retention-defaults.ts';
import { RestoreError } from '../source/api-error.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { pointIds } from '../source/source-point.ts';
import { surveySource } from '../source/source-survey.ts';
import { recordAncestors } from './ancestry.ts';
import { chooseCluster } from './choose-cluster.ts';
import { reportStep } from './cluster-report.ts';
import { inheritedFindings, refuseOtherSource, refuseReplaced, unfinishedAttempts } from './earlier-restores.ts';
import { Execution, type ExecutionOptions } from './execution.ts';
import { interrupted } from './fill-log.ts';
import { checkKeptSegments } from './kept-segments.ts';
import { clockDifference, watchLiveness } from './liveness.ts';
import { type ClusterPlan, planCluster } from './plan-cluster.ts';
import { reserveNames } from './reserved-names.ts';
import {
  type Attempt,
  markSuccessor,
  otherSuccessors,
  ownersOf,
  type RestoreMarker,
  withSuccessors,
} from './restore-marker.ts';
import { surveyClusters } from './survey.ts';
import { topicsToReplace } from './target-check.ts';
import type { DamagedSegments } from './transfer.ts';

export interface ClusterRestoreOptions
  extends Omit<ExecutionOptions, 'ownStore' | 'isSameStore' | 'damaged' | 'reported'> {
  /** This cluster's store. */
  readonly store: ObjectStore;
  /** The store with the lost cluster's snapshots and segments; may be the same as `store`. */
  readonly source: ObjectStore;
  readonly points: Pick<ClusterPoints, 'keepSource'>;
  readonly config: LiveConfig;
  readonly request: ClusterRestoreRequest;
}

const READING = stepOf('reading', 'reading the copies');

/** One run of `chronik cluster restore`: survey, plan, execution and report. Skips whatever is already restored. */
export class ClusterRestore {
  readonly #options: ClusterRestoreOptions;
  readonly #damaged: DamagedSegments = new Map();

  constructor(options: ClusterRestoreOptions) {
    this.#options = options;
  }

  /** Rejects with ApiError or ObjectStoreError; after the report if only some topics or groups have failed. */
  run(): AsyncIterable<RestoreStep> {
    return this.#options.request.dryRun ? this.#preview() : this.#restore();
  }

  async *#preview(): AsyncIterable<RestoreStep> {
    const { metadata, source, request } = this.#options;
    const { listed, cluster } = await this.#choose();
    const inherited = await inheritedFindings(source, metadata.clusterId, request, listed, cluster);
    yield READING;
    yield { ...reportStep(await this.#plan(cluster.clusterId), inherited), message: 'nothing was changed' };
  }

  async *#restore(): AsyncIterable<RestoreStep> {
    const { metadata, source, store, clock, request } = this.#options;
    const ownId = metadata.clusterId;
    const own = await listClusters(store);
    const attempts = await unfinishedAttempts(this.#options, own);
    const { listed, cluster } = await this.#choose();
    const { clusterId } = cluster;
    const earlier = attempts.get(clusterId);
    const owners = ownersOf([...listed.values(), ...own.values()], clusterId).filter((id) => id !== ownId);
    const aheadMs = await clockDifference(store, source, ownId, clock);
    const isSameStore = aheadMs !== undefined;
    refuseOtherSource(attempts, cluster, isSameStore, request.point);
    let hasBegun = earlier !== undefined;
    let inherited: Finding[];
    try {
      // The old cluster's clients may connect at any time, and the checks can take minutes.
      if (!hasBegun) await reserveNames(this.#options, cluster.topicNames ?? []);
      // The source cluster may keep running if a point in another store is chosen: the point is fixed, and only read.
      if (!isSameStore && !(earlier?.point || request.point))
        yield* this.#refuseLive(source, withSuccessors(listed, clusterId), 0);
      yield* this.#refuseLive(store, owners, aheadMs ?? (await clockDifference(store, store, ownId, clock)) ?? 0);
      inherited = await inheritedFindings(source, ownId, request, listed, cluster);
      yield READING;
      if (!hasBegun) await this.#takeOver(clusterId, owners);
      hasBegun = true;
    } finally {
      if (!hasBegun) await reserveNames(this.#options, []);
    }
    const result = yield* this.#execute(clusterId, isSameStore, earlier);
    const failures = result.findings.filter(({ severity }) => severity === 'failure');
    if (failures.length === 0) {
      await refuseReplaced(this.#options);
      await recordAncestors(this.#options.controller, [source, store], owners, result.survey.lost.metadata);
      await this.#mark(clusterId, { state: 'done', lastPoint: (await pointIds(store, clusterId)).at(-1) });
    }
    // Segments from another store were checked as they were copied.
    const damage =
      isSameStore && failures.length === 0
        ? yield* checkKeptSegments(
            store,
            result.topics,
            reportStep(result, inherited).report,
            (id) => metadata.topicById(id) !== undefined,
            this.#options.signal,
          )
        : [];
    yield reportStep(result, [...inherited, ...damage]);
    if (failures.length > 0) throw incomplete(failures);
  }

  async #choose() {
    const { metadata, source, request } = this.#options;
    const listed = await listClusters(source);
    const clusters = await surveyClusters(source, listed);
    return {
      listed,
      cluster: chooseCluster(clusters, metadata.clusterId, request.clusterId, source.description, request.point),
    };
  }

  async #plan(clusterId: Uuid, earlier?: Attempt): Promise<ClusterPlan> {
    const { metadata, source, store, config, calls, clock, request } = this.#options;
    const schemaTopic = config.string('kafkastore.topic');
    const survey = await surveySource(source, {
      clusterId,
      point: earlier?.point ?? request.point ?? '',
      schemaTopic,
      snapshots: earlier?.snapshots,
      earlier: ({ topicId, partition }) => metadata.topicById(topicId) && earlier?.sources?.[topicId]?.[partition],
      damaged: this.#damaged,
    });
    // A restore leaves its markers in the store of the new cluster.
    const marked = await Promise.all([...new Set([source, store])].map((each) => listClusters(each)));
    const otherRestores = new Set(marked.flatMap((each) => otherSuccessors(each, clusterId, metadata.clusterId))).size;
    const answers = await Promise.all(
      [...metadata.brokers.keys()].map((id) => askForRetentionDefaults(calls, id, survey.lost.metadata)),
    );
    const defaults = commonDefaults(answers.map((answer) => answer ?? {}));
    return planCluster(survey, {
      state: metadata.state,
      schemaTopic,
      defaults,
      otherRestores,
      earlier,
      nowMs: clock.wallMs(),
    });
  }

  /** Returns the plan with what its execution has found. Plans again, with gaps, if that was damaged segments. */
  async *#execute(
    clusterId: Uuid,
    isSameStore: boolean,
    earlier?: Attempt,
    reported = earlier?.reported ?? [],
  ): AsyncGenerator<RestoreStep, ClusterPlan> {
    const { source, store, points } = this.#options;
    const plan = await this.#plan(clusterId, earlier);
    // Even if the source is a copy of the bucket, this cluster may write to the lost cluster's own store.
    if (earlier === undefined && (isSameStore || (await pointIds(store, clusterId)).length > 0)) {
      const { point, stored } = plan.survey;
      const parts = new Map(stored.partitions.map(({ manifestKey }) => partOf(manifestKey)));
      await refuseReplaced(this.#options);
      await points.keepSource({ storeId: point.storeId, clusterId, timeMs: point.timeMs, parts });
    }
    const damaged = this.#damaged;
    const known = damaged.size;
    const execution = new Execution(
      { ...this.#options, store: source, ownStore: store, isSameStore, damaged, reported },
      plan,
      earlier,
    );
    yield* execution.run();
    const { attempt } = execution;
    if (damaged.size > known) return yield* this.#execute(clusterId, isSameStore, attempt, reported);
    return { ...plan, losses: attempt.losses, findings: attempt.findings };
  }

  /**
   * Stops the earlier owners of the objects from deleting any, should they come back. Until then they may have, so the
   * plan that is made here serves only to refuse a restore before it has any effect.
   */
  async #takeOver(clusterId: Uuid, owners: readonly Uuid[]): Promise<void> {
    await topicsToReplace(this.#options, await this.#plan(clusterId), false);
    for (const id of owners) await this.#mark(id, { state: 'begun' });
    // Of two restores that have both marked the owners and then look again, at least one sees the other.
    const { store, metadata } = this.#options;
    const listed = await listClusters(store);
    const successors = owners.flatMap((id) => listed.get(id)?.successors ?? []);
    const rival = successors.find((id) => id !== metadata.clusterId && !owners.includes(id));
    if (rival === undefined) return;
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `The cluster ${rival} has begun the same restore in ${store.description}, and only one can own the objects. Nothing is restored here. To go on with this cluster, stop all nodes of that one and repeat the command.`,
    );
  }

  /** Refuses if another one of these clusters writes to `store`, whose clock is `aheadMs` ahead of this node's. */
  async *#refuseLive(store: ObjectStore, clusterIds: readonly Uuid[], aheadMs: number): AsyncIterable<RestoreStep> {
    const { metadata, clock, signal } = this.#options;
    const storeMs = (): number => clock.wallMs() + aheadMs;
    for (const id of clusterIds.filter((each) => each !== metadata.clusterId)) {
      const watch = watchLiveness({ store, clusterId: id, storeMs, clock, signal });
      let next = await watch.next();
      while (next.done !== true) {
        yield stepOf(
          'watching',
          `the cluster ${id} wrote a moment ago: watching for ${next.value} s whether it still runs`,
        );
        next = await watch.next();
      }
      if (signal.aborted) throw interrupted();
      if (!next.value) continue;
      throw new RestoreError(
        'cluster running',
        `The cluster ${id} is running and writes to ${store.description}. Stop all its nodes before it is restored here. Without stopping it, "chronik topic attach" shows its topics here, and "chronik cluster drill" what could be restored.`,
      );
    }
  }

  #mark(clusterId: Uuid, marker: RestoreMarker): Promise<void> {
    const { store, metadata } = this.#options;
    return markSuccessor(store, clusterId, metadata.clusterId, marker);
  }
}

function stepOf(phase: RestorePhase, message: string): RestoreStep {
  return { phase, message, done: 0, total: 1, report: undefined };
}

function incomplete([first, ...others]: readonly Finding[]): ApiError {
  const more = others.length === 0 ? '' : ` The report names ${others.length} more.`;
  return new RestoreError(
    first!.kind,
    `The restore is not complete: ${first!.text}${more} Remove the cause and repeat the command: it continues with what is missing.`,
  );
}
