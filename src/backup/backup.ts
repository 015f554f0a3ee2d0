import type { Clock, Random } from '../base/index.ts';
import {
  describeSettings,
  EARLIEST,
  existingTopics,
  type KafkaClient,
  LATEST,
  offsetsAt,
  partitionKey,
  RawPartition,
  ResourceType,
  SOURCE_TOPIC,
  type TopicPartition,
} from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { ErrorCode, type MetadataResponseTopic } from '../protocol/index.ts';
import { type Finding, orderAfter, RETENTION_SETTINGS } from '../recovery-points/index.ts';
import { isBackupKey } from '../tiering/index.ts';
import { deletedAmong } from './deleted-topics.ts';
import { BackupError, DamageError, missedText } from './errors.ts';
import { type FailedTopic, FailedTopics, withRepair } from './failed-topics.ts';
import { otherGenerations, partitionsIn } from './importer.ts';
import { refuseClusterStore, storeOfCluster } from './location.ts';
import { newestManifest, type StoredManifest } from './manifests.ts';
import { copyRemaining, startRaiser } from './moving-start.ts';
import { NextPoint } from './next-point.ts';
import {
  type GroupNote,
  type SavedRange,
  type TopicNote,
  usableTopicNote,
  writeGroupNote,
  writeTopicNote,
} from './notes.ts';
import type { BackedUpPartition } from './partition-backup.ts';
import { type BackupPoint, topicKey } from './points.ts';
import { checkSameLog } from './same-log.ts';
import { readGroups } from './saved-groups.ts';
import { hasAttachedSource, isBeingRestored, KEEPS_EVERYTHING, portable } from './saved-settings.ts';
import { type PartitionSource, SourceReader } from './source-reader.ts';
import type { Transfer } from './transfer.ts';
import { inParallel } from './workers.ts';

const CLEANUP_POLICY = 'cleanup.policy';
const SCHEMAS = '_schemas';
const METADATA = '__meta';
const HAS_SECRETS = `${METADATA} contains secret settings in readable form, so it is never backed up. To save the metadata of a cluster without them, prepare it for disaster recovery: see docs/disaster-recovery.md`;
const UNFINISHED = 'a restore has not finished filling it. Repeat the backup when that restore is complete';

export interface BackupOptions {
  /** Names of topics; null: all but internal ones. */
  readonly topics: readonly string[] | null;
  /** Groups whose committed offsets are saved; null: all that have any in these topics. */
  readonly groups: readonly string[] | null;
  /** Whether a topic is expected to delete records before they are saved. */
  readonly acceptsGaps?: ((topic: string) => boolean) | undefined;
  /** Confirms that this cluster replaces the one that has saved in the store. */
  readonly newCluster?: boolean | undefined;
  /** Number of partitions backed up concurrently. */
  readonly parallel: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** Receives notices for the user that are not failures. */
  readonly onNote?: (text: string) => void;
}

export interface BackedUpTopic {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: readonly BackedUpPartition[];
  /** Records after the start of an open transaction, which the next backup will include. */
  readonly pendingRecords: number;
}

export interface Backup {
  /** The id of the recovery point that ends the run; null if it has saved no topic. */
  readonly point: string | null;
  /** What is in `failed`, and the groups that are not saved. */
  readonly findings: readonly Finding[];
  readonly topics: readonly BackedUpTopic[];
  readonly groups: readonly { readonly group: string; readonly partitions: number }[];
  /** Topics that were not saved, or whose backup is damaged. The latter can also be in `topics`. */
  readonly failed: readonly FailedTopic[];
}

/**
 * Backs up topics to a store incrementally. `connect` opens a separate client for each partition that is backed up
 * concurrently. An abort keeps the progress made. Only one run may write to a store at a time: see `withLock`.
 */
export async function backUp(connect: () => KafkaClient, store: ObjectStore, options: BackupOptions): Promise<Backup> {
  const clients = Array.from({ length: options.parallel }, connect);
  const [client] = clients as [KafkaClient, ...KafkaClient[]];
  try {
    const failed = new FailedTopics();
    const { isKept } = failed;
    const topics = await chosenTopics(client, options.topics, failed);
    if (topics.length === 0) failed.throwIfSingle();
    await refuseClusterStore(store);
    const next = new NextPoint(store, { ...options, deletedAmong: (known) => deletedAmong(client, known) });
    const recorded = await next.readLast();
    if (options.newCluster !== true) await refuseOtherCluster(client, store, await next.owner());
    const savedMs = options.clock.wallMs();
    // Read group offsets before the partitions' end offsets, so that no group is ahead of the saved records.
    const { committed, unsaved } = await readGroups(client, store, options.groups, topics, savedMs);
    const described = await topicNotes(client, topics, savedMs, failed);
    // The settings are read before the offsets, so a restore that has ended by now is within the ranges.
    for (const { topic, configs } of described) if (isBeingRestored(configs)) failed.postpone(topic, UNFINISHED);
    const groupsOf = Map.groupBy(committed.flat(), ({ topic }) => topic);
    const wanted = described
      .filter(isKept)
      .map((note) => withGroups(withSavedSettings(note, options), groupsOf.get(note.topic)));
    const found = await findSources(client, await asNewest(store, wanted, options), failed);
    await checkIds(client, found.notes, failed);
    const { saved, losses, damage } = await continuedCopies(clients, store, { ...found, recorded }, options, failed);
    const [notes, sources] = [found.notes.filter(isKept), found.sources.filter(isKept)];
    if (notes.length === 0) failed.throwIfSingle();
    for (const { startOffset, endOffset } of sources) options.transfer.expect(endOffset - startOffset);
    await next.begin();
    await inParallel(options.parallel, notes, (note) => writeTopicNote(store, note));
    const copies = await copyTopics(clients, store, { notes, sources, saved }, options, failed);
    // Saving a partition reports its missing segments too, so a topic that has failed is not named twice.
    const named = new Set(failed.all.map(({ topic }) => topic));
    for (const { topic, error } of [...damage.filter(({ topic }) => !named.has(topic)), ...losses])
      failed.addDamage(topic, error);
    if (options.topics === null) await excuseDeleted(client, failed, options);
    const groups = committed.map((ofTopics) => ofTopics.filter(isKept)).filter(({ length }) => length > 0);
    await inParallel(options.parallel, groups.flat(), (note) => writeGroupNote(store, note));
    const complete = copies
      .filter(({ note }) => isKept(note))
      .map((each) => ({ ...each, groups: groupsOf.get(each.note.topic) ?? [] }));
    if (complete.length === 0) failed.throwIfSingle();
    for (const { note, partitions } of complete)
      if (options.acceptsGaps?.(note.topic) !== true)
        for (const text of missedRecords(note, partitions)) failed.addDamage(note.topic, text);
    return {
      point: complete.length === 0 ? null : await next.end(notes[0]!.clusterId, savedMs, complete),
      findings: [...failed.findings(), ...unsaved],
      topics: complete.map(({ note: { topic, topicId }, partitions }) => {
        return { topic, topicId, partitions, pendingRecords: found.pending.get(topic) ?? 0 };
      }),
      groups: groups.map((ofTopics) => ({
        group: ofTopics[0]!.group,
        partitions: ofTopics.reduce((sum, { offsets }) => sum + offsets.length, 0),
      })),
      failed: failed.all,
    };
  } finally {
    for (const each of clients) each.close();
  }
}

/** Names the records that were deleted before the run could save them. Gaps that the topic still has are its own. */
function missedRecords({ topic, ranges }: TopicNote, partitions: readonly BackedUpPartition[]): string[] {
  return partitions.flatMap(({ partition, missing }) => {
    const missed = missing.filter(([, last]) => last < ranges![partition]!.startOffset);
    return missed.length === 0 ? [] : missedText(topic, partition, missed);
  });
}

/** A run for all topics lacks nothing without one that was deleted meanwhile. */
async function excuseDeleted(client: KafkaClient, failed: FailedTopics, { onNote }: BackupOptions): Promise<void> {
  const stopped = failed.all.map(({ topic }) => topic).filter((topic) => failed.isStopped(topic));
  if (stopped.length === 0) return;
  for (const { name, errorCode } of (await client.metadata(stopped)).topics) {
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
    failed.excuse(name!);
    onNote?.(`${name} was deleted during the backup`);
  }
}

/** The topics of a run, and their partitions. */
interface Sources {
  readonly notes: readonly TopicNote[];
  readonly sources: readonly PartitionSource[];
}

/** Returns each topic's final note, and its results and manifests by partition. A topic that is left out lacks some. */
async function copyTopics(
  clients: readonly KafkaClient[],
  store: ObjectStore,
  { notes, sources, saved }: Sources & { readonly saved: ReadonlyMap<PartitionSource, StoredManifest> },
  options: BackupOptions,
  failed: FailedTopics,
) {
  const current = new Map(notes.map((note) => [note.topic, note]));
  const raiseStart = startRaiser(store, current);
  const copies = new Map(
    notes.map(({ topic }) => [topic, { partitions: [] as BackedUpPartition[], manifestKeys: [] as string[] }]),
  );
  // The largest first, so that the last one does not keep the others waiting.
  const largestFirst = sources.toSorted((a, b) => b.endOffset - b.startOffset - (a.endOffset - a.startOffset));
  await inParallel(options.parallel, largestFirst, async (source, worker) => {
    options.signal.throwIfAborted();
    if (failed.isStopped(source.topic)) return;
    const { partitions, manifestKeys } = copies.get(source.topic)!;
    const onDamage = (error: string): void => failed.addDamage(source.topic, error);
    const onManifest = (key: string): void => {
      manifestKeys[source.partition] = key;
    };
    try {
      const context = { ...options, store, raiseStart, onDamage, onManifest };
      partitions[source.partition] = await copyRemaining(clients[worker]!, source, saved.get(source), context);
    } catch (error) {
      options.signal.throwIfAborted();
      failed.leaveOut(source.topic, error);
    }
  });
  return Array.from(copies, ([topic, copy]) => ({ ...copy, note: current.get(topic)! }));
}

/**
 * Reads the existing manifests of the partitions. Checks them before any write, so that a refused topic stays as it is.
 * `losses`: offsets that the last run has found, and that neither a manifest nor the topic has now. `damage`: in
 * segments that were to be compared with the topic.
 */
async function continuedCopies(
  clients: readonly KafkaClient[],
  store: ObjectStore,
  { notes, sources, recorded }: Sources & { readonly recorded: BackupPoint['topics'] },
  options: BackupOptions,
  failed: FailedTopics,
): Promise<{
  readonly saved: ReadonlyMap<PartitionSource, StoredManifest>;
  readonly losses: Backup['failed'];
  readonly damage: Backup['failed'];
}> {
  const { parallel, signal } = options;
  const fromOtherCluster = new Set<string>();
  const earlierRanges = new Map<string, TopicNote['ranges']>();
  await inParallel(parallel, notes, async (note) => {
    // A damaged note is replaced.
    const earlier = await usableTopicNote(store, note);
    const partitions = earlier?.partitions ?? (await partitionsIn(store, note));
    if (partitions > note.partitions) {
      const text = `${note.topic} has ${note.partitions} partitions, but its backup has ${partitions}: the topic has lost partitions since. Use another folder for the backup of what is left`;
      failed.leaveOut(note.topic, new BackupError(text));
    }
    if (earlier !== undefined && earlier.clusterId !== note.clusterId) fromOtherCluster.add(note.topicId);
    earlierRanges.set(note.topic, earlier?.ranges);
  });
  const saved = new Map<PartitionSource, StoredManifest>();
  const losses: Backup['failed'][number][] = [];
  const damage: Backup['failed'][number][] = [];
  const check = async (source: PartitionSource, worker: number): Promise<void> => {
    if (failed.isStopped(source.topic)) return;
    const found = await newestManifest(store, source, signal);
    if (found === undefined) {
      const { topic, partition, startOffset } = source;
      const from = earlierRanges.get(topic)?.[partition]?.startOffset ?? startOffset;
      if (from >= startOffset) return;
      const error = `${store.description} had no manifest of ${topic}-${partition}: it was lost, or the first run was interrupted. The backup lacks offsets ${from} to ${startOffset - 1}, which the topic has deleted since, and all earlier ones. If you have a good copy, keep it in another folder`;
      losses.push({ topic, error });
      return;
    }
    const named = recorded.get(topicKey(source))?.manifestKeys[source.partition];
    if (named !== undefined && named > found.keys.at(-1)! && found.manifest.endOffset < source.startOffset)
      throw new DamageError(
        `${store.description}/${named} is missing, and the topic has deleted records that only it names`,
      );
    const uploaded = found.keys.find((key) => !isBackupKey(key));
    if (uploaded !== undefined) throw storeOfCluster(store, uploaded);
    const reader = new SourceReader(new RawPartition(clients[worker]!, source, source.topicId), source, options);
    const isOtherCluster = fromOtherCluster.has(source.topicId);
    const onDamage = (text: string) => damage.push({ topic: source.topic, error: withRepair(text) });
    await checkSameLog(found.manifest, source, reader, { store, signal, isOtherCluster, onDamage });
    saved.set(source, found);
  };
  await inParallel(parallel, sources, (source, worker) =>
    check(source, worker).catch((error: unknown) => failed.leaveOut(source.topic, error)),
  );
  return { saved, losses, damage };
}

async function chosenTopics(
  client: KafkaClient,
  names: readonly string[] | null,
  failed: FailedTopics,
): Promise<readonly MetadataResponseTopic[]> {
  if (names === null) return (await client.metadata(null)).topics.filter(({ isInternal }) => !isInternal);
  const unique = [...new Set(names)];
  const present = new Map((await client.metadata(unique)).topics.map((topic) => [topic.name, topic]));
  const chosen: MetadataResponseTopic[] = [];
  for (const name of unique) {
    try {
      if (name === METADATA) throw new BackupError(HAS_SECRETS);
      const topic = present.get(name);
      chosen.push(topic?.errorCode === ErrorCode.NONE ? topic : (await existingTopics(client, [name]))[0]!);
    } catch (error) {
      failed.leaveOut(name, error);
    }
  }
  return chosen;
}

/** Leaves out a topic that was recreated meanwhile, since offsets and settings can only be requested by name. */
async function checkIds(client: KafkaClient, notes: readonly TopicNote[], failed: FailedTopics): Promise<void> {
  const ids = new Map(notes.map(({ topic, topicId }) => [topic, topicId]));
  for (const { name, topicId } of await chosenTopics(client, [...ids.keys()], failed)) {
    if (topicId === ids.get(name!)) continue;
    const text = `${name} was deleted and created again when the backup began: repeat the backup`;
    failed.leaveOut(name!, new BackupError(text));
  }
}

async function topicNotes(
  client: KafkaClient,
  topics: readonly MetadataResponseTopic[],
  savedMs: number,
  failed: FailedTopics,
): Promise<TopicNote[]> {
  const { clusterId } = await client.metadata([]);
  const settings = await Promise.all(
    topics.map(({ name }) =>
      describeSettings(client, [{ resourceType: ResourceType.Topic, resourceName: name! }]).then(
        ([described]) => described!,
        (error: unknown) => {
          failed.leaveOut(name!, error);
          return [];
        },
      ),
    ),
  );
  return topics.map(({ name, topicId, partitions }, index) => ({
    topic: name!,
    topicId,
    partitions: partitions.length,
    replicationFactor: partitions[0]?.replicaNodes.length ?? 1,
    configs: Object.fromEntries(
      settings[index]!.filter(
        // Always save the cleanup policy: under another default policy, the restored topic would lose records.
        ({ name: setting, configSource }) => configSource === SOURCE_TOPIC || setting === CLEANUP_POLICY,
      ).map((setting) => [setting.name, setting.value ?? '']),
    ),
    retentionDefaults: Object.fromEntries(
      settings[index]!.flatMap(({ name: setting, value, configSource }) =>
        configSource !== SOURCE_TOPIC && value !== null && RETENTION_SETTINGS.includes(setting)
          ? [[setting, value]]
          : [],
      ),
    ),
    clusterId: clusterId ?? '',
    savedMs,
  }));
}

/**
 * Orders each topic after the others of its name, whatever the clocks of their backups said. Must precede `checkIds`,
 * which proves that none of those is its successor.
 */
async function asNewest(store: ObjectStore, notes: readonly TopicNote[], options: BackupOptions): Promise<TopicNote[]> {
  const ordered = [...notes];
  await inParallel(options.parallel, notes.entries(), async ([at, note]) => {
    ordered[at] = { ...note, orderMs: orderAfter(await otherGenerations(store, note, options.signal), note.savedMs) };
  });
  return ordered;
}

/** Nothing tells the successor of a cluster from a test cluster, not even the records that were restored in it. */
async function refuseOtherCluster(client: KafkaClient, store: ObjectStore, owner: string): Promise<void> {
  const { clusterId } = await client.metadata([]);
  if (owner === '' || owner === clusterId) return;
  throw new BackupError(
    `${store.description} has the backup of the cluster ${owner}, and this is ${clusterId}. Use another folder, or add --new-cluster once if this cluster has replaced that one`,
  );
}

function withSavedSettings(note: TopicNote, { onNote }: BackupOptions): TopicNote {
  const configs = portable(note.configs);
  if (!hasAttachedSource(note.configs)) return { ...note, configs };
  const kept = Object.entries(KEEPS_EVERYTHING).map((setting) => setting.join('='));
  onNote?.(`${note.topic} is attached, so it is saved with settings that keep all records: ${kept.join(', ')}`);
  return { ...note, configs: { ...configs, ...KEEPS_EVERYTHING } };
}

function withGroups(note: TopicNote, groups: readonly GroupNote[] | undefined): TopicNote {
  return groups === undefined ? note : { ...note, groups: groups.map(({ group }) => group) };
}

/** Adds the ranges to the notes. `pending`: by topic, see BackedUpTopic. */
async function findSources(
  client: KafkaClient,
  described: readonly TopicNote[],
  failed: FailedTopics,
): Promise<{
  readonly notes: readonly TopicNote[];
  readonly sources: readonly PartitionSource[];
  readonly pending: ReadonlyMap<string, number>;
}> {
  const partitionsOf = ({ topic, partitions }: TopicNote): TopicPartition[] =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
  const partitions = described.flatMap(partitionsOf);
  // In this order, records that are written meanwhile do not count as pending.
  const before = await offsets(client, failed, partitions, LATEST, false);
  const stable = new Map<string, number>();
  // The schemas last, or a record could have an id that a restored registry gives out again.
  for (const areSchemas of [false, true]) {
    const some = partitions.filter(({ topic }) => (topic === SCHEMAS) === areSchemas);
    if (some.length === 0) continue;
    for (const [key, offset] of await offsets(client, failed, some, LATEST, true)) stable.set(key, offset);
  }
  // A transaction that is committed below any of the stable offsets has all its records below these high watermarks.
  const after = await offsets(client, failed, partitions, LATEST, false);
  const starts = await offsets(client, failed, partitions, EARLIEST, false);
  const pending = new Map<string, number>();
  const notes = described.filter(failed.isKept).map((note) => {
    const ranges = partitionsOf(note).map((each): SavedRange => {
      const key = partitionKey(each);
      const [startOffset, endOffset] = [starts.get(key)!, Math.max(starts.get(key)!, stable.get(key)!)];
      pending.set(each.topic, (pending.get(each.topic) ?? 0) + Math.max(0, before.get(key)! - endOffset));
      return { startOffset, endOffset, highWatermark: after.get(key)! };
    });
    return { ...note, ranges };
  });
  const sources = notes.flatMap(({ topic, topicId, configs, retentionDefaults, ranges }) =>
    ranges.map(({ startOffset, endOffset }, partition) => ({
      topic,
      topicId,
      partition,
      configs,
      tombstoneMs: Number({ ...retentionDefaults, ...configs }['delete.retention.ms'] ?? Number.POSITIVE_INFINITY),
      startOffset,
      endOffset,
    })),
  );
  return { notes, sources, pending };
}

/** Leaves out the topics with a partition that does not answer. */
async function offsets(
  client: KafkaClient,
  failed: FailedTopics,
  partitions: readonly TopicPartition[],
  timestamp: number,
  isStable: boolean,
): Promise<Map<string, number>> {
  const asked = partitions.filter(failed.isKept);
  const found = await offsetsAt(client, asked, timestamp, { isStable, patienceMs: 15_000 });
  const known = new Map<string, number>();
  for (const each of asked) {
    const offset = found.get(partitionKey(each));
    if (typeof offset === 'number') known.set(partitionKey(each), offset);
    else {
      const text = `${each.topic}-${each.partition} cannot be read now: ${offset?.message ?? 'no answer'}`;
      failed.leaveOut(each.topic, new BackupError(text));
    }
  }
  return known;
}
