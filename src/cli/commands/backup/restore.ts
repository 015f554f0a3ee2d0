import type { Command } from 'commander';
import { type Restore, restore, Transfer } from '../../../backup/index.ts';
import { nameValue, wholeNumber } from '../../arguments.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { note, printJson, printTable } from '../../output/output.ts';
import { bytesText } from '../topic/topic-describe.ts';
import { source } from './backup.ts';
import { clientsOf, type StoreOptions, withBackup } from './backup-session.ts';
import { withProgress } from './transfer-line.ts';

interface RestoreOptions extends StoreOptions {
  readonly from: string;
  readonly as?: string;
  readonly config?: readonly (readonly [string, string])[];
  readonly replicationFactor: number;
  readonly groups: boolean;
  readonly parallel: number;
}

/** `chronik restore …` */
export function addRestoreCommand(program: Command): void {
  source(program.command('restore').argument('[topic...]', 'topics of the backup; all if none is named'))
    .description('create topics from a backup, each record with its old offset')
    .option('--as <name>', 'another name for the topic')
    .option('-c, --config <name=value>', 'a setting instead of the saved one; may be repeated', nameValue)
    .option('-r, --replication-factor <count>', 'replicas of each partition; -1: as before', wholeNumber(-1), -1)
    .option('--no-groups', 'without the committed offsets that were saved')
    .addHelpText(
      'after',
      `
Examples:
  chronik restore orders --from /mnt/backup
  chronik restore orders --from s3://backups/kafka --as orders-copy --config retention.ms=-1

Records go to a new topic, or one that has never had any. An interrupted restore continues with the same command. Also reads the bucket
of a cluster with tiered topics, without that cluster. Needs Chronik: other brokers give records new offsets.`,
    )
    .action((topics: string[], _: unknown, command: Command) => restoreTopics(topics, command.optsWithGlobals()));
}

async function restoreTopics(topics: readonly string[], options: RestoreOptions): Promise<void> {
  const { as, config = [], replicationFactor, groups, parallel } = options;
  if (as !== undefined && topics.length !== 1) throw new UsageError('--as is for one topic: name it');
  const transfer = new Transfer();
  const result = await withBackup(options.from, options, 'read', (store, signal) =>
    withProgress('restored', transfer, () =>
      restore(clientsOf(options), store, {
        topics: topics.length === 0 ? null : topics,
        as,
        settings: Object.fromEntries(config),
        replicationFactor,
        groups,
        parallel,
        signal,
        transfer,
        onNote: note,
      }),
    ),
  );
  if (options.output === 'json') printJson(result);
  else printRestore(result);
  const failed = result.groups.filter(({ error }) => error !== null);
  if (failed.length > 0)
    throw new CommandError(
      `the records are restored, but not the offsets of ${failed.map(({ group, error }) => `${group} (${error})`).join(', ')}; the same command tries again`,
    );
}

function printRestore({ topics, groups }: Restore): void {
  printTable(
    ['TOPIC', 'PARTITIONS', 'RESTORED RECORDS', 'RESTORED BYTES'],
    topics.map(({ topic, partitions }) => [
      topic,
      partitions.length,
      partitions.reduce((sum, { addedRecords }) => sum + addedRecords, 0),
      bytesText(partitions.reduce((sum, { addedBytes }) => sum + addedBytes, 0)),
    ]),
  );
  for (const { group, partitions } of groups)
    note(`restored the offsets of group ${group} in ${partitions} partitions`);
}
