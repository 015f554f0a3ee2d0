import type { Clock } from '../base/index.ts';
import { type KafkaClient, KafkaError, requireRestore } from '../client/index.ts';
import { RESTORER_ID } from '../config/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import {
  type AffectedTransaction,
  affectedTransactions,
  type Finding,
  finding,
  type Generation,
} from '../recovery-points/index.ts';
import { RemoteFormatError } from '../tiering/index.ts';
import { type ChosenTopic, chooseTopics } from './chosen-topics.ts';
import { BackupError, OtherRecordsError } from './errors.ts';
import type { FindTiered } from './importer.ts';
import { BackupPoints } from './points.ts';
import { type RestoredGroup, restoreGroups } from './restore-groups.ts';
import { RestoreMarks } from './restore-marks.ts';
import { planTopic } from './restore-plan.ts';
import {
  findingsOf,
  groupsOf,
  type RestoredTopic,
  restoredTopic,
  type TopicResult,
  transactionsOf,
} from './restore-report.ts';
import { extentOf } from './restored-retention.ts';
import { type PreparedTopic, prepareTopic } from './restored-topic.ts';
import { portable } from './saved-settings.ts';
import { type Survey, survey } from './survey.ts';
import { targetsOf } from './targets.ts';
import { type TopicContext, TopicRestore } from './topic-restore.ts';
import type { Transfer } from './transfer.ts';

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
  /** The id of the last recovery point of a cluster that has objects of a topic which is gone since. */
  readonly lastPointWith?: ((topicId: string) => Promise<string | undefined>) | undefined;
  readonly parallel: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** Receives notices for the user that are not failures. */
  readonly onNote: (text: string) => void;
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
  for (const each of clients) each.replicaId = RESTORER_ID;
  const failed: Restore['failed'][number][] = [];
  const findings: Finding[] = [];
  const report = (topic: string, { severity, text }: Finding, state = 'not restored completely'): void => {
    if (severity === 'note') options.onNote(text);
    else {
      failed.push({ topic, error: text });
      findings.push(finding(severity, `${topic} is ${state}: ${text}`));
    }
  };
  const onFailure = (topic: string, error: unknown): void => {
    const isOfTopic = [BackupError, KafkaError, ObjectStoreError, RemoteFormatError].some(
      (each) => error instanceof each,
    );
    if (!isOfTopic || options.signal.aborted) throw error;
    const isDenied = error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    report(topic, finding('failure', (error as Error).message + (isDenied ? `. ${PERMISSIONS}` : '')), 'not restored');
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
    const context = { ...options, clients, store, point: surveyed.point ?? undefined };
    const nameOf = ({ note }: ChosenTopic): string => options.as ?? note.topic;
    // All topics take their names first, or clients could create the later ones meanwhile.
    const targets: [ChosenTopic, PreparedTopic][] = [];
    for (const saved of chosen) {
      options.signal.throwIfAborted();
      try {
        targets.push([saved, await prepareTarget(saved, marks, context)]);
      } catch (error) {
        onFailure(nameOf(saved), error);
      }
    }
    const outdated = new Set<string>();
    for (const [saved, prepared] of targets) {
      try {
        const result = await restoreTopic(saved, prepared, marks, context);
        results.push(result);
        for (const each of findingsOf(result, options)) report(result.name, each);
      } catch (error) {
        const name = nameOf(saved);
        const point = error instanceof OtherRecordsError ? await prunedPoint(store, surveyed, marks, name) : undefined;
        if (point !== undefined) outdated.add(name);
        onFailure(name, point === undefined ? error : cannotContinue(name, point));
      }
    }
    const groups = await restoreGroups(client, options.groups ? results.map(groupsOf) : []);
    const preparedOf = new Map(targets);
    for (const result of results) {
      if (!(await open(result, groups, marks, context.point))) continue;
      // Last, since retention would delete the records that a repeat has to compare.
      const { complete } = preparedOf.get(result.saved)!;
      await complete().catch((error: unknown) => onFailure(result.name, error));
    }
    const closed = chosen.map(nameOf).filter((name) => marks.isClosed(name) && !outdated.has(name));
    // A cluster's point has all groups, and those that read on in the original topic have members.
    const isBeside = chosen.some((saved) => saved.note.savedMs === 0 && nameOf(saved) !== saved.note.topic);
    const savedMs = chosen.reduce((oldest, { note }) => Math.min(oldest, note.savedMs), newestMs);
    return {
      point: surveyed.point,
      savedUntil: savedMs === 0 ? null : new Date(savedMs).toISOString(),
      topics: results.map(restoredTopic),
      groups,
      transactions: affectedTransactions(results.flatMap((each) => transactionsOf(each, newestMs))),
      failed,
      findings: [
        ...surveyed.findings.filter(({ severity }) => severity !== 'note'),
        ...findings,
        ...groupFailures(groups, isBeside ? 'note' : 'failure'),
        ...closed.map(closedTopic),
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
  // A cluster deletes its points by itself, so the user must know which one is needed.
  if (point === undefined && surveyed.isOfCluster)
    throw new BackupError(
      `an unfinished restore has begun with a recovery point: add --point ${[...begun][0]} to continue it, or delete its topics`,
    );
  if (point === undefined || point === surveyed.point) return surveyed;
  options.onNote(
    `continuing the unfinished restore of the recovery point ${point}. The backup has later runs: for their records, repeat the command when it is complete, or choose another point with --point`,
  );
  return survey(store, { ...options, point });
}

/** The point of an unfinished restore into the topic, if the backup no longer has it. */
async function prunedPoint(
  store: ObjectStore,
  { isOfCluster }: Survey,
  marks: RestoreMarks,
  topic: string,
): Promise<string | undefined> {
  const point = marks.pointOf(topic);
  if (point === undefined || isOfCluster) return undefined;
  return (await new BackupPoints(store).ids()).includes(point) ? undefined : point;
}

function cannotContinue(topic: string, point: string): BackupError {
  return new BackupError(
    `its unfinished restore began with the recovery point ${point}, which was pruned or belongs to another backup, and this one does not continue its records. Run "chronik topic delete ${topic}" and repeat the command, or keep what it has with "chronik config set topic:${topic} restore.point="`,
  );
}

type Context = RestoreOptions & Pick<TopicContext, 'clients' | 'store'>;

/** Creates the topic unless it exists. */
async function prepareTarget(
  { note, manifests }: ChosenTopic,
  marks: RestoreMarks,
  context: Context,
): Promise<PreparedTopic> {
  const name = context.as ?? note.topic;
  const prepared = await prepareTopic(context.clients[0]!, note, {
    name,
    saved: portable(note.configs),
    given: context.settings,
    replicationFactor: context.replicationFactor,
    extentFrom: (offsets) => extentOf(context.store, manifests, offsets, context),
    wantsDeleted: context.withoutDeleted === false,
    onNote: context.onNote,
  });
  if (prepared.isClosed) marks.noteClosed(name);
  return prepared;
}

/** Plans the partitions of a topic, and executes that plan. */
async function restoreTopic(
  saved: ChosenTopic,
  prepared: PreparedTopic,
  marks: RestoreMarks,
  context: Context,
): Promise<TopicResult> {
  const name = context.as ?? saved.note.topic;
  const targets = await targetsOf(context.clients[0]!, name, saved.manifests.length);
  const plan = planTopic(saved, prepared.topicId, targets, marks.gapsOf(name));
  const wasClosed = marks.isClosed(name);
  // A topic that has records may be in use.
  const closes = wasClosed || targets.every(({ endOffset }) => endOffset === 0);
  const mark: TopicContext['mark'] = (gaps) => marks.set(name, context.point, gaps, closes);
  const partitions = await new TopicRestore(saved, plan, { ...context, ...prepared, name, mark }).run();
  return { name, topicId: prepared.topicId, saved, plan, partitions, wasClosed };
}

/** Opens a topic to clients, unless it needs a repeated restore first. Returns whether its final settings are due. */
async function open(
  { name, partitions, saved, plan }: TopicResult,
  groups: readonly RestoredGroup[],
  marks: RestoreMarks,
  point: string | undefined,
): Promise<boolean> {
  const own = new Set(saved.groups.map(({ group }) => group));
  // The consumers of a group without its offsets would begin where auto.offset.reset says.
  const waits = name === saved.note.topic && groups.some(({ group, error }) => error !== null && own.has(group));
  // A repeat can continue a stopped partition, but not after a producer has written to it.
  const isComplete = partitions.every(({ damage }) => damage === undefined);
  if (marks.isClosed(name) && (waits || !isComplete)) return false;
  await marks.set(name, isComplete ? undefined : point, marks.gapsOf(name));
  return isComplete && !plan.isUnharmed;
}

function closedTopic(name: string): Finding {
  return finding(
    'failure',
    `${name} stays closed to clients until a repeated restore completes it. To open it as it is, run "chronik config set topic:${name} restore.point="`,
  );
}

function groupFailures(groups: readonly RestoredGroup[], severity: Finding['severity']): Finding[] {
  return groups.flatMap(({ group, error }) =>
    error === null
      ? []
      : finding(
          severity,
          `the offsets of group ${group} are not restored: ${error}; the same command tries again, and --no-groups leaves the groups as they are`,
        ),
  );
}
