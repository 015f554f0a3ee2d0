import type { Clock, Logger, Uuid } from '../../base/index.ts';
import type { ClusterRestoreRequest, NodeCalls, RestoreReport, RestoreStep } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import type { Transaction } from '../../copies/index.ts';
import {
  ApiError,
  type Controller,
  isDeletedRestore,
  type Metadata,
  type NewTopic,
  RESTORING,
} from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { AttachedTopic } from '../attached/attach-topic.ts';
import { asApiError } from '../source/api-error.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { NO_WATERMARKS } from '../source/cluster-source.ts';
import type { Damage } from '../source/stored-partitions.ts';
import { abandonedFindings } from './abandoned.ts';
import { chooseCluster } from './choose-cluster.ts';
import { clusterReport, lossesOf } from './cluster-report.ts';
import { continued, sourceOf } from './continuation.ts';
import { inheritedProblems, refuseOtherSource, refuseReplaced, unfinishedAttempts } from './earlier-restores.ts';
import { interrupted } from './fill-log.ts';
import { clockDifference, watchLiveness } from './liveness.ts';
import { planCluster, type Sources } from './plan-cluster.ts';
import { restoreGroup } from './restore-offsets.ts';
import type { PlannedTopic, RestorePlan } from './restore-plan.ts';
import { restoreSettings } from './restore-settings.ts';
import { restoreTopic } from './restore-topic.ts';
import {
  type Attempt,
  type Losses,
  markSuccessor,
  otherSuccessors,
  ownersOf,
  type Succession,
  withSuccessors,
} from './succession.ts';
import { surveyClusters } from './survey.ts';
import { deleteReplaced, topicsToReplace } from './target-check.ts';

/** Number of topics or groups restored concurrently. */
const AT_ONCE = 8;
const SOURCE_GONE =
  'The store no longer has the state that it was begun with, perhaps because a backup has run since. Put its objects back, or start the nodes with empty data folders to restore the present state, or delete the topic to go on without it.';
const HAD_NO_WATERMARKS =
  'An earlier attempt had no copy of the high watermarks, so more records may be lost than the report shows.';

/** What this attempt and earlier ones have found of the snapshots. `present` topics keep their earlier losses. */
function snapshotFindings(
  problems: readonly string[],
  notes: readonly string[],
  earlier: Attempt | undefined,
  present: ReadonlySet<string>,
): Attempt {
  return {
    snapshotProblems: [...new Set([...problems, ...(earlier?.snapshotProblems ?? [])])],
    lacksWatermarks: notes.includes(NO_WATERMARKS) || (earlier?.lacksWatermarks === true && present.size > 0),
  };
}

function withWatermarkNote(notes: readonly string[], { lacksWatermarks }: Attempt): readonly string[] {
  return lacksWatermarks && !notes.includes(NO_WATERMARKS) ? [...notes, HAD_NO_WATERMARKS] : notes;
}

/** The `problems` of this attempt, and those that only earlier ones had. */
function snapshotNotes(problems: readonly string[], earlier: Attempt | undefined): string[] {
  const former = (earlier?.snapshotProblems ?? []).filter((text) => !problems.includes(text));
  return [
    ...problems,
    ...former.map(
      (text) =>
        `An earlier attempt went on despite this damage: ${text} What it has restored may lack partitions, settings, offsets or schemas. To get them, restore from an intact copy of the store, on empty data folders and with an empty store.`,
    ),
  ];
}

export interface ClusterRestoreOptions {
  /** This cluster's store. */
  readonly store: ObjectStore;
  /** The store with the lost cluster's snapshots and segments; may be the same as `store`. */
  readonly source: ObjectStore;
  readonly metadata: Metadata;
  readonly controller: Controller;
  /** Completes a topic with `remote.source`. */
  readonly attachTopic: (topic: NewTopic) => Promise<AttachedTopic>;
  readonly calls: NodeCalls;
  readonly groups: Pick<GroupCoordinator, 'findNode'>;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly request: ClusterRestoreRequest;
  readonly signal: AbortSignal;
}

/** One run of `chronik cluster restore`. Idempotent: skips whatever is already restored. */
export class ClusterRestore {
  readonly #options: ClusterRestoreOptions;
  /** Not known in a dry run. */
  #isSameStore = false;
  readonly #failures: { readonly name: string; readonly reason: string }[] = [];
  /** By topic id and partition. */
  readonly #unverified = new Map<Uuid, readonly (readonly Transaction[])[]>();
  readonly #topicProblems: Damage[] = [];
  #done = 0;
  #total = 0;

  constructor(options: ClusterRestoreOptions) {
    this.#options = options;
  }

  /** Rejects with ApiError or ObjectStoreError; after the report if only some topics or groups have failed. */
  async *run(): AsyncIterable<RestoreStep> {
    const { metadata, controller, source, store, clock, request } = this.#options;
    const ownId = metadata.clusterId;
    const listed = await listClusters(source);
    const own = source === store ? listed : await listClusters(store);
    const attempts = request.dryRun ? new Map<Uuid, Attempt>() : await unfinishedAttempts(this.#options, own);
    const clusters = await surveyClusters(source, listed);
    const cluster = chooseCluster(clusters, ownId, request.clusterId, source.description);
    const earlier = attempts.get(cluster.clusterId);
    const owners = ownersOf([...listed.values(), ...own.values()], cluster.clusterId).filter((id) => id !== ownId);
    if (!request.dryRun) {
      const aheadMs = await clockDifference(store, source, ownId, clock);
      this.#isSameStore = aheadMs !== undefined;
      refuseOtherSource(attempts, cluster, this.#isSameStore);
      if (!this.#isSameStore) yield* this.#refuseLive(source, withSuccessors(listed, cluster.clusterId), 0);
      yield* this.#refuseLive(store, owners, aheadMs ?? (await clockDifference(store, store, ownId, clock)) ?? 0);
    }
    const inherited = await inheritedProblems(this.#options, listed, cluster);
    yield this.#step('reading the copies');
    if (!request.dryRun && earlier === undefined) await this.#takeOver(cluster.clusterId, owners);
    // A restore leaves its marks in the store of the new cluster.
    const marked = source === store ? [clusters] : [clusters, await listClusters(store)];
    const others = new Set(marked.flatMap((each) => otherSuccessors(each, cluster.clusterId, ownId)));
    const begun = Object.fromEntries(Object.entries(earlier?.sources ?? {}).filter(([id]) => this.#isUnfinished(id)));
    const { lost, plan, problems, ...planned } = await planCluster(
      this.#options,
      cluster.clusterId,
      begun,
      others.size,
    );
    const topics = this.#continuable(plan, begun);
    const remaining = topics.filter(({ id }) => metadata.topicById(id) === undefined || this.#isUnfinished(id));
    const abandoned = await abandonedFindings(source, lost, others, remaining);
    const damage = this.#damageOf(topics, [...abandoned.damage, ...problems], earlier?.damage ?? []);
    const topicNotes = this.#damageOf(topics, [...abandoned.notes, ...planned.topicNotes], earlier?.notes ?? []);
    const present = new Set(
      plan.topics.filter(({ id }) => metadata.topicById(id) !== undefined).map(({ name }) => name),
    );
    const losses = (): Losses => lossesOf(lost, plan, this.#unverified, present, earlier?.losses, abandoned);
    // The operator may have deleted or reset what an earlier attempt has restored.
    const hasSettings = earlier?.hasSettings === true;
    const restoredGroups = new Set(earlier?.groups);
    let attempt = snapshotFindings(lost.problems, planned.notes, earlier, present);
    const save = (progress: Attempt): Promise<void> => {
      attempt = { ...attempt, ...progress, groups: [...restoredGroups] };
      return this.#mark(cluster.clusterId, { ...attempt, state: 'begun' });
    };
    if (!request.dryRun) {
      this.#total = topics.length + plan.groups.length + 1;
      const sources = {
        ...begun,
        ...Object.fromEntries(topics.map(({ id, partitions }) => [id, partitions.map(sourceOf)])),
      };
      await save({ losses: losses(), sources, damage, notes: topicNotes, isSameStore: this.#isSameStore, hasSettings });
    }
    const counts = await restoreSettings(lost.metadata, metadata, controller, request.dryRun || hasSettings);
    if (!request.dryRun) {
      if (!hasSettings && lost.metadata !== undefined) await save({ hasSettings: true });
      // Moves the counter away from the lost cluster's ids now, since a controller of an older release would not.
      await controller.allocateProducerIds(1);
      this.#done++;
      // Delete before groups are restored, since deleting a topic also deletes the committed offsets for its name.
      await deleteReplaced(this.#options, await topicsToReplace(this.#options, plan, earlier !== undefined));
      // Restore groups before topics, so that no consumer finds a topic without its offsets.
      yield* this.#restoreGroups(plan, restoredGroups, present);
      if (plan.groups.length > 0) await save({});
      const failed = plan.groups.filter(({ group }) => !restoredGroups.has(group));
      yield* this.#restoreTopics(topics, failed, damage, () => save({ damage }));
    }
    const unusable = [...inherited, ...snapshotNotes(lost.problems, earlier), ...damage.map(({ text }) => text)];
    const notes = [
      ...unusable,
      ...topicNotes.map(({ text }) => text),
      ...withWatermarkNote(planned.notes, attempt),
      ...this.#failures.map(({ name, reason }) => `Not restored: ${name}. ${reason}`),
    ];
    yield* this.#finish(cluster.clusterId, clusterReport(lost, plan, losses(), counts, notes), unusable.length > 0);
  }

  async *#finish(clusterId: Uuid, report: RestoreReport, hasUnusable: boolean): AsyncIterable<RestoreStep> {
    if (this.#failures.length > 0) {
      yield { ...this.#step('not everything is restored'), report };
      throw this.#incomplete();
    }
    if (this.#options.request.dryRun) return yield { message: 'nothing was changed', done: 1, total: 1, report };
    await refuseReplaced(this.#options);
    await this.#mark(clusterId, { state: 'done' });
    // No error, since another attempt cannot help: the step tells that something is left undone.
    const isPartial =
      hasUnusable || report.partitions.some(({ lostAtStart, lostInGaps }) => lostAtStart > 0 || lostInGaps > 0);
    yield { message: isPartial ? 'restored what is usable' : 'restored', done: 1, total: isPartial ? 2 : 1, report };
  }

  /**
   * Stops the earlier owners of the objects from deleting any, should they come back. Until then they may have, so the
   * plan that is made here serves only to refuse a restore before it has any effect.
   */
  async #takeOver(clusterId: Uuid, owners: readonly Uuid[]): Promise<void> {
    const { plan } = await planCluster(this.#options, clusterId);
    await topicsToReplace(this.#options, plan, false);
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

  #isUnfinished(topicId: Uuid): boolean {
    return this.#options.metadata.topicById(topicId)?.configs.get('remote.source') === RESTORING;
  }

  /** The topics of the plan, fitted to the logs that are begun. Those that do not fit are failures. */
  #continuable({ topics }: RestorePlan, begun: Sources): PlannedTopic[] {
    const { state } = this.#options.metadata;
    const fitted = topics.flatMap((topic) =>
      topic.id in begun ? (continued(state, topic, begun[topic.id]!) ?? []) : topic,
    );
    for (const id of Object.keys(begun).filter((id) => !fitted.some((each) => each.id === id)))
      this.#failures.push({ name: `the topic ${state.topicById(id)?.name ?? id}`, reason: SOURCE_GONE });
    return fitted;
  }

  /** The damage that this attempt meets, and that which earlier ones have met in the topics that they have created. */
  #damageOf(topics: readonly PlannedTopic[], found: readonly Damage[], earlier: readonly Damage[]): Damage[] {
    const { metadata } = this.#options;
    const exists = ({ topicId }: Damage): boolean => metadata.topicById(topicId) !== undefined;
    const continuing = new Set(topics.map(({ id }) => id).filter((id) => this.#isUnfinished(id)));
    const isMet = (each: Damage): boolean =>
      exists(each) ? continuing.has(each.topicId) : !isDeletedRestore(metadata, each.topicId);
    return [...new Map([...earlier.filter(exists), ...found.filter(isMet)].map((each) => [each.text, each])).values()];
  }

  #incomplete(): ApiError {
    const [first, ...others] = this.#failures;
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return new ApiError(
      ErrorCode.INVALID_REQUEST,
      `The restore is not complete: ${first!.name}${more} could not be restored. ${first!.reason} Remove the cause and repeat the command: it continues with what is missing.`,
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
        yield this.#step(`the cluster ${id} wrote a moment ago: watching for ${next.value} s whether it still runs`);
        next = await watch.next();
      }
      if (signal.aborted) throw interrupted();
      if (!next.value) continue;
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `The cluster ${id} is running and writes to ${store.description}. Stop all its nodes before it is restored here. Without stopping it, "chronik topic attach" shows its topics here, and --dry-run what could be restored.`,
      );
    }
  }

  #mark(clusterId: Uuid, succession: Succession): Promise<void> {
    const { store, metadata } = this.#options;
    return markSuccessor(store, clusterId, metadata.clusterId, succession);
  }

  /** Updates the `restored` groups. `present`: the topics that an earlier attempt has created. */
  #restoreGroups(plan: RestorePlan, restored: Set<string>, present: ReadonlySet<string>): AsyncIterable<RestoreStep> {
    return this.#each('groups', plan.groups, async ({ group, offsets }) => {
      // The offsets of other topics may have been deleted with a topic of the same name.
      const missing = restored.delete(group) ? offsets.filter(({ topic }) => !present.has(topic)) : offsets;
      if (missing.length > 0) await restoreGroup(this.#options, { group, offsets: missing });
      restored.add(group);
    });
  }

  /** Adds the topics' problems to `damage` and saves it, since another attempt skips the topics that exist. */
  async *#restoreTopics(
    topics: readonly PlannedTopic[],
    failedGroups: RestorePlan['groups'],
    damage: Damage[],
    save: () => Promise<void>,
  ): AsyncIterable<RestoreStep> {
    const saveProblems = async (): Promise<void> => {
      if (this.#topicProblems.length === 0) return;
      damage.push(...this.#topicProblems.splice(0));
      await save();
    };
    const readers = new Map(failedGroups.flatMap(({ group, offsets }) => offsets.map(({ topic }) => [topic, group])));
    for await (const step of this.#each('topics', topics, (topic) =>
      this.#restoreTopic(topic, readers.get(topic.name)),
    )) {
      await saveProblems();
      yield step;
    }
    await saveProblems();
  }

  /** `failedGroup`: a group that may lack its offsets in the topic, and would begin by `auto.offset.reset`. */
  async #restoreTopic(topic: PlannedTopic, failedGroup: string | undefined): Promise<void> {
    if (failedGroup !== undefined)
      throw new ApiError(ErrorCode.COORDINATOR_NOT_AVAILABLE, `It waits for the offsets of the group ${failedGroup}.`);
    const { source, store } = this.#options;
    const onProblem = (text: string): void => void this.#topicProblems.push({ topicId: topic.id, text });
    const options = { ...this.#options, store: source, ownStore: store, isSameStore: this.#isSameStore, onProblem };
    this.#unverified.set(topic.id, await restoreTopic(options, topic));
  }

  /** Processes items in concurrent batches. A failure is recorded and does not stop the others. */
  async *#each<Item extends { readonly name: string } | { readonly group: string }>(
    kind: string,
    items: readonly Item[],
    work: (item: Item) => Promise<void>,
  ): AsyncIterable<RestoreStep> {
    for (let from = 0; from < items.length; from += AT_ONCE) {
      yield this.#step(`restoring ${kind}: ${from} of ${items.length}`);
      if (this.#options.signal.aborted) throw interrupted();
      await Promise.all(
        items.slice(from, from + AT_ONCE).map(async (item) => {
          try {
            await work(item);
          } catch (error) {
            this.#fail('name' in item ? `the topic ${item.name}` : `the group ${item.group}`, error);
          }
          this.#done++;
        }),
      );
    }
  }

  /** Throws the error if the restore was interrupted. */
  #fail(name: string, error: unknown): void {
    const { signal, logger } = this.#options;
    if (signal.aborted) throw error;
    const reason = asApiError(error)?.message;
    if (reason === undefined) logger.error({ err: error }, `unexpected error in the restore of ${name}`);
    this.#failures.push({ name, reason: reason ?? `Unexpected error, see the controller's log: ${String(error)}.` });
  }

  #step(message: string): RestoreStep {
    return { message, done: this.#done, total: Math.max(this.#total, this.#done + 1), report: undefined };
  }
}
