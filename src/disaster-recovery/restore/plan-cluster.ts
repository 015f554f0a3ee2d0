import type { Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { retentionNotes } from '../../copies/index.ts';
import type { LogId } from '../../log/index.ts';
import { ApiError, isDeletedRestore, type Metadata } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { isBackupKey } from '../../tiering/index.ts';
import { askForRetentionDefaults, commonDefaults } from '../copies/retention-defaults.ts';
import { backupProblem, replacedBackups, savedDelays, savedGroupProblems } from '../source/backups.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { type ClusterSource, missingCopyNotes, readClusterSource } from '../source/cluster-source.ts';
import { type Damage, type Found, findStoredPartitions, type StoredPartition } from '../source/stored-partitions.ts';
import { type PlannedTopic, planRestore, type RestorePlan, unfinishedTopics, withoutTopics } from './restore-plan.ts';
import type { Attempt } from './succession.ts';

const NAMED_MAX = 10;
const UNKNOWN_POLICY =
  'The former default of cleanup.policy is not known. If it was compact, set that before producers continue, or topics without a policy of their own are not compacted, and lose records when they grow beyond retention.bytes.';
const NO_SCHEMAS =
  'The schemas are missing too: the store has their snapshot, but it cannot be restored without the metadata or uploads of their topic. New schemas may get the ids of the missing ones. To get them, restore from a copy of the store that has the metadata, on empty data folders and with an empty store.';

export type Sources = NonNullable<Attempt['sources']>;

interface PlanOptions {
  readonly source: ObjectStore;
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  readonly config: LiveConfig;
}

interface ClusterPlan {
  readonly lost: ClusterSource;
  readonly plan: RestorePlan;
  readonly problems: readonly Damage[];
  readonly notes: readonly string[];
  /** Notes about the settings that a topic does not get. */
  readonly topicNotes: readonly Damage[];
}

/** Reads what the source has of a cluster, and plans its restore. Changes nothing. */
export async function planCluster(
  options: PlanOptions,
  clusterId: Uuid,
  begun: Sources = {},
  otherRestores = 0,
): Promise<ClusterPlan> {
  const { source, config, calls, metadata: own } = options;
  const schemaTopic = config.string('kafkastore.topic');
  const listed = clusterId === '' ? undefined : (await listClusters(source, clusterId)).get(clusterId);
  const cluster = listed ?? { clusterId, copies: new Map(), successors: [] };
  const lost = await readClusterSource(source, cluster, schemaTopic);
  const { metadata } = lost;
  const unknown = new Set<string>();
  const isWanted = ({ topic, topicId }: Pick<LogId, 'topic' | 'topicId'>): boolean => {
    if (metadata === undefined || metadata.topicById(topicId) !== undefined) return true;
    const isOwn = own.topicById(topicId) !== undefined;
    if (!isOwn && !metadata.topicsWithObjects.has(topicId)) unknown.add(`${topic} (${topicId})`);
    return false;
  };
  const begunWith = ({ topicId, partition }: LogId) => begun[topicId]?.[partition];
  const selection = { earlier: begunWith, watermarks: lost.watermarks };
  const found = await findStoredPartitions(source, isWanted, selection);
  // The topics of a cluster are its own, also those that it has restored in the folder of their backup.
  const stored =
    metadata === undefined ? await withCurrentBackups(source, withoutAttached(found)) : { ...found, backups: [] };
  const nodes = [...own.brokers.keys()];
  const answers = await Promise.all(nodes.map((nodeId) => askForRetentionDefaults(calls, nodeId, metadata)));
  const defaults = commonDefaults(answers.map((answer) => answer ?? {}));
  const ofBackups = await savedDelays(source, stored.backups);
  const whole = planRestore({ source: lost, stored, schemaTopic, defaults, ofBackups, otherRestores });
  const deleted = whole.topics.filter(({ id }) => isDeletedRestore(own, id));
  const leftOut = new Set(deleted.map(({ name }) => name));
  const refused: Damage[] = [];
  const ids = new Map(whole.topics.map(({ name, id }) => [name, id]));
  const partitionsOf = Map.groupBy(stored.partitions, ({ id }) => id.topicId);
  for (const backup of stored.backups) {
    const { topic, topicId } = backup;
    if ((ids.get(topic) ?? topicId) !== topicId || own.topicById(topicId) !== undefined) continue;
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
  notes.push(...settingsNotes(plan, lost), ...addedPartitionNotes(plan, lost));
  if (metadata === undefined) notes.push(missingMetadataNote(source, plan, begun), ...attachedNotes(found));
  else if (plan.topics.length === 0) notes.push('The cluster had no topics when its metadata were copied.');
  if (metadata === undefined && lost.schemas?.length && !ids.has(schemaTopic)) notes.push(NO_SCHEMAS);
  if (unknown.size > 0) {
    notes.push(
      `The store also has topics that the copy of the metadata does not know, perhaps because they were created later: ${[...unknown].slice(0, NAMED_MAX).join(', ')}${unknown.size > NAMED_MAX ? ' and more' : ''}. "chronik restore TOPIC --from ${source.description} --tiered --generation ID" restores one.`,
    );
  }
  return {
    lost,
    plan,
    problems: [...stored.problems, ...refused, ...groupProblems, ...plannedDamage(plan, lost)],
    notes,
    topicNotes: plan.topics.flatMap(droppedSettings),
  };
}

function plannedDamage(plan: RestorePlan, lost: ClusterSource): Damage[] {
  const ofPartitions = plan.topics.flatMap(({ id, partitions }) =>
    partitions.flatMap(({ damage }) => (damage === undefined ? [] : [{ topicId: id, text: damage }])),
  );
  return [...unfinishedTopics(plan, lost), ...ofPartitions];
}

function droppedSettings({ id, name, policyNotes, dropsDeleteOnDisable }: PlannedTopic): Damage[] {
  const texts = [...policyNotes];
  if (dropsDeleteOnDisable)
    texts.push(`${name} is restored without remote.log.delete.on.disable, which would delete its restored records.`);
  return texts.map((text) => ({ topicId: id, text }));
}

function settingsNotes(plan: RestorePlan, lost: ClusterSource): string[] {
  const notes = retentionNotes(plan.topics.map(({ name, retention }) => [name, retention]));
  const usesDefault = plan.topics.some(({ configs }) => !configs.has('cleanup.policy'));
  if (usesDefault && !('cleanup.policy' in lost.retentionDefaults)) notes.push(UNKNOWN_POLICY);
  return notes;
}

/** The store does not show whether such a partition is newer than the snapshot, or older. */
function addedPartitionNotes({ topics }: RestorePlan, { metadata }: ClusterSource): string[] {
  return topics.flatMap(({ id, name, partitions: { length } }) => {
    const known = metadata?.topicById(id)?.partitions.length ?? length;
    if (known >= length) return [];
    return [
      `${name} gets ${length} partitions, although the copy of the metadata has ${known}. The others were added just before the disaster, or an earlier recovery had given them up.`,
    ];
  });
}

function missingMetadataNote(source: ObjectStore, { topics }: RestorePlan, begun: Sources): string {
  if (topics.length === 0 && Object.keys(begun).length === 0) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, `${source.description} has neither a cluster nor topics.`);
  }
  return 'There is no usable copy of the metadata: topics are restored from what the store has of them, and their retention limits, users, ACLs, quotas and settings of brokers are missing.';
}

/** An attached topic has duplicates of its source's manifests, which describe another topic. */
function isAttached({ id, manifest }: StoredPartition): boolean {
  return manifest.topicId !== id.topicId;
}

function withoutAttached(found: Found): Found {
  return { ...found, partitions: found.partitions.filter((each) => !isAttached(each)) };
}

function attachedNotes({ partitions }: Found): string[] {
  const names = new Set(partitions.filter(isAttached).map(({ id }) => id.topic));
  return [...names].map(
    (name) => `${name} was attached, and is left out since its source is not known: attach it again.`,
  );
}

/** Drops the backups that later topics have replaced, and adds those that have lost their description. */
async function withCurrentBackups(source: ObjectStore, found: Found): Promise<Found> {
  const ofKeys = found.partitions.filter(({ manifestKey }) => isBackupKey(manifestKey)).map(({ id }) => id);
  const backups = [...new Map([...ofKeys, ...found.backups].map((each) => [each.topicId, each])).values()];
  const replaced = await replacedBackups(source, backups);
  const partitions = found.partitions.filter(({ id }) => !replaced.has(id.topicId));
  return { ...found, partitions, backups: backups.filter(({ topicId }) => !replaced.has(topicId)) };
}
