import type { Clock } from '../base/index.ts';
import { type KafkaClient, KafkaError, requireRestore } from '../client/index.ts';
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
import { BackupError } from './errors.ts';
import type { FindTiered } from './importer.ts';
import { BackupPoints } from './points.ts';
import { type RestoredGroup, restoreGroups } from './restore-groups.ts';
import { RestoreMarks } from './restore-marks.ts';
import { oldestMs, planTopic, restoredBytes } from './restore-plan.ts';
import {
  findingsOf,
  groupsOf,
  type RestoredTopic,
  restoredTopic,
  type TopicResult,
  transactionsOf,
} from './restore-report.ts';
import { prepareTopic } from './restored-topic.ts';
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
    for (const saved of chosen) {
      try {
        const result = await restoreTopic(saved, marks, context);
        results.push(result);
        for (const each of findingsOf(result, options)) report(result.name, each);
      } catch (error) {
        onFailure(options.as ?? saved.note.topic, error);
      }
    }
    const groups = await restoreGroups(client, options.groups ? results.map(groupsOf) : []);
    for (const { name, partitions } of results)
      if (partitions.every(({ damage }) => damage === undefined)) await marks.set(name, undefined, marks.gapsOf(name));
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
        ...groupFailures(groups),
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

/** Creates the topic unless it exists, plans its partitions, and executes that plan. */
async function restoreTopic(
  saved: ChosenTopic,
  marks: RestoreMarks,
  context: RestoreOptions & Pick<TopicContext, 'clients' | 'store'>,
): Promise<TopicResult> {
  const { note, manifests } = saved;
  const [client, name] = [context.clients[0]!, context.as ?? note.topic];
  const prepared = await prepareTopic(client, note, {
    name,
    saved: portable(note.configs),
    given: context.settings,
    replicationFactor: context.replicationFactor,
    ageMs: context.clock.wallMs() - oldestMs(manifests),
    partitionBytes: manifests.reduce((most, manifest) => Math.max(most, restoredBytes(manifest)), 0),
    wantsDeleted: context.withoutDeleted === false,
    onNote: context.onNote,
  });
  const plan = planTopic(saved, prepared.topicId, await targetsOf(client, name, manifests.length), marks.gapsOf(name));
  const mark: TopicContext['mark'] = (gaps) => marks.set(name, context.point, gaps);
  const partitions = await new TopicRestore(saved, plan, { ...context, ...prepared, name, mark }).run();
  return { name, topicId: prepared.topicId, saved, plan, partitions };
}

function groupFailures(groups: readonly RestoredGroup[]): Finding[] {
  return groups.flatMap(({ group, error }) =>
    error === null
      ? []
      : finding(
          'failure',
          `the offsets of group ${group} are not restored: ${error}; the same command tries again, and --no-groups leaves the groups as they are`,
        ),
  );
}
