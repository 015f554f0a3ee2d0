import { type Command, Option } from 'commander';
import { type Restore, restore, Transfer } from '../../../backup/index.ts';
import { bytesText, systemClock } from '../../../base/index.ts';
import { type Finding, verdictOf } from '../../../recovery-points/index.ts';
import { topicSetting, wholeNumber } from '../../arguments.ts';
import { UsageError } from '../../failure.ts';
import { note, printJson, printTable } from '../../output/output.ts';
import { missingNote, source } from './backup.ts';
import { atPoint, clientsOf, conclude, type StoreOptions, withBackup } from './backup-session.ts';
import { restoreQueries } from './saved-queries.ts';
import { transactionNotes } from './transaction-notes.ts';
import { withProgress } from './transfer-line.ts';

interface RestoreOptions extends StoreOptions {
  readonly from: string;
  readonly point?: string;
  readonly as?: string;
  readonly generation?: string;
  readonly withoutDeleted?: boolean;
  readonly withDeleted?: boolean;
  readonly config?: readonly (readonly [string, string])[];
  readonly replicationFactor: number;
  readonly groups: boolean;
  readonly parallel: number;
}

/** `chronik restore …` */
export function addRestoreCommand(program: Command): void {
  source(
    program.command('restore').argument('[topic...]', 'topics of the backup; without a name, all but deleted ones'),
  )
    .description('create topics from a backup, each record with its old offset')
    .option('--as <name>', 'another name for the topic')
    .option(
      '--generation <number|id>',
      'of topics that had the same name, as "chronik backup list" shows; default: the current one',
    )
    .option(
      '--without-deleted',
      'leave out the records that the topic had deleted at the time of its last backup; default for compacted topics',
    )
    .addOption(new Option('--with-deleted', 'restore them; default for other topics').conflicts('withoutDeleted'))
    .option('-c, --config <name=value>', 'a setting instead of the saved one; may be repeated', topicSetting)
    .option('-r, --replication-factor <count>', 'replicas of each partition; -1: as before', wholeNumber(-1), -1)
    .option('--no-groups', 'without the committed offsets that were saved')
    .addHelpText(
      'after',
      `
Examples:
  chronik restore orders --from /mnt/backup
  chronik restore orders --from s3://backups/kafka --as orders-copy --config retention.ms=-1
  chronik restore orders --from /mnt/backup --generation 1 --as orders-before-deletion

Records go to a new topic, or one that has never had any. A restore that was interrupted or has failed continues with the same command,
and the same recovery point.
A group keeps its current offset in a partition that already had records. Also reads the bucket of a cluster with tiered topics.
Needs Chronik: other brokers give records new offsets. With ACLs, it needs Create, Describe, DescribeConfigs, AlterConfigs, Read, Write
and Alter on the topic, and Read on the groups.`,
    )
    .action((topics: string[], _: unknown, command: Command) => restoreTopics(topics, command.optsWithGlobals()));
}

async function restoreTopics(topics: readonly string[], options: RestoreOptions): Promise<void> {
  const { as, generation, withoutDeleted, withDeleted, config = [], replicationFactor, groups, parallel } = options;
  if (as !== undefined && topics.length !== 1) throw new UsageError('--as is for one topic: name it');
  if (generation !== undefined && topics.length !== 1) throw new UsageError('--generation is for one topic: name it');
  const transfer = new Transfer();
  const ofQueries: Finding[] = [];
  const result = await withBackup(options.from, options, 'read', async (store, signal) => {
    const restored = await withProgress('restored', transfer, () =>
      restore(clientsOf(options), store, {
        topics: topics.length === 0 ? null : topics,
        ...atPoint(store, options.point),
        as,
        generation,
        withoutDeleted: withDeleted === true ? false : withoutDeleted,
        clock: systemClock,
        settings: Object.fromEntries(config),
        replicationFactor,
        groups,
        parallel,
        signal,
        transfer,
        onNote: note,
      }),
    );
    // The saved queries are those of the newest point.
    if (topics.length === 0 && options.point === undefined && verdictOf(restored.findings) === 'complete')
      ofQueries.push(...(await restoreQueries(store, options)));
    return restored;
  });
  if (options.output === 'json') printJson(result);
  else printRestore(result);
  for (const text of [...notesOf(result), ...transactionNotes(result.transactions)]) note(text);
  conclude([...result.findings, ...ofQueries]);
}

function notesOf({ topics, groups }: Restore): string[] {
  const notes: string[] = [];
  for (const { topic, partitions } of topics) {
    for (const { partition, missing } of partitions) {
      if (missing.length > 0) notes.push(missingNote(topic, partition, missing));
    }
  }
  for (const { group, kept, setBack } of groups) {
    if (kept > 0) notes.push(`group ${group} keeps its own offsets in ${kept} partitions, instead of the saved ones`);
    if (setBack > 0)
      notes.push(`group ${group} was ahead of the backup in ${setBack} partitions, and continues at its end`);
  }
  return notes;
}

function printRestore({ topics, groups, point, savedUntil }: Restore): void {
  if (topics.length === 0) return;
  printTable(
    ['TOPIC', 'PARTITIONS', 'RESTORED RECORDS', 'RESTORED BYTES'],
    topics.map(({ topic, partitions }) => [
      topic,
      partitions.length,
      partitions.reduce((sum, { addedRecords }) => sum + addedRecords, 0),
      bytesText(partitions.reduce((sum, { addedBytes }) => sum + addedBytes, 0)),
    ]),
  );
  if (savedUntil !== null)
    note(
      `${point === null ? 'the backup' : `the recovery point ${point}`} may lack whatever was written after ${savedUntil}`,
    );
  for (const { group, partitions } of groups)
    if (partitions > 0) note(`restored the offsets of group ${group} in ${partitions} partitions`);
}
