// The second stage of a restore or drill: decides what the new cluster gets, and what the report says. Pure.
import type { Uuid } from '../../base/index.ts';
import { ApiError, isDeletedRestore, type MetadataState, RESTORING, SHARE_GROUP_STATE } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type Finding, finding, type RetentionDefaults, retentionNotes } from '../../recovery-points/index.ts';
import type { ClusterSource } from '../source/cluster-source.ts';
import type { Survey } from '../source/source-survey.ts';
import { continued, sourceOf } from './continuation.ts';
import { lossesOf } from './losses.ts';
import type { Attempt } from './restore-marker.ts';
import { type PlannedTopic, planRestore, type RestorePlan, unfinishedTopics, withoutTopics } from './restore-plan.ts';

const NAMED_MAX = 10;
const UNKNOWN_POLICY =
  'The former default of cleanup.policy is not known. If it was compact, set that before producers continue, or topics without a policy of their own are not compacted, and lose records when they grow beyond retention.bytes.';
const NO_SCHEMAS =
  'The schemas are missing too: the store has their snapshot, but it cannot be restored without the metadata or uploads of their topic. New schemas may get the ids of the missing ones. To get them, restore from a copy of the store that has the metadata, on empty data folders and with an empty store.';
const NO_METADATA =
  'There is no usable copy of the metadata: topics are restored from what the store has of them, and their retention limits, users, ACLs, quotas and settings of brokers are missing.';
const NO_SHARES =
  'The store has no start offsets of share groups, so they begin where share.auto.offset.reset says, and may skip waiting records. Reset their offsets before their consumers start.';
const SOURCE_GONE =
  'The store no longer has the state that it was begun with. Put its objects back, or start the nodes with empty data folders to restore the present state, or delete the topic to go on without it.';

/** The cluster that is to be filled. */
export interface Target {
  readonly state: MetadataState;
  readonly schemaTopic: string;
  /** Its defaults, once the lost cluster's settings are restored. */
  readonly defaults: RetentionDefaults;
  /** See PlanOptions. */
  readonly otherRestores: number;
  readonly earlier?: Attempt | undefined;
  /** Absent for a drill, whose restore would come at another time. */
  readonly nowMs?: number;
}

export interface ClusterPlan extends RestorePlan, Required<Pick<Attempt, 'losses' | 'sources' | 'findings'>> {
  readonly survey: Survey;
  /** The topics that this attempt creates or completes. */
  readonly pending: readonly PlannedTopic[];
}

/** A topic that exists keeps the sources, losses and findings with which it was created. Throws ApiError. */
export function planCluster(survey: Survey, target: Target): ClusterPlan {
  const { lost, stored, ofBackups } = survey;
  const { state, earlier, nowMs } = target;
  const exists = (id: Uuid | undefined): boolean => id !== undefined && state.topicById(id) !== undefined;
  const times = nowMs === undefined ? {} : { times: { nowMs, savedMs: survey.point.timeMs } };
  const whole = planRestore({ ...target, ...times, source: lost, stored, ofBackups });
  const ids = new Map(whole.topics.map(({ name, id }) => [name, id]));
  const deleted = whole.topics.filter(({ id }) => isDeletedRestore(state, id));
  const refused = survey.refused.filter(
    ({ topic, topicId }) => (ids.get(topic) ?? topicId) === topicId && !exists(topicId),
  );
  const plan = withoutTopics(
    whole,
    new Set([...deleted.map(({ name }) => name), ...refused.map(({ topic }) => topic)]),
  );
  const refusals = refused.map(({ topicId, reason }) => finding('damage', `Not restored: ${reason}`, topicId));
  const begun = Object.entries(earlier?.sources ?? {}).filter(([id]) => exists(id));
  if (lost.metadata === undefined && plan.topics.length + begun.length === 0) {
    const reasons = refusals.slice(0, NAMED_MAX).map(({ text }) => text);
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      reasons.join(' ') || `${survey.store} has neither a cluster nor topics.`,
    );
  }
  const sources = Object.fromEntries([
    ...plan.topics.map(({ id, partitions }) => [id, partitions.map(sourceOf)] as const),
    ...begun,
  ]);
  const pending = plan.topics.filter(({ id }) => !exists(id));
  const failures: Finding[] = [];
  const planned = new Map(plan.topics.map((topic) => [topic.id, topic]));
  for (const { id, name, configs } of state.topics()) {
    if (configs.get('remote.source') !== RESTORING || sources[id] === undefined) continue;
    const topic = planned.has(id) ? continued(state, planned.get(id)!, sources[id]) : undefined;
    if (topic === undefined) failures.push(failureOf(`the topic ${name}`, SOURCE_GONE));
    else pending.push(topic);
  }
  const found = [...survey.findings, ...refusals, ...unfinishedTopics(plan, lost), ...plan.topics.flatMap(findingsOf)];
  const findings = [
    ...(earlier?.findings ?? []).filter(({ severity, topicId }) =>
      topicId === undefined ? severity === 'damage' : exists(topicId),
    ),
    ...found.filter(({ topicId }) => topicId === undefined || !(exists(topicId) || isDeletedRestore(state, topicId))),
    ...deleted.map((topic) => finding('note', deletedNote(survey, topic))),
    ...retentionNotes(plan.topics.map(({ name, retention }) => [name, retention])),
    ...clusterNotes(survey, plan, target).map((text) => finding('note', text)),
    ...failures,
  ];
  return { ...plan, survey, pending, sources, findings, losses: lossesOf(lost, plan, exists, earlier?.losses) };
}

export function failureOf(name: string, reason: string): Finding {
  return finding('failure', `${name} could not be restored. ${reason}`);
}

function findingsOf(topic: PlannedTopic): Finding[] {
  const { id, name, configs, partitions, policyNotes, dropsDeleteOnDisable, formerRetentionMs } = topic;
  const notes = [...policyNotes];
  if (formerRetentionMs !== undefined)
    notes.push(
      `${name} gets retention.ms=${configs.get('retention.ms')}, since its records have aged meanwhile. "chronik config set topic:${name} retention.ms=${formerRetentionMs}" lets them expire.`,
    );
  if (dropsDeleteOnDisable)
    notes.push(`${name} is restored without remote.log.delete.on.disable, which would delete its restored records.`);
  const damage = partitions.flatMap((each) => each.damage ?? []);
  return [...damage.map((text) => finding('damage', text, id)), ...notes.map((text) => finding('note', text, id))];
}

function deletedNote({ store }: Survey, { name, id }: PlannedTopic): string {
  return `${name} was deleted after an earlier attempt, and is left out. If the store still has it, "chronik restore ${name} --from ${store} --tiered --generation ${id}" restores it.`;
}

function clusterNotes({ store, lost, unknown }: Survey, plan: RestorePlan, { state, schemaTopic }: Target): string[] {
  const { metadata, schemas, shares } = lost;
  const notes = [...policyNotesOf(plan, lost), ...addedPartitionNotes(plan, lost)];
  if (metadata === undefined) notes.push(NO_METADATA);
  else if (plan.topics.length === 0) notes.push('The cluster had no topics when its metadata were copied.');
  if (metadata === undefined && schemas?.length && !plan.topics.some(({ name }) => name === schemaTopic))
    notes.push(NO_SCHEMAS);
  if (shares === undefined && metadata?.topic(SHARE_GROUP_STATE) !== undefined) notes.push(NO_SHARES);
  const others = unknown
    .filter(({ topicId }) => state.topicById(topicId) === undefined)
    .map(({ topic, topicId }) => `${topic} (${topicId})`);
  if (others.length > 0) {
    notes.push(
      `The store also has topics that the copy of the metadata does not know, perhaps because they were created later: ${others.slice(0, NAMED_MAX).join(', ')}${others.length > NAMED_MAX ? ' and more' : ''}. "chronik restore TOPIC --from ${store} --tiered --generation ID" restores one.`,
    );
  }
  return notes;
}

function policyNotesOf(plan: RestorePlan, lost: ClusterSource): string[] {
  const usesDefault = plan.topics.some(({ configs }) => !configs.has('cleanup.policy'));
  return usesDefault && !('cleanup.policy' in lost.retentionDefaults) ? [UNKNOWN_POLICY] : [];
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
