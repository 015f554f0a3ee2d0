import { type Command, InvalidArgumentError } from 'commander';
import {
  type Backup,
  backUp,
  listBackup,
  Transfer,
  type VerifiedPartition,
  verifyBackup,
} from '../../../backup/index.ts';
import { bytesText, namePattern, systemClock, systemRandom } from '../../../base/index.ts';
import { wholeNumber } from '../../arguments.ts';
import { UsageError } from '../../failure.ts';
import { note, printJson, printRecords, printTable } from '../../output/output.ts';
import { listPoints, prunePoints } from './backup-points.ts';
import { alone, atPoint, clientsOf, conclude, type StoreOptions, withBackup } from './backup-session.ts';
import { backUpQueries, readQueries } from './saved-queries.ts';
import { withProgress } from './transfer-line.ts';

const PARALLEL = 4;
const PARALLEL_MAX = 64;
const INSTANCE_ROLE = [
  '--instance-role',
  'use the role of this machine at Amazon, or the workload identity at Azure',
] as const;
const TIERED = ['--tiered', 'read the tiered topics of a cluster, if its store also has a backup'] as const;
const POINT = [
  '--point <id>',
  'a recovery point, as "chronik backup points" or "chronik cluster points" shows; default: the newest',
] as const;
const ACCEPT_GAPS = [
  '--accept-gaps <topics>',
  'do not fail if these topics deleted records before they were saved; separated by commas, * for any text',
  names,
] as const;

const PLACES = `
FOLDER is a folder of this machine, or s3://BUCKET/PREFIX with the settings of the store behind it, such as
?endpoint=https://storage.googleapis.com. Keys are those of S3_ACCESS_KEY and S3_SECRET_KEY, or found as by Amazon's tools
(AWS_ACCESS_KEY_ID, AWS_PROFILE, …). For azure://ACCOUNT/CONTAINER/PREFIX, set AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.`;

interface BackupOptions extends StoreOptions {
  readonly to?: string;
  readonly all?: boolean;
  readonly newCluster?: boolean;
  /** False: --no-groups. */
  readonly groups?: readonly string[] | false;
  readonly acceptGaps?: readonly string[];
  readonly parallel: number;
}

interface SourceOptions extends StoreOptions {
  readonly from: string;
  readonly point?: string;
  readonly acceptGaps?: readonly string[];
  readonly parallel: number;
}

/** `chronik backup …` */
export function addBackupCommands(program: Command): void {
  const backup = program
    .command('backup')
    .argument('[topic...]', 'topics to copy')
    .description('copy topics to a folder or bucket: records, offsets, transactions, settings')
    .option('--to <folder>', 'location of the backup, new or existing')
    .option('--all', 'all topics but internal ones, with the offsets of all their groups, and the saved queries')
    .option('-g, --groups <list>', 'the committed offsets of just these groups, separated by commas', names)
    .option('--no-groups', 'without the offsets of groups, also with --all')
    .option(...ACCEPT_GAPS)
    .option('--new-cluster', 'confirm that this cluster replaces the one that has made the backup so far')
    .option('--parallel <count>', 'partitions at a time; each takes about 40 MB of memory', parallel, PARALLEL)
    .option(...INSTANCE_ROLE)
    .addHelpText(
      'after',
      `
Examples:
  chronik backup orders payments --to /mnt/backup --groups billing
  chronik backup --all --to s3://backups/kafka
  chronik backup verify --from s3://backups/kafka
  chronik restore orders --from /mnt/backup --as orders-of-monday

A repeated backup adds what is new. A compacted topic is read again, and copied anew when compaction has removed records.
An interrupted backup continues. Works with any broker that speaks the Kafka protocol.
Each run ends with a recovery point. Points, and what the topic has deleted since, stay until "chronik backup prune" deletes them.
${PLACES}`,
    )
    .action((topics: string[], _: unknown, command: Command) => backUpTopics(topics, command.optsWithGlobals()));

  source(backup.command('verify').argument('[topic...]', 'only these topics'))
    .description('read a whole backup and check it: no server is needed')
    .option(...ACCEPT_GAPS)
    .addHelpText(
      'after',
      `
Checks every record batch against the checksum that its producer computed, and offsets, counts and indexes against the manifest.
MISSING counts offsets that the topic did not have when it was copied, although it is not compacted.
${PLACES}`,
    )
    .action((topics: string[], _: unknown, command: Command) => verify(topics, command.optsWithGlobals()));

  backup
    .command('list')
    .description('show the topics of a backup, also earlier ones of the same name')
    .requiredOption('--from <folder>', 'location of the backup')
    .option(...POINT)
    .option(...TIERED)
    .option(...INSTANCE_ROLE)
    .action((_: unknown, command: Command) => list(command.optsWithGlobals()));

  backup
    .command('points')
    .description('show the recovery points of a backup, oldest first')
    .requiredOption('--from <folder>', 'location of the backup')
    .option(...INSTANCE_ROLE)
    .action((_: unknown, command: Command) => listPoints(command.optsWithGlobals()));

  backup
    .command('prune')
    .description('delete old recovery points, and the records and topics that were deleted before the others')
    .requiredOption('--from <folder>', 'location of the backup')
    .requiredOption('--keep <count>', 'how many of the newest points stay', wholeNumber(1))
    .option('--keep-deleted', 'keep deleted records and topics, as for an archive')
    .option('--dry-run', 'only show what would be deleted')
    .option('-y, --yes', 'do not ask first')
    .option(...INSTANCE_ROLE)
    .action((_: unknown, command: Command) => prunePoints(command.optsWithGlobals()));
}

/** Adds the options of commands that read a backup. */
export function source(command: Command): Command {
  return command
    .requiredOption('--from <folder>', 'location of the backup')
    .option(...POINT)
    .option(...TIERED)
    .option('--parallel <count>', 'partitions at a time', parallel, PARALLEL)
    .option(...INSTANCE_ROLE);
}

function parallel(text: string): number {
  return wholeNumber(1, PARALLEL_MAX)(text);
}

function names(text: string): string[] {
  const found = text.split(',').filter((name) => name !== '');
  if (found.length === 0) throw new InvalidArgumentError('must be names, separated by commas.');
  return [...new Set(found)];
}

function acceptedGaps({ acceptGaps = [] }: Pick<SourceOptions, 'acceptGaps'>): (topic: string) => boolean {
  const tests = acceptGaps.map((pattern) => namePattern(pattern));
  return (topic) => tests.some((matches) => matches(topic));
}

async function backUpTopics(topics: readonly string[], options: BackupOptions): Promise<void> {
  const { to, all = false, groups = all ? null : [], parallel } = options;
  if (to === undefined)
    throw new UsageError('say where the backup is to be, with --to FOLDER or --to s3://BUCKET/PREFIX');
  if (all === topics.length > 0) throw new UsageError('name topics, or copy all with --all');
  const transfer = new Transfer();
  const result = await withBackup(to, options, 'write', (store, signal) =>
    alone(store, signal, async (locked) => {
      const queries = all ? await readQueries(options) : undefined;
      const backup = await withProgress('copied', transfer, () =>
        backUp(clientsOf(options), locked, {
          topics: all ? null : topics,
          groups: groups === false ? [] : groups,
          acceptsGaps: acceptedGaps(options),
          newCluster: options.newCluster,
          parallel,
          clock: systemClock,
          random: systemRandom,
          onNote: note,
          signal,
          transfer,
        }),
      );
      if (queries !== undefined) await backUpQueries(locked, queries);
      return backup;
    }),
  );
  if (options.output === 'json') printJson(result);
  else printBackup(result);
  for (const { topic, partitions, pendingRecords } of result.topics) {
    if (pendingRecords > 0)
      note(
        `${topic}: ${pendingRecords} records are left for the next backup, since they come after the start of an open transaction`,
      );
    for (const { partition, missing } of partitions) {
      if (missing.length > 0) note(missingNote(topic, partition, missing));
    }
    const replaced = partitions.filter(({ isReplaced }) => isReplaced).length;
    if (replaced > 0)
      note(
        `${topic}: ${replaced} partitions were copied anew, since compaction has removed records after the last backup`,
      );
  }
  conclude(result.findings);
}

/** Describes the offset ranges that a backup lacks. */
export function missingNote(topic: string, partition: number, missing: readonly (readonly [number, number])[]): string {
  const [from, to] = missing[0]!;
  const more = missing.length > 1 ? `, nor in ${missing.length - 1} other ranges` : '';
  return `${topic}-${partition}: there are no records with offsets ${from} to ${to}${more}: they were deleted or compacted before the partition was saved`;
}

function printBackup({ topics, groups, point }: Backup): void {
  printTable(
    ['TOPIC', 'PARTITIONS', 'ADDED RECORDS', 'ADDED BYTES', 'OFFSETS'],
    topics.map(({ topic, partitions }) => [
      topic,
      partitions.length,
      partitions.reduce((sum, { addedRecords }) => sum + addedRecords, 0),
      bytesText(partitions.reduce((sum, { addedBytes }) => sum + addedBytes, 0)),
      partitions.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0),
    ]),
  );
  for (const { group, partitions } of groups) note(`saved the offsets of group ${group} in ${partitions} partitions`);
  if (point !== null) note(`saved the recovery point ${point}`);
}

async function verify(topics: readonly string[], options: SourceOptions): Promise<void> {
  const transfer = new Transfer();
  const damage: string[] = [];
  const partitions = await withBackup(options.from, options, 'read', (store, signal) =>
    withProgress('checked', transfer, () =>
      verifyBackup(store, {
        topics: topics.length === 0 ? null : topics,
        parallel: options.parallel,
        ...atPoint(store, options.point),
        onNote: note,
        onDamage: (text) => damage.push(text),
        acceptsGaps: acceptedGaps(options),
        signal,
        transfer,
      }),
    ),
  );
  if (options.output === 'json') printJson(partitions);
  else printVerified(partitions);
  const problems = partitions.flatMap(({ error, uncopiedOffsets, missed, topic, partition }) => {
    const unfinished = `the last backup of ${topic}-${partition} has not finished, and lacks ${uncopiedOffsets} offsets at the end: repeat it`;
    return error !== null ? [error] : uncopiedOffsets > 0 ? [unfinished] : (missed ?? []);
  });
  conclude([...damage, ...problems].map((text) => ({ severity: 'damage', text })));
}

function stateOf({ error, uncopiedOffsets, missed }: VerifiedPartition): string {
  return error !== null ? 'damaged' : uncopiedOffsets > 0 || missed !== null ? 'incomplete' : 'ok';
}

function printVerified(partitions: readonly VerifiedPartition[]): void {
  const showsGeneration = partitions.some(({ generation }) => generation > 1);
  printTable(
    [
      'TOPIC',
      'PARTITION',
      'START',
      'END',
      'RECORDS',
      'SIZE',
      'MISSING',
      'STATE',
      ...(showsGeneration ? ['GENERATION'] : []),
    ],
    partitions.map((each) => [
      each.topic,
      each.partition,
      each.startOffset,
      each.endOffset,
      each.records,
      bytesText(each.bytes),
      each.missingOffsets,
      stateOf(each),
      ...(showsGeneration ? [each.generation] : []),
    ]),
    (row, column) => (column === 7 ? (stateOf(partitions[row]!) === 'ok' ? 'green' : 'red') : undefined),
  );
}

async function list(options: SourceOptions): Promise<void> {
  const damage: string[] = [];
  const topics = await withBackup(options.from, options, 'read', (store, signal) =>
    listBackup(store, null, {
      ...atPoint(store, options.point),
      signal,
      onNote: note,
      onDamage: (text) => damage.push(text),
    }),
  );
  const rows = topics.map(({ note: { topic, topicId, savedMs }, manifests, generation }) => ({
    topic,
    partitions: manifests.length,
    offsets: manifests.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0),
    sizeBytes: manifests.reduce(
      (sum, { segments }) => segments.reduce((bytes, { recordsBytes }) => bytes + recordsBytes, sum),
      0,
    ),
    saved: savedMs === 0 ? null : new Date(savedMs).toISOString(),
    id: topicId,
    generation,
  }));
  printRecords(options.output, rows, ['topic', 'partitions', 'offsets', 'sizeBytes', 'saved', 'id', 'generation']);
  conclude(damage.map((text) => ({ severity: 'damage', text })));
}
