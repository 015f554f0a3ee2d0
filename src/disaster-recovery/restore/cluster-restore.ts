import type { Clock, Logger, Uuid } from '../../base/index.ts';
import type { ClusterRestoreRequest, NodeCalls, RestoreStep } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import { retentionNotes, type Transaction } from '../../copies/index.ts';
import type { LogId } from '../../log/index.ts';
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
import { isBackupKey } from '../../tiering/index.ts';
import type { AttachedTopic } from '../attached/attach-topic.ts';
import { askForRetentionDefaults, commonDefaults } from '../copies/retention-defaults.ts';
import { successorsPrefix } from '../format/keys.ts';
import { asApiError } from '../source/api-error.ts';
import { backupProblem, replacedBackups, savedDelays, savedGroupProblems } from '../source/backups.ts';
import { type ListedCluster, listClusters } from '../source/cluster-listing.ts';
import { type ClusterSource, missingCopyNotes, readClusterSource } from '../source/cluster-source.ts';
import { type Damage, type Found, findStoredPartitions } from '../source/stored-partitions.ts';
import { abandonedFindings } from './abandoned.ts';
import { chooseCluster } from './choose-cluster.ts';
import { clusterReport, lossesOf } from './cluster-report.ts';
import { continued, sourceOf } from './continuation.ts';
import { interrupted } from './fill-log.ts';
import { clockDifference, watchLiveness } from './liveness.ts';
import { restoreGroup } from './restore-offsets.ts';
import { type PlannedTopic, planRestore, type RestorePlan, unfinishedTopics, withoutTopics } from './restore-plan.ts';
import { restoreSettings } from './restore-settings.ts';
import { restoreTopic } from './restore-topic.ts';
import {
  type Attempt,
  type Losses,
  markSuccessor,
  otherSuccessors,
  ownersOf,
  readOwnRestores,
  type Succession,
  unfinishedRestore,
  wasSameStore,
  withSuccessors,
} from './succession.ts';
import { surveyClusters } from './survey.ts';
import { deleteReplaced, topicsToReplace } from './target-check.ts';

/** Number of topics or groups restored concurrently. */
const AT_ONCE = 8;
const NAMED_MAX = 10;
const UNKNOWN_POLICY =
  'The former default of cleanup.policy is not known. If it was compact, set that before producers continue, or topics without a policy of their own are not compacted, and lose records when they grow beyond retention.bytes.';
const SOURCE_GONE =
  'The store no longer has the state that it was begun with, perhaps because a backup has run since. Put its objects back, or start the nodes with empty data folders to restore the present state, or delete the topic to go on without it.';

type Sources = NonNullable<Attempt['sources']>;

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
    const attempts = request.dryRun ? new Map<Uuid, Attempt>() : await this.#unfinishedAttempts(own);
    const clusters = await surveyClusters(source, listed);
    const cluster = chooseCluster(clusters, ownId, request.clusterId, source.description);
    const earlier = attempts.get(cluster.clusterId);
    const owners = ownersOf([...listed.values(), ...own.values()], cluster.clusterId).filter((id) => id !== ownId);
    if (!request.dryRun) {
      const aheadMs = await clockDifference(store, source, ownId, clock);
      this.#isSameStore = aheadMs !== undefined;
      this.#refuseOtherSource(attempts, cluster);
      if (!this.#isSameStore) yield* this.#refuseLive(source, withSuccessors(listed, cluster.clusterId), 0);
      yield* this.#refuseLive(store, owners, aheadMs ?? (await clockDifference(store, store, ownId, clock)) ?? 0);
    }
    const inherited = await this.#inheritedProblems(listed, cluster);
    yield this.#step('reading the copies');
    if (!request.dryRun && earlier === undefined) await this.#takeOver(cluster.clusterId, owners);
    // A restore leaves its marks in the store of the new cluster.
    const marked = source === store ? [clusters] : [clusters, await listClusters(store)];
    const others = new Set(marked.flatMap((each) => otherSuccessors(each, cluster.clusterId, ownId)));
    const begun = Object.fromEntries(Object.entries(earlier?.sources ?? {}).filter(([id]) => this.#isUnfinished(id)));
    const { lost, plan, problems, superseded, ...planned } = await this.#plan(cluster.clusterId, begun, others.size);
    const topics = await this.#continuable(plan, begun, superseded);
    const remaining = topics.filter(({ id }) => metadata.topicById(id) === undefined || this.#isUnfinished(id));
    const abandoned = await abandonedFindings(source, lost, others, remaining);
    const damage = this.#damageOf(topics, [...abandoned.damage, ...problems], earlier?.damage ?? []);
    const present = new Set(
      plan.topics.filter(({ id }) => metadata.topicById(id) !== undefined).map(({ name }) => name),
    );
    const unfinished = new Set(topics.filter(({ id }) => this.#isUnfinished(id)).map(({ name }) => name));
    const losses = (): Losses =>
      lossesOf(lost, plan, this.#unverified, present, unfinished, earlier?.losses, abandoned);
    // The operator may have deleted or reset what an earlier attempt has restored.
    const hasSettings = earlier?.hasSettings === true;
    const restoredGroups = new Set(earlier?.groups);
    let attempt: Attempt = {};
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
      await save({ losses: losses(), sources, damage, isSameStore: this.#isSameStore, hasSettings });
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
      yield* this.#restoreTopics(topics, damage, () => save({ damage }));
    }
    const unusable = [...inherited, ...lost.problems, ...damage.map(({ text }) => text)];
    const notes = [
      ...unusable,
      ...planned.notes,
      ...this.#failures.map(({ name, reason }) => `Not restored: ${name}. ${reason}`),
    ];
    const report = clusterReport(lost, plan, losses(), counts, notes);
    if (this.#failures.length > 0) {
      yield { ...this.#step('not everything is restored'), report };
      throw this.#incomplete();
    }
    if (request.dryRun) return yield { message: 'nothing was changed', done: 1, total: 1, report };
    await this.#refuseReplaced();
    await this.#mark(cluster.clusterId, { state: 'done' });
    // No error, since another attempt cannot help: the step tells that something is left undone.
    const isPartial = unusable.length > 0 || report.partitions.some(({ lostAtStart }) => lostAtStart > 0);
    yield { message: isPartial ? 'restored what is usable' : 'restored', done: 1, total: isPartial ? 2 : 1, report };
  }

  /**
   * Stops the earlier owners of the objects from deleting any, should they come back. Until then they may have, so the
   * plan that is made here serves only to refuse a restore before it has any effect.
   */
  async #takeOver(clusterId: Uuid, owners: readonly Uuid[]): Promise<void> {
    const { plan } = await this.#plan(clusterId);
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
  async #continuable({ topics }: RestorePlan, begun: Sources, superseded: readonly LogId[]): Promise<PlannedTopic[]> {
    const lengths = new Map(topics.map(({ id, partitions }) => [id, partitions.length]));
    const gone = new Set(superseded.map(({ topicId }) => topicId));
    for (const [id, { length }] of Object.entries(begun)) if ((lengths.get(id) ?? 0) < length) gone.add(id);
    for (const id of gone)
      this.#failures.push({
        name: `the topic ${this.#options.metadata.topicById(id)?.name ?? id}`,
        reason: SOURCE_GONE,
      });
    const fitted: PlannedTopic[] = [];
    for (const topic of topics.filter(({ id }) => !gone.has(id))) {
      await continued(this.#options, topic, begun[topic.id] ?? []).then(
        (each) => fitted.push(each),
        (error: unknown) => this.#fail(`the topic ${topic.name}`, error),
      );
    }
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

  async #plan(
    clusterId: Uuid,
    begun: Sources = {},
    otherRestores = 0,
  ): Promise<{
    lost: ClusterSource;
    plan: RestorePlan;
    problems: readonly Damage[];
    notes: readonly string[];
    superseded: readonly LogId[];
  }> {
    const { source, config, calls } = this.#options;
    const schemaTopic = config.string('kafkastore.topic');
    const listed = clusterId === '' ? undefined : (await listClusters(source, clusterId)).get(clusterId);
    const cluster = listed ?? { clusterId, copies: new Map(), successors: [] };
    const lost = await readClusterSource(source, cluster, schemaTopic);
    const { metadata } = lost;
    const unknown = new Set<string>();
    const isWanted = ({ topic, topicId }: Pick<LogId, 'topic' | 'topicId'>): boolean => {
      if (metadata === undefined || metadata.topicById(topicId) !== undefined) return true;
      const isOwn = this.#options.metadata.topicById(topicId) !== undefined;
      if (!isOwn && !metadata.topicsWithObjects.has(topicId)) unknown.add(`${topic} (${topicId})`);
      return false;
    };
    // A newer manifest may lack the markers and tombstones for records that are appended already.
    const lastManifest = ({ topicId, partition }: LogId) => begun[topicId]?.[partition]?.manifestKey;
    const found = await findStoredPartitions(source, isWanted, { lastManifest });
    // The topics of a cluster are its own, also those that it has restored in the folder of their backup.
    const stored = metadata === undefined ? await withCurrentBackups(source, found) : { ...found, backups: [] };
    const nodes = [...this.#options.metadata.brokers.keys()];
    const answers = await Promise.all(nodes.map((nodeId) => askForRetentionDefaults(calls, nodeId, metadata)));
    const defaults = commonDefaults(answers.map((answer) => answer ?? {}));
    const ofBackups = await savedDelays(source, stored.backups);
    const whole = planRestore({ source: lost, stored, schemaTopic, defaults, ofBackups, otherRestores });
    const deleted = whole.topics.filter(({ id }) => isDeletedRestore(this.#options.metadata, id));
    const leftOut = new Set(deleted.map(({ name }) => name));
    const refused: Damage[] = [];
    const ids = new Map(whole.topics.map(({ name, id }) => [name, id]));
    const partitionsOf = Map.groupBy(stored.partitions, ({ id }) => id.topicId);
    for (const backup of stored.backups) {
      const { topic, topicId } = backup;
      if ((ids.get(topic) ?? topicId) !== topicId || this.#options.metadata.topicById(topicId) !== undefined) continue;
      const problem = await backupProblem(
        source,
        backup,
        partitionsOf.get(topicId)?.map(({ manifest }) => manifest) ?? [],
      );
      if (problem === undefined) continue;
      refused.push({ topicId, text: `Not restored: ${problem}` });
      leftOut.add(topic);
    }
    const plan = withoutTopics(whole, leftOut);
    if (metadata === undefined && plan.topics.length === 0 && refused.length > 0)
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        refused
          .slice(0, NAMED_MAX)
          .map(({ text }) => text)
          .join(' '),
      );
    const planned = stored.backups.filter(({ topic, topicId }) => ids.get(topic) === topicId && !leftOut.has(topic));
    const groupProblems = await savedGroupProblems(source, planned);
    const notes = missingCopyNotes(cluster, lost);
    for (const { name, id } of deleted) {
      notes.push(
        `${name} was deleted after an earlier attempt, and is left out. If the store still has it, "chronik restore ${name} --from ${source.description} --tiered --generation ${id}" restores its records, without the offsets of groups.`,
      );
    }
    notes.push(...retentionNotes(plan.topics.map(({ name, retention }) => [name, retention])));
    for (const { name } of plan.topics.filter((each) => each.dropsDeleteOnDisable))
      notes.push(`${name} is restored without remote.log.delete.on.disable, which would delete its restored records.`);
    const usesDefault = plan.topics.some(({ configs }) => !configs.has('cleanup.policy'));
    if (usesDefault && !('cleanup.policy' in lost.retentionDefaults)) notes.push(UNKNOWN_POLICY);
    if (metadata === undefined) notes.push(this.#missingMetadataNote(plan, begun));
    else if (plan.topics.length === 0) notes.push('The cluster had no topics when its metadata were copied.');
    if (unknown.size > 0) {
      notes.push(
        `The store also has topics that the copy of the metadata does not know, perhaps because they were created later: ${[...unknown].slice(0, NAMED_MAX).join(', ')}${unknown.size > NAMED_MAX ? ' and more' : ''}. "chronik restore TOPIC --from ${source.description} --tiered --generation ID" restores one.`,
      );
    }
    return {
      lost,
      plan,
      problems: [...stored.problems, ...refused, ...groupProblems, ...unfinishedTopics(plan, lost)],
      notes,
      superseded: stored.superseded,
    };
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

  /** By the id of the lost cluster. Refuses after a completed restore: another would bring back what was deleted since. */
  async #unfinishedAttempts(own: ReadonlyMap<Uuid, ListedCluster>): Promise<ReadonlyMap<Uuid, Attempt>> {
    const { store, metadata } = this.#options;
    const attempts = new Map<Uuid, Attempt>();
    for (const [clusterId, succession] of await readOwnRestores(store, own, metadata.clusterId)) {
      if (succession.state === 'done') {
        throw new ApiError(
          ErrorCode.INVALID_REQUEST,
          `This cluster was restored from ${clusterId || 'its topics'} already. To restore it again, start the nodes with empty data folders.`,
        );
      }
      attempts.set(clusterId, succession);
    }
    await this.#refuseReplaced();
    return attempts;
  }

  /** An unfinished attempt's manifests in this cluster's store look complete, but cover only the start of each log. */
  #refuseOtherSource(attempts: ReadonlyMap<Uuid, Attempt>, cluster: ListedCluster): void {
    const [begunId] = attempts.keys();
    if (begunId === undefined) return;
    const earlier = attempts.get(cluster.clusterId);
    if (earlier !== undefined && (wasSameStore(earlier, cluster) || !this.#isSameStore)) return;
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `This cluster has begun to restore ${begunId || 'topics without their cluster'}. To continue, repeat the command with the same --from${begunId && ` and with --cluster=${begunId}`}. To restore something else, start the nodes with empty data folders.`,
    );
  }

  /** Refuses a source cluster whose own restore is unfinished, unless the request names it: its objects look complete. */
  async #inheritedProblems(listed: ReadonlyMap<Uuid, ListedCluster>, cluster: ListedCluster): Promise<string[]> {
    const { source, metadata, request } = this.#options;
    const found = await unfinishedRestore(source, listed, cluster, metadata.clusterId);
    if (found === undefined) return [];
    const problem = `The cluster ${found.successor} has not finished its restore of ${found.original}, so topics, records and groups may be missing.`;
    const remedy = `with --cluster=${found.original} and the --from of that restore, if it had one`;
    if (request.clusterId !== '') return [`${problem} To get them, restore on empty data folders ${remedy}.`];
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `${problem} Repeat the command ${remedy}. To restore only the part that is here, add just --cluster=${cluster.clusterId || found.original}.`,
    );
  }

  /** A cluster with a successor uploads nothing. */
  async #refuseReplaced(): Promise<void> {
    const { store, metadata } = this.#options;
    for await (const { key } of store.list(successorsPrefix(metadata.clusterId))) {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `The restore of another cluster has replaced this one, and owns the objects: see ${key} in ${store.description}. Go on with that cluster, or start the nodes with empty data folders.`,
      );
    }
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
    damage: Damage[],
    save: () => Promise<void>,
  ): AsyncIterable<RestoreStep> {
    const saveProblems = async (): Promise<void> => {
      if (this.#topicProblems.length === 0) return;
      damage.push(...this.#topicProblems.splice(0));
      await save();
    };
    for await (const step of this.#each('topics', topics, (topic) => this.#restoreTopic(topic))) {
      await saveProblems();
      yield step;
    }
    await saveProblems();
  }

  async #restoreTopic(topic: PlannedTopic): Promise<void> {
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

  #missingMetadataNote({ topics }: RestorePlan, begun: Sources): string {
    const { source } = this.#options;
    if (topics.length === 0 && Object.keys(begun).length === 0) {
      throw new ApiError(ErrorCode.INVALID_REQUEST, `${source.description} has neither a cluster nor topics.`);
    }
    return 'There is no usable copy of the metadata: topics are restored from what the store has of them, and their retention limits, users, ACLs, quotas and settings of brokers are missing.';
  }

  #step(message: string): RestoreStep {
    return { message, done: this.#done, total: Math.max(this.#total, this.#done + 1), report: undefined };
  }
}

/** Drops the backups that later topics have replaced, and adds those that have lost their description. */
async function withCurrentBackups(source: ObjectStore, found: Found): Promise<Found> {
  // Only a description has the time by which one backup replaces another.
  const replaced = await replacedBackups(source, found.backups);
  const partitions = found.partitions.filter(({ id }) => !replaced.has(id.topicId));
  const ofKeys = partitions.filter(({ manifestKey }) => isBackupKey(manifestKey)).map(({ id }) => id);
  const backups = new Map([...ofKeys, ...found.backups].map((each) => [each.topicId, each]));
  return { ...found, partitions, backups: [...backups.values()].filter(({ topicId }) => !replaced.has(topicId)) };
}
