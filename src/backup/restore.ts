import type { Clock } from '../base/index.ts';
import { type KafkaClient, KafkaError, RawPartition, requireRestore } from '../client/index.ts';
import {
  type AffectedTransaction,
  affectedTransactions,
  EMPTY_LEDGER,
  type Finding,
  type Generation,
  lastWriteMs,
  ledgerOf,
  type RestoredTransactions,
} from '../copies/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { RemoteFormatError, type RemoteManifest } from '../tiering/index.ts';
import { type ChosenTopic, chooseTopics, uncopiedOffsets } from './chosen-topics.ts';
import { BackupError, isDamage } from './errors.ts';
import type { FindTiered } from './importer.ts';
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
import { BackupPoints } from './points.ts';
import { type RestoredGroup, restoreGroups, type TopicWithGroups } from './restore-groups.ts';
import { RestoreMarks } from './restore-marks.ts';
import { confirmTopic, prepareTopic } from './restored-topic.ts';
import { hasLostEnd } from './same-log.ts';
import { portable } from './saved-settings.ts';
import { SourceReader } from './source-reader.ts';
import { type Survey, survey } from './survey.ts';
import { checkTransactionsEnded, lackingIn, refuseOpenTransactions, targetsOf } from './targets.ts';
import type { Transfer } from './transfer.ts';
import { inParallel } from './workers.ts';

const PERMISSIONS =
  'A restore needs Create, Describe, DescribeConfigs, AlterConfigs, Read, Write and Alter on the topic';

export interface RestoreOptions {
  /** Names of topics in the backup; null: all. */
  readonly topics: readonly string[] | null;
  /** The id of a recovery point. Default: that of an unfinished restore of these topics, or else the newest. */
  readonly point?: string | undefined;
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
  /** See Survey. */
  readonly point: string | null;
  /** The start of the oldest run among the topics' last ones, in ISO 8601. Null if they are not from a backup. */
  readonly savedUntil: string | null;
  /** Everything that makes the restore incomplete, including `failed`. */
  readonly findings: readonly Finding[];
  readonly topics: readonly RestoredTopic[];
  readonly groups: readonly RestoredGroup[];
  /** Committed transactions that are, or may be, only partly visible. */
  readonly transactions: readonly AffectedTransaction[];
  /** Topics that are not restored, or not completely. */
  readonly failed: readonly { readonly topic: string; readonly error: string }[];
}

interface Problem extends Pick<Finding, 'severity'> {
  readonly topic: string;
  readonly error: string;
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
  const problems: Problem[] = [];
  const onFailure = (topic: string, error: unknown): void => {
    const isOfTopic = [BackupError, KafkaError, ObjectStoreError, RemoteFormatError].some(
      (each) => error instanceof each,
    );
    if (!isOfTopic || options.signal.aborted) throw error;
    const isDenied = error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    problems.push({
      topic,
      severity: 'failure',
      error: (error as Error).message + (isDenied ? `. ${PERMISSIONS}` : ''),
    });
  };
  const isTarget = async ({ topic, topicId }: Generation): Promise<boolean> =>
    (await client.metadata([options.as ?? topic])).topics[0]?.topicId === topicId;
  try {
    const marks = new RestoreMarks(client);
    const surveyed = await surveyFor(store, marks, options);
    for (const { severity, text } of surveyed.findings) if (severity === 'note') options.onNote(text);
    const chosen = await chooseTopics(store, surveyed, { ...options, onFailure, isTarget });
    // Check support first, so that no topic is created in vain.
    requireRestore(await client.anyBroker());
    for (const saved of chosen)
      for (const { startOffset, endOffset } of saved.manifests) options.transfer.expect(endOffset - startOffset);
    const newestMs = chosen.reduce((newest, { note }) => Math.max(newest, note.savedMs), 0);
    const results: TopicResult[] = [];
    const onBegin = (name: string): Promise<void> => marks.set(name, surveyed.point);
    for (const saved of chosen) {
      try {
        const result = await restoreTopic(clients, store, saved, newestMs, { ...options, onBegin });
        results.push(result);
        for (const problem of problemsOf(saved, result, options)) {
          if (problem.severity === 'note') options.onNote(problem.error);
          else problems.push(problem);
        }
      } catch (error) {
        onFailure(options.as ?? saved.note.topic, error);
      }
    }
    const groups = await restoreGroups(client, options.groups ? results.map((each) => each.groups) : []);
    for (const { restored, damage } of results) if (damage.size === 0) await marks.set(restored.topic, null);
    const savedMs = chosen.reduce((oldest, { note }) => Math.min(oldest, note.savedMs), newestMs);
    const topics = results.map(({ restored }) => restored);
    return {
      point: surveyed.point,
      savedUntil: savedMs === 0 ? null : new Date(savedMs).toISOString(),
      topics,
      groups,
      transactions: affectedTransactions(results.flatMap(({ transactions }) => transactions)),
      failed: problems.map(({ topic, error }) => ({ topic, error })),
      findings: [
        ...surveyed.findings.filter(({ severity }) => severity !== 'note'),
        ...findingsOf(problems, topics, groups),
      ],
    };
  } finally {
    for (const each of clients) each.close();
  }
}

/** Surveys the point that the user has chosen, or that an unfinished restore of the same topics has read. */
async function surveyFor(store: ObjectStore, marks: RestoreMarks, options: RestoreOptions): Promise<Survey> {
  const { as, topics, point: asked } = options;
  const surveyed = await survey(store, options);
  if (surveyed.generations.size === 0) return surveyed;
  const begun = await marks.read(as === undefined ? (topics ?? [...surveyed.generations.keys()]) : [as]);
  if (asked !== undefined || begun.size === 0) return surveyed;
  const point = (await new BackupPoints(store).ids()).findLast((id) => begun.has(id));
  if (point === undefined || point === surveyed.point) return surveyed;
  options.onNote(
    `continuing the unfinished restore of the recovery point ${point}. The backup has later runs: for their records, repeat the command when it is complete, or choose another point with --point`,
  );
  return survey(store, { ...options, point });
}

/** What a restored topic lacks. */
function problemsOf(saved: ChosenTopic, result: TopicResult, { withoutDeleted, settings }: RestoreOptions): Problem[] {
  const problems: Problem[] = [];
  const add = (severity: Problem['severity'], error: string) =>
    problems.push({ topic: result.restored.topic, severity, error });
  for (const [partition, text] of [...result.damage].sort(([a], [b]) => a - b))
    add(
      'damage',
      `partition ${partition} is not restored to its end, and gets no offsets of groups: ${text.replace(/\.$/, '')}. Repeat the command when the backup is repaired`,
    );
  for (const text of saved.doubts ?? []) add('damage', text);
  for (const [partition, offset] of result.deletedTo.entries())
    if (offset !== undefined)
      add(
        'failure',
        `partition ${partition} still has the offsets before ${offset}, which the saved topic had deleted. Repeat the restore with --without-deleted to delete them, or with --with-deleted to keep them`,
      );
  // With --with-deleted or a retention, the user expects the offsets that the target has deleted.
  const isNeeded = withoutDeleted === false || Object.keys(settings).some((name) => name.startsWith('retention.'));
  for (const text of result.lacking) add(isNeeded ? 'damage' : 'note', text);
  for (const damage of new Set(saved.groupDamage))
    add(
      'damage',
      `${damage}, so the offsets of a group may be missing: set them before its consumers start. --no-groups restores the topics without offsets`,
    );
  if (saved.isUnfinished)
    add(
      'damage',
      `${saved.note.topic} was still being restored when the metadata of its cluster were last copied, so the store may have only a part of its records. That part is restored`,
    );
  else if (result.incompletePartitions > 0)
    add(
      'damage',
      `its last backup did not finish, so ${result.incompletePartitions} partitions lack their newest records. Everything that the backup has is restored`,
    );
  return problems;
}

function findingsOf(
  problems: readonly Problem[],
  topics: readonly RestoredTopic[],
  groups: readonly RestoredGroup[],
): Finding[] {
  const begun = new Set(topics.map(({ topic }) => topic));
  const findings: Finding[] = problems.map(({ topic, severity, error }) => {
    return { severity, text: `${topic} is not restored${begun.has(topic) ? ' completely' : ''}: ${error}` };
  });
  for (const { group, error } of groups) {
    const text = `the offsets of group ${group} are not restored: ${error}; the same command tries again`;
    if (error !== null) findings.push({ severity: 'failure', text });
  }
  return findings;
}

/** `newestMs`: when the last of the chosen topics was saved. */
async function restoreTopic(
  clients: readonly KafkaClient[],
  store: ObjectStore,
  saved: ChosenTopic,
  newestMs: number,
  options: RestoreOptions & { onBegin(name: string): Promise<void> },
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
    partitionBytes: manifests.reduce((most, manifest) => Math.max(most, restoredBytes(manifest)), 0),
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
    await leaveUnharmed(inIntact, name, store, options);
    for (const { startOffset, endOffset } of manifests) options.transfer.skip(endOffset - startOffset);
  } else {
    await checkTargets(inIntact, targets, damage, { store, ...options });
    await refuseOpenTransactions(client, targets, manifests);
    await begin();
    await options.onBegin(name);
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

/** For the saved topic itself. Throws BackupError if it has lost records that the backup has. */
async function leaveUnharmed(
  inIntact: InIntact,
  name: string,
  store: ObjectStore,
  options: RestoreOptions,
): Promise<void> {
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

function restoredBytes({ segments, startOffset }: RemoteManifest): number {
  return segments.reduce((sum, { nextOffset, recordsBytes }) => sum + (nextOffset > startOffset ? recordsBytes : 0), 0);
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
