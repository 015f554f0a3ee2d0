import type { Clock } from '../base/index.ts';
import { type KafkaClient, KafkaError, RawPartition, requireRestore } from '../client/index.ts';
import {
  type AffectedTransaction,
  affectedTransactions,
  EMPTY_LEDGER,
  type Generation,
  lastWriteMs,
  ledgerOf,
  type RestoredTransactions,
} from '../copies/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { RemoteFormatError, type RemoteManifest } from '../tiering/index.ts';
import type { FindTiered } from './catalog.ts';
import { type ChosenTopic, chooseTopics, uncopiedOffsets } from './chosen-topics.ts';
import { BackupError, isDamage } from './errors.ts';
import {
  checkTarget,
  nothingAdded,
  otherRecords,
  type PartitionResult,
  type RestoreContext,
  type RestoredPartition,
  type RestoreTarget,
  restorePartition,
  type TargetState,
} from './partition-restore.ts';
import { type RestoredGroup, restoreGroups, type TopicWithGroups } from './restore-groups.ts';
import { confirmTopic, prepareTopic } from './restored-topic.ts';
import { hasLostEnd } from './same-log.ts';
import { portable } from './saved-settings.ts';
import { SourceReader } from './source-reader.ts';
import { checkTransactionsEnded, lackingIn, refuseOpenTransactions, targetsOf } from './targets.ts';
import type { Transfer } from './transfer.ts';
import { inParallel } from './workers.ts';

const PERMISSIONS =
  'A restore needs Create, Describe, DescribeConfigs, AlterConfigs, Read, Write and Alter on the topic';

export interface RestoreOptions {
  /** Names of topics in the backup; null: all. */
  readonly topics: readonly string[] | null;
  /** For a single topic: the generation number or topic id, among the topics that had its name. Default: the current one. */
  readonly generation?: string | undefined;
  /** For a single topic: the name under which it is restored. */
  readonly as?: string | undefined;
  readonly settings: Readonly<Record<string, string>>;
  /** -1: the saved replication factor. */
  readonly replicationFactor: number;
  /** Whether committed offsets of groups are restored too. */
  readonly groups: boolean;
  /** Leaves out the records that the topic had deleted at the time of its last backup. Default: if it is compacted. */
  readonly withoutDeleted?: boolean | undefined;
  readonly findTiered?: FindTiered | undefined;
  readonly parallel: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** Receives notices for the user that are not failures. */
  readonly onNote: (text: string) => void;
}

export interface RestoredTopic {
  readonly topic: string;
  readonly from: string;
  /** The id that the topic had when it was saved. */
  readonly fromId: string;
  /** Without those that damage in the backup has stopped. */
  readonly partitions: readonly RestoredPartition[];
}

export interface Restore {
  readonly topics: readonly RestoredTopic[];
  readonly groups: readonly RestoredGroup[];
  /** Committed transactions that are, or may be, only partly visible. */
  readonly transactions: readonly AffectedTransaction[];
  /** Topics that are not restored, or not completely. */
  readonly failed: readonly { readonly topic: string; readonly error: string }[];
}

interface TopicResult {
  readonly restored: RestoredTopic;
  /** Number of partitions whose last backup did not reach their end. */
  readonly incompletePartitions: number;
  /** Why some partitions are not restored to their end, by partition. */
  readonly damage: ReadonlyMap<number, string>;
  /** See PartitionResult; by partition. */
  readonly deletedTo: readonly (number | undefined)[];
  /** Sentences about saved offsets that the target has deleted. */
  readonly lacking: readonly string[];
  readonly groups: TopicWithGroups;
  readonly transactions: readonly RestoredTransactions[];
}

/** Does `work` for each partition of a topic without known damage, and records the damage that it meets. */
type InIntact = (
  work: (manifest: RemoteManifest, log: RawPartition, target: RestoreTarget) => Promise<void>,
) => Promise<void>;

/**
 * Restores topics with their original offsets, and resumes an interrupted restore. A failed topic or a damaged
 * partition does not stop the others. `connect`: see `backUp`.
 */
export async function restore(
  connect: () => KafkaClient,
  store: ObjectStore,
  options: RestoreOptions,
): Promise<Restore> {
  const clients = Array.from({ length: options.parallel }, connect);
  const [client] = clients as [KafkaClient, ...KafkaClient[]];
  const failed: Restore['failed'][number][] = [];
  const onFailure = (topic: string, error: unknown): void => {
    const isOfTopic = [BackupError, KafkaError, ObjectStoreError, RemoteFormatError].some(
      (each) => error instanceof each,
    );
    if (!isOfTopic || options.signal.aborted) throw error;
    const isDenied = error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    failed.push({ topic, error: (error as Error).message + (isDenied ? `. ${PERMISSIONS}` : '') });
  };
  const isTarget = async ({ topic, topicId }: Generation): Promise<boolean> =>
    (await client.metadata([options.as ?? topic])).topics[0]?.topicId === topicId;
  try {
    const chosen = await chooseTopics(store, { ...options, onFailure, isTarget });
    // Check support first, so that no topic is created in vain.
    requireRestore(await client.anyBroker());
    for (const saved of chosen)
      for (const { startOffset, endOffset } of saved.manifests) options.transfer.expect(endOffset - startOffset);
    const newestMs = chosen.reduce((newest, { note }) => Math.max(newest, note.savedMs), 0);
    const results: TopicResult[] = [];
    for (const saved of chosen) {
      try {
        const result = await restoreTopic(clients, store, saved, newestMs, options);
        results.push(result);
        for (const [partition, text] of [...result.damage].sort(([a], [b]) => a - b)) {
          const error = `partition ${partition} is not restored to its end, and gets no offsets of groups: ${text.replace(/\.$/, '')}. Repeat the command when the backup is repaired`;
          failed.push({ topic: result.restored.topic, error });
        }
        for (const [partition, offset] of result.deletedTo.entries()) {
          if (offset === undefined) continue;
          const { topic } = result.restored;
          const error = `partition ${partition} still has the offsets before ${offset}, which the saved topic had deleted. Repeat the restore with --without-deleted to delete them, or with --with-deleted to keep them`;
          failed.push({ topic, error });
        }
        // With --with-deleted or a retention, the user expects the offsets that the target has deleted.
        const isNeeded =
          options.withoutDeleted === false ||
          Object.keys(options.settings).some((name) => name.startsWith('retention.'));
        for (const text of result.lacking) {
          if (isNeeded) failed.push({ topic: result.restored.topic, error: text });
          else options.onNote(text);
        }
        for (const damage of new Set(saved.groupDamage)) {
          const error = `${damage}, so the offsets of a group may be missing: set them before its consumers start. --no-groups restores the topics without offsets`;
          failed.push({ topic: result.restored.topic, error });
        }
        if (saved.isUnfinished) {
          throw new BackupError(
            `${saved.note.topic} was still being restored when the metadata of its cluster were last copied, so the store may have only a part of its records. That part is restored`,
          );
        }
        if (result.incompletePartitions > 0) {
          throw new BackupError(
            `its last backup did not finish, so ${result.incompletePartitions} partitions lack their newest records. Everything that the backup has is restored`,
          );
        }
      } catch (error) {
        onFailure(options.as ?? saved.note.topic, error);
      }
    }
    const withGroups = options.groups ? results.map(({ groups }) => groups) : [];
    return {
      topics: results.map(({ restored }) => restored),
      groups: await restoreGroups(client, withGroups),
      transactions: affectedTransactions(results.flatMap(({ transactions }) => transactions)),
      failed,
    };
  } finally {
    for (const each of clients) each.close();
  }
}

/** `newestMs`: when the last of the chosen topics was saved. */
async function restoreTopic(
  clients: readonly KafkaClient[],
  store: ObjectStore,
  saved: ChosenTopic,
  newestMs: number,
  options: RestoreOptions,
): Promise<TopicResult> {
  const { note, manifests, groups } = saved;
  const client = clients[0]!;
  const name = options.as ?? note.topic;
  const { topicId, begin, complete } = await prepareTopic(client, note, {
    name,
    saved: portable(note.configs),
    given: options.settings,
    replicationFactor: options.replicationFactor,
    ageMs: options.clock.wallMs() - oldestMs(manifests),
    onNote: options.onNote,
  });
  const targets = await targetsOf(client, name, manifests.length);
  const isUnharmed =
    topicId === note.topicId &&
    targets.every(({ partition, endOffset }) => endOffset >= manifests[partition]!.endOffset);
  const results: PartitionResult[] = manifests.map(() => ({
    added: { addedRecords: 0, addedBytes: 0 },
    unverified: [],
  }));
  const damage = new Map(saved.unreadable);
  const inIntact: InIntact = (work) =>
    inParallel(options.parallel, targets, async (target, worker) => {
      if (damage.has(target.partition)) return;
      options.signal.throwIfAborted();
      try {
        await work(manifests[target.partition]!, new RawPartition(clients[worker]!, target, topicId), target);
      } catch (error) {
        // A store that does not answer would keep each further partition waiting.
        const isRefused = error instanceof ObjectStoreError && ['invalid', 'denied'].includes(error.reason);
        if (!isRefused && !isDamage(error)) throw error;
        damage.set(target.partition, error.message);
      }
    });
  if (isUnharmed) {
    await inIntact(async (manifest, log, target) => {
      const reader = new SourceReader(log, target, options);
      if (!(await hasLostEnd(manifest, target.startOffset, reader, { store, ...options }))) return;
      throw new BackupError(
        `${name}-${target.partition} lacks records that the backup has, and has gone past their offsets. Restore the backup beside it with --as`,
      );
    });
    options.onNote(`${name} is the topic that was saved, and is left as it is; --as restores its backup beside it`);
    if (Object.keys(options.settings).length > 0)
      options.onNote(`--config has no effect on ${name}: use "chronik config set topic:${name}"`);
    for (const { startOffset, endOffset } of manifests) options.transfer.skip(endOffset - startOffset);
  } else {
    await checkTargets(inIntact, targets, damage, { store, ...options });
    await refuseOpenTransactions(client, targets, manifests);
    await begin();
    const context = { store, ...options, confirmTarget: () => confirmTopic(client, name, topicId) };
    for (const text of saved.notes) options.onNote(text);
    await inIntact(async (manifest, log, target) => {
      results[target.partition] = await restorePartition(manifest, log, target, context);
    });
    await checkTransactionsEnded(client, targets, manifests, damage);
    // Retention would delete the records that the next attempt has to compare.
    if (damage.size === 0) await complete();
  }
  const transactions = manifests.map((manifest, partition) => ({
    topic: name,
    partition,
    ledger: ledgerOf(manifest),
    missingSinceMs: missingSinceMs(saved, manifest, newestMs),
    // The backup of a compacted partition may go on beyond the others.
    knownEnd: note.ranges?.[partition]?.highWatermark ?? Number.POSITIVE_INFINITY,
    unverified: results[partition]!.unverified,
    ...(damage.has(partition) && { ledger: EMPTY_LEDGER, missingSinceMs: 0 }),
  }));
  const partitions = manifests.map(({ endOffset }, at) =>
    damage.has(at) ? undefined : { endOffset, wasEmpty: targets[at]!.endOffset === 0 },
  );
  const intact = manifests.filter(({ partition }) => !damage.has(partition));
  const restored = intact.map((manifest) => ({
    ...nothingAdded(manifest, note.ranges?.[manifest.partition]?.startOffset ?? 0),
    ...results[manifest.partition]!.added,
  }));
  return {
    restored: { topic: name, from: note.topic, fromId: note.topicId, partitions: restored },
    incompletePartitions: isUnharmed ? 0 : intact.filter((each) => uncopiedOffsets(note, each) > 0).length,
    damage,
    lacking: isUnharmed ? [] : lackingIn(targets, manifests),
    deletedTo: results.map(({ deletedTo }) => deletedTo),
    groups: { name, topicId, groups, partitions },
    transactions: isUnharmed ? [] : transactions,
  };
}

/** Throws BackupError if any partition shows that this is the wrong topic, before another one gets records. */
async function checkTargets(
  inIntact: InIntact,
  targets: readonly RestoreTarget[],
  damage: ReadonlyMap<number, string>,
  context: RestoreContext,
): Promise<void> {
  const states: TargetState[] = [];
  await inIntact(async (manifest, log, target) => {
    states[target.partition] = await checkTarget(manifest, log, target, context);
  });
  if (states.includes('same')) return;
  // Records that cannot be compared may be those of another topic.
  const uncompared = targets.find(({ partition, endOffset }) => damage.has(partition) && endOffset > 0);
  if (uncompared !== undefined) throw new BackupError(damage.get(uncompared.partition)!);
  if (states.includes('unproven')) throw otherRecords(targets[states.indexOf('unproven')]!);
}

/** Infinity if no record has a timestamp. */
function oldestMs(manifests: readonly RemoteManifest[]): number {
  const first = manifests.map(({ segments, startOffset }) => segments.find((each) => each.nextOffset > startOffset));
  const times = first.map((segment) => segment?.maxTimestamp ?? -1).filter((timeMs) => timeMs >= 0);
  return times.reduce((oldest, timeMs) => Math.min(oldest, timeMs), Number.POSITIVE_INFINITY);
}

/** See RestoredTransactions. */
function missingSinceMs({ note }: ChosenTopic, manifest: RemoteManifest, newestMs: number): number | undefined {
  const range = note.ranges?.[manifest.partition];
  if (range === undefined || manifest.endOffset < range.highWatermark) return lastWriteMs(manifest.segments);
  return note.savedMs < newestMs ? note.savedMs : undefined;
}
