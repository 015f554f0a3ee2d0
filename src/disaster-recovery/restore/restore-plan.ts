import { listed, type Uuid, ZERO_UUID } from '../../base/index.ts';
import type { RestoredPartition } from '../../cluster/index.ts';
import { isClosedMark, isTrue, REPLACING, RESTORE_POINT } from '../../config/index.ts';
import type { GroupOffsets, SnapshotOffset } from '../../coordinator/index.ts';
import type { LeaderEpoch, Offset, RemoteHead } from '../../log/index.ts';
import { RESTORING, SAFETY_LEVEL, wantedFactor, withoutLink } from '../../metadata/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import {
  chooseGeneration,
  expiresSoon,
  type Finding,
  finding,
  generationsByName,
  type KeptRetention,
  keptRetention,
  lastCopiedMs,
  ledgerOf,
  missingIn,
  outdatedPolicyNotes,
  overlap,
  prolongedMs,
  type RetentionDefaults,
  UNKNOWN_EPOCHS,
  UNKNOWN_OFFSETS,
  withoutOutdated,
} from '../../recovery-points/index.ts';
import { describeLoss, isBackupKey, isLeaderKey, lostInGaps, lostRanges, parseObjectKey } from '../../tiering/index.ts';
import { type ClusterSource, schemaSeriesOf } from '../source/cluster-source.ts';
import type { StoredPartition, StoredTopics } from '../source/stored-partitions.ts';
import { type LogPlan, planLog } from './log-plan.ts';

/** The last known leader epoch and offset range of a partition. */
interface LastKnown {
  readonly leaderEpoch: LeaderEpoch;
  readonly startOffset: Offset;
  /** -1: unknown. */
  readonly endOffset: Offset;
  /** How many later offsets are taken to be used. */
  readonly unknownOffsets: number;
  /** See RemoteHead. */
  readonly skipped: RemoteHead['skipped'];
}

export interface PlannedPartition extends RestoredPartition {
  readonly leaderEpoch: LeaderEpoch;
  /** See Extent. */
  readonly continueAt: Offset;
  readonly stored?: StoredPartition | undefined;
  /** Absent if the store has no segments to restore. */
  readonly log?: LogPlan;
  /** The batches of the schema registry's topic, which replace the segments. */
  readonly schemas?: Buffer;
  /** Error message, if the segments are newer than `schemas`, but incomplete. */
  readonly damage?: string;
}

export interface PlannedTopic {
  readonly name: string;
  readonly id: Uuid;
  /** -1: the default of the new cluster. */
  readonly replicationFactor: number;
  /** The topic's own settings, and those of `retention`. */
  readonly configs: ReadonlyMap<string, string>;
  readonly retention: KeptRetention;
  /** The `retention.ms` that `configs` have raised, so that the restored records do not expire at once. */
  readonly formerRetentionMs?: number | undefined;
  readonly isCompacted: boolean;
  /** Whether `remote.log.delete.on.disable` is left out of `configs`. */
  readonly dropsDeleteOnDisable: boolean;
  /** Tells the user if `configs` lack a policy of compaction that may be outdated. */
  readonly policyNotes: readonly string[];
  readonly partitions: readonly PlannedPartition[];
  /** The start offsets of share groups. */
  readonly shares: readonly (SnapshotOffset & { readonly group: string })[];
}

export interface RestorePlan {
  readonly topics: readonly PlannedTopic[];
  readonly groups: readonly GroupOffsets[];
}

const DELETE_ON_DISABLE = 'remote.log.delete.on.disable';
const LATE = 'The last records were not copied yet.';
const LOST_END = 'Objects of its newest manifest are missing in the store.';
/** The snapshots of schemas and watermarks are written independently, so the store does not show which it is. */
const NO_SCHEMAS = 'Schemas are missing: they were not copied yet, or their copy is lost, damaged or cut short.';
/** The values of `remote.source` that a restore sets, and what the report says of a topic that still had one. */
const UNFINISHED: ReadonlyMap<string | undefined, string> = new Map([
  [
    RESTORING,
    'was still being restored when the metadata were copied, so it may lack records. Delete it and restore it from its source.',
  ],
  [
    REPLACING,
    'was about to be replaced by a restored topic when the metadata were copied, and lacks the records of that topic. Restore them from their source.',
  ],
]);
/** How far a log can have grown since its saved high watermark, with the offsets that recoveries skip. */
const GROWTH_MAX = 100 * UNKNOWN_OFFSETS;
/** Maximum log end without a watermark; leaves room for the skipped offsets and new records below 2^53. */
const END_MAX = 2 ** 52;
/** An outage counts as long from here on, or from half of a topic's retention. */
const OUTAGE_MS_MIN = 86_400_000;

/** Description of a topic, from the metadata snapshot or, without one, from its manifests. */
interface TopicInfo {
  readonly name: string;
  readonly id: Uuid;
  readonly configs: ReadonlyMap<string, string>;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly leaderEpochs: readonly number[];
  readonly policyNotes?: readonly string[];
}

export interface PlanOptions {
  readonly source: ClusterSource;
  readonly stored: StoredTopics;
  /** The topic of the schema registry, which has a snapshot of its own. */
  readonly schemaTopic: string;
  /** The defaults of the new cluster, once the lost one's settings are restored. */
  readonly defaults: RetentionDefaults;
  /** Former defaults that only the backup of a topic tells, by topic id. */
  readonly ofBackups?: ReadonlyMap<Uuid, RetentionDefaults>;
  /** Other restores of the lost cluster. Each has used the offsets and leader epochs behind those that it skipped. */
  readonly otherRestores?: number;
  /** The time of the restore, and of the state that it brings back. */
  readonly times?: { readonly nowMs: number; readonly savedMs: number };
}

/** Decides what the restored cluster will contain. Pure. */
export function planRestore(options: PlanOptions): RestorePlan {
  const { source, stored, schemaTopic, defaults, ofBackups, otherRestores = 0 } = options;
  const partitionsOf = Map.groupBy(stored.partitions, ({ id }) => id.topicId);
  const described = source.metadata === undefined ? topicsOfManifests(partitionsOf) : topicsOfMetadata(source.metadata);
  const facts = withAllPartitions(described, stored, source);
  const groups = offsetsOf(facts, source.groups);
  const shares = offsetsOf(facts, source.shares ?? []);
  const sharesOf = Map.groupBy(
    shares.flatMap(({ group, offsets }) => offsets.map((each) => ({ ...each, group }))),
    ({ topicId }) => topicId,
  );
  const committed = largestCommitted([...groups, ...shares], facts, source);
  // A store of data format 4 or earlier is restored with its end offsets, as those formats have promised.
  const keepsEnds = (source.metadata?.featureLevel ?? SAFETY_LEVEL) < SAFETY_LEVEL;
  const unknownOffsets = keepsEnds ? 0 : (1 + otherRestores) * UNKNOWN_OFFSETS;
  // At any level, new manifests must sort after those of the other restores.
  const unknownEpochs = ((keepsEnds ? 0 : 1) + otherRestores) * UNKNOWN_EPOCHS;
  const topics = facts.map((topic): PlannedTopic => {
    const { name, id, replicationFactor, policyNotes = [] } = topic;
    // The records of an attached topic expire at its source.
    const retention = topic.configs.has('remote.source')
      ? { known: {}, unknown: {} }
      : keptRetention(
          Object.fromEntries(topic.configs),
          { ...ofBackups?.get(id), ...source.retentionDefaults },
          defaults,
          largestBytes(partitionsOf.get(id) ?? []),
        );
    const configs = new Map([...topic.configs, ...Object.entries({ ...retention.known, ...retention.unknown })]);
    const prolonged = prolongedRetention(configs, partitionsOf.get(id) ?? [], options);
    if (prolonged !== undefined) configs.set('retention.ms', String(prolonged.neededMs));
    // With tiering off, which may be the default here, the uploader would delete the segments that are restored.
    const dropsDeleteOnDisable =
      partitionsOf.get(id)?.some(({ manifest }) => manifest.segments.length > 0) === true &&
      isTrue(configs.get(DELETE_ON_DISABLE)) &&
      !isTrue(configs.get('remote.storage.enable'));
    if (dropsDeleteOnDisable) configs.delete(DELETE_ON_DISABLE);
    // The user may set an outdated policy again, and compaction then needs all records on the nodes.
    const isCompacted =
      policyNotes.length > 0 ||
      (configs.get('cleanup.policy') ?? defaults['cleanup.policy'])?.includes('compact') === true;
    const found = new Map((partitionsOf.get(id) ?? []).map((each) => [each.id.partition, each]));
    const partitions = Array.from({ length: topic.partitions }, (_, partition) => {
      const watermark = source.watermarks.get(id, partition);
      const term = termOf(found.get(partition));
      const knownEpoch = Math.max(topic.leaderEpochs[partition] ?? 0, watermark?.leaderEpoch ?? term);
      const last: LastKnown = {
        // New manifests must sort after the stored one.
        leaderEpoch: Math.max(knownEpoch + unknownEpochs, term),
        startOffset: watermark?.startOffset ?? 0,
        endOffset: Math.max(watermark?.highWatermark ?? -1, committed.get(`${name}/${partition}`) ?? -1),
        unknownOffsets,
        skipped: source.metadata?.firstHead(id, partition)?.skipped,
      };
      const ofSegments = planPartition(topic, partition, found.get(partition), last, isCompacted);
      if (name !== schemaTopic || partition !== 0) return ofSegments;
      return withSchemas(source, topic, ofSegments, last);
    });
    return {
      name,
      id,
      replicationFactor,
      configs,
      retention,
      formerRetentionMs: prolonged?.formerMs,
      isCompacted,
      dropsDeleteOnDisable,
      policyNotes,
      partitions,
      shares: sharesOf.get(id) ?? [],
    };
  });
  return { topics, groups };
}

/**
 * The retention that keeps a topic's records after a long outage. After a short one they expire as they would have in
 * the lost cluster.
 */
function prolongedRetention(
  configs: ReadonlyMap<string, string>,
  partitions: readonly StoredPartition[],
  { defaults, times }: PlanOptions,
): { readonly formerMs: number; readonly neededMs: number } | undefined {
  const setting = (name: string): string | undefined => configs.get(name) ?? defaults[name];
  if (times === undefined || configs.has('remote.source') || !setting('cleanup.policy')?.includes('delete'))
    return undefined;
  const formerMs = Number(setting('retention.ms'));
  const manifests = partitions.map(({ manifest }) => manifest);
  const firstTimes = manifests.map(({ segments }) => segments[0]?.maxTimestamp ?? -1).filter((timeMs) => timeMs >= 0);
  const ageMs = times.nowMs - firstTimes.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  const outageMs = times.nowMs - Math.max(times.savedMs, lastCopiedMs(manifests));
  const isLong = outageMs > Math.min(OUTAGE_MS_MIN, formerMs / 2);
  return isLong && expiresSoon(ageMs, formerMs) ? { formerMs, neededMs: prolongedMs(ageMs, formerMs) } : undefined;
}

/** The plan without these topics and their offsets. */
export function withoutTopics({ topics, groups }: RestorePlan, names: ReadonlySet<string>): RestorePlan {
  const remaining = groups.map((each) => ({ ...each, offsets: each.offsets.filter(({ topic }) => !names.has(topic)) }));
  return {
    topics: topics.filter(({ name }) => !names.has(name)),
    groups: remaining.filter(({ offsets }) => offsets.length > 0),
  };
}

/** The topics of the plan that a restore was filling or replacing in the lost cluster. Their objects look complete. */
export function unfinishedTopics({ topics }: RestorePlan, { metadata }: ClusterSource): Finding[] {
  return topics.flatMap(({ id, name }) => {
    const configs = metadata?.topicById(id)?.configs;
    const problem = UNFINISHED.get(
      isClosedMark(configs?.get(RESTORE_POINT)) ? RESTORING : configs?.get('remote.source'),
    );
    return problem === undefined ? [] : [finding('damage', `${name} ${problem}`, id)];
  });
}

/** The term of the last leader that wrote a manifest, which may be far above the epochs of its records. */
function termOf(stored: StoredPartition | undefined): LeaderEpoch {
  const keys = stored === undefined ? [] : [stored.manifestKey, stored.newestKey];
  return Math.max(0, ...keys.map((key) => (isBackupKey(key) ? 0 : (parseObjectKey(key)?.term ?? 0))));
}

function largestBytes(partitions: readonly StoredPartition[]): number {
  const sizes = partitions.map(({ manifest }) => manifest.segments.reduce((sum, each) => sum + each.recordsBytes, 0));
  return sizes.reduce((largest, size) => Math.max(largest, size), 0);
}

function planPartition(
  { name: topic, configs }: TopicInfo,
  partition: number,
  stored: StoredPartition | undefined,
  last: LastKnown,
  isCompacted: boolean,
): PlannedPartition {
  const facts = { topic, partition, leaderEpoch: last.leaderEpoch, lostAtStart: 0, lostInGaps: 0 };
  // An attached topic is attached again, and only needs higher leader epochs.
  if (configs.has('remote.source')) {
    return { ...facts, startOffset: 0, endOffset: 0, lastKnownEnd: -1, continueAt: 0, problem: '' };
  }
  if (stored === undefined) {
    const { startOffset, endOffset: lastKnownEnd } = last;
    const skipped = overlap(last.skipped, startOffset, lastKnownEnd);
    const problem = lastKnownEnd > startOffset + skipped ? whyNotStored(configs) : '';
    const continueAt = Math.max(startOffset, lastKnownEnd) + last.unknownOffsets;
    return { ...facts, startOffset, endOffset: startOffset, lastKnownEnd, skipped, continueAt, problem };
  }
  const { intact: manifest, lostAtStart, passedEnd = -1 } = stored;
  const { startOffset, endOffset } = manifest;
  const ledger = ledgerOf(manifest);
  // The ledger may know of batches that are newer than the watermarks.
  const reachedTo = Math.max(last.endOffset, passedEnd);
  const lastKnownEnd = ledger.open.reduce((end, { nextOffset }) => Math.max(end, nextOffset + 1), reachedTo);
  const continueAt = Math.max(endOffset, lastKnownEnd) + last.unknownOffsets;
  const cause = endOffset < passedEnd ? LOST_END : LATE;
  const skipped = overlap(last.skipped, endOffset, lastKnownEnd);
  const problem = [describeLoss(stored) || (endOffset + skipped < lastKnownEnd ? cause : ''), gapsOf(stored)]
    .join(' ')
    .trim();
  const log = planLog({ manifest, startOffset, endOffset, ledger, continueAt }, isCompacted);
  return {
    ...facts,
    startOffset,
    endOffset,
    lastKnownEnd,
    skipped,
    lostAtStart,
    lostInGaps: lostInGaps(stored),
    lostRanges: lostRanges(stored),
    continueAt,
    problem,
    stored,
    log,
  };
}

/** A sentence about the records that were deleted between two runs of a backup, or ''. */
function gapsOf({ manifest, manifestKey }: StoredPartition): string {
  const gaps = isBackupKey(manifestKey) ? missingIn(manifest, 0) : [];
  if (gaps.length === 0) return '';
  return `The backup has no records with offsets ${listed(gaps.map(([from, to]) => `${from} to ${to}`))}.`;
}

/** The schemas come from their snapshot, unless their segments are newer and complete. */
function withSchemas(
  source: ClusterSource,
  { name, id }: TopicInfo,
  ofSegments: PlannedPartition,
  last: LastKnown,
): PlannedPartition {
  if (!source.schemas?.length)
    return ofSegments.log === undefined && ofSegments.problem !== ''
      ? { ...ofSegments, problem: NO_SCHEMAS }
      : ofSegments;
  // The snapshot may be of another topic with this name, whose offsets are unrelated.
  const deletedTo = source.schemaSeries === schemaSeriesOf(id) ? ofSegments.stored?.deletedTo : undefined;
  const passedEnd = ofSegments.stored?.passedEnd;
  const known = {
    ...last,
    startOffset: Math.max(last.startOffset, deletedTo ?? 0),
    endOffset: Math.max(last.endOffset, passedEnd ?? -1),
  };
  const spare = { stored: ofSegments.stored };
  const ofSnapshot = { ...planSchemas(name, source.schemas, known), ...spare };
  if (ofSegments.log === undefined || ofSegments.endOffset <= ofSnapshot.endOffset) return ofSnapshot;
  if (ofSegments.lostAtStart + ofSegments.lostInGaps === 0) return ofSegments;
  const endOffset = Math.max(ofSegments.endOffset, ofSegments.lastKnownEnd);
  const damage = `${name}-0: objects are missing, so the older snapshot of the schemas is used: offsets ${ofSnapshot.endOffset} to ${ofSegments.endOffset - 1} are lost.`;
  return { ...planSchemas(name, source.schemas, { ...known, endOffset }), ...spare, damage };
}

/** The schema snapshot holds the whole log up to its time. */
function planSchemas(topic: string, schemas: Buffer, last: LastKnown): PlannedPartition {
  const batches = [...iterateBatches(schemas)];
  // A deletion of records causes no new snapshot.
  const startOffset = Math.max(batchHeader.baseOffset(schemas, 0), last.startOffset);
  const endOffset = Math.max(startOffset, batchHeader.lastOffset(schemas, batches.at(-1)!) + 1);
  return {
    topic,
    partition: 0,
    leaderEpoch: last.leaderEpoch,
    lastKnownEnd: last.endOffset,
    startOffset,
    endOffset,
    continueAt: Math.max(endOffset, last.endOffset) + last.unknownOffsets,
    lostAtStart: 0,
    lostInGaps: 0,
    problem: endOffset < last.endOffset ? NO_SCHEMAS : '',
    schemas,
  };
}

function whyNotStored(configs: ReadonlyMap<string, string>): string {
  const isTiered = isTrue(configs.get('remote.storage.enable'));
  return isTiered ? 'The store has nothing usable of it.' : 'The topic was not copied (remote.storage.enable).';
}

/** Adds the partitions that were created after the metadata snapshot, if any other object tells of them. */
function withAllPartitions(topics: readonly TopicInfo[], stored: StoredTopics, source: ClusterSource): TopicInfo[] {
  const counts = new Map<Uuid, number>();
  const note = ({ topicId, partition }: { readonly topicId: Uuid; readonly partition: number }): void =>
    void counts.set(topicId, Math.max(counts.get(topicId) ?? 0, partition + 1));
  for (const { id } of stored.partitions) note(id);
  for (const { offsets } of source.groups) offsets.forEach(note);
  return topics.map((topic) => ({
    ...topic,
    partitions: Math.max(topic.partitions, counts.get(topic.id) ?? 0, source.watermarks.countOf(topic.id)),
  }));
}

/**
 * Drops offsets that belong to other topics of the same name, since offsets and metadata are saved at different times.
 */
function offsetsOf(topics: readonly TopicInfo[], groups: readonly GroupOffsets[]): readonly GroupOffsets[] {
  const named = new Map(topics.map((each) => [each.name, each]));
  const isRestored = ({ topic, topicId, partition }: SnapshotOffset): boolean => {
    const restored = named.get(topic);
    return restored !== undefined && partition < restored.partitions && [ZERO_UUID, restored.id].includes(topicId);
  };
  return groups
    .map(({ group, offsets }) => ({ group, offsets: offsets.filter(isRestored) }))
    .filter(({ offsets }) => offsets.length > 0);
}

/**
 * The highest committed offset of each partition, which may be newer than the saved high watermark. Clients can commit
 * any number, so those that the log cannot have reached do not count.
 */
function largestCommitted(
  groups: readonly GroupOffsets[],
  topics: readonly TopicInfo[],
  { watermarks }: ClusterSource,
): ReadonlyMap<string, Offset> {
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  const largest = new Map<string, Offset>();
  const note = ({ topic, partition, offset }: SnapshotOffset): void => {
    const key = `${topic}/${partition}`;
    const saved = watermarks.get(ids.get(topic)!, partition)?.highWatermark;
    const reachable = saved === undefined ? END_MAX : saved + GROWTH_MAX;
    if (offset <= reachable && offset > (largest.get(key) ?? 0)) largest.set(key, offset);
  };
  for (const { offsets } of groups) offsets.forEach(note);
  return largest;
}

/** Removes the marker of an unfinished restore and the link settings, so that a mirror becomes an ordinary topic. */
function settled(configs: ReadonlyMap<string, string>): Map<string, string> {
  const own = withoutLink(configs);
  if (UNFINISHED.has(own.get('remote.source'))) own.delete('remote.source');
  if (isClosedMark(own.get(RESTORE_POINT))) own.delete(RESTORE_POINT);
  return own;
}

function topicsOfMetadata(metadata: NonNullable<ClusterSource['metadata']>): TopicInfo[] {
  return metadata
    .topics()
    .filter(({ internal }) => !internal)
    .map(({ name, id, configs, partitions }) => ({
      name,
      id,
      configs: settled(configs),
      partitions: partitions.length,
      replicationFactor: wantedFactor(metadata, id, 0),
      leaderEpochs: partitions.map(({ leaderEpoch }) => leaderEpoch),
    }));
}

/** Describes topics by their manifests. Among topics with the same name, the most recently uploaded one wins. */
function topicsOfManifests(partitionsOf: ReadonlyMap<Uuid, readonly StoredPartition[]>): TopicInfo[] {
  const all = [...partitionsOf].map(([topicId, partitions]) => {
    const manifests = partitions.map(({ manifest }) => manifest);
    const { topic, configs } = manifests.reduce((a, b) => (lastCopiedMs([b]) > lastCopiedMs([a]) ? b : a));
    const isBackup =
      partitions.some(({ manifestKey }) => isBackupKey(manifestKey)) &&
      !partitions.some(({ manifestKey }) => isLeaderKey(manifestKey));
    return { topic, topicId, copiedMs: lastCopiedMs(manifests), configs, isBackup };
  });
  return [...generationsByName(all).values()]
    .map((generations) => {
      const { topic: name, topicId: id, configs, isBackup } = chooseGeneration(generations)!;
      const own = settled(new Map(Object.entries(withoutOutdated(configs, isBackup))));
      const policyNotes = outdatedPolicyNotes(name, configs, isBackup);
      return { name, id, configs: own, partitions: 0, replicationFactor: -1, leaderEpochs: [], policyNotes };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
