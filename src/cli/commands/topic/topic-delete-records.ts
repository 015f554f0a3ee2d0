import { chosenPartitions, deleteRecordsBefore, planRecordDeletion, type RecordLimit } from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { InterruptedError, UsageError } from '../../failure.ts';
import { note, printRecords } from '../../output/output.ts';
import { terminal } from '../../output/terminal.ts';
import { parseTime } from '../group/group-reset.ts';

export interface DeleteRecordsOptions extends GlobalOptions {
  readonly partitions?: readonly number[];
  readonly beforeOffset?: number;
  readonly beforeTime?: string;
  readonly all?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** `chronik topic delete-records NAME --before-…` */
export async function deleteRecords(topic: string, options: DeleteRecordsOptions): Promise<void> {
  const limit = parseLimit(options);
  await withKafka(options, async (client) => {
    const partitions = await chosenPartitions(client, topic, options.partitions);
    const deletions = await planRecordDeletion(client, partitions, limit);
    const effective = deletions.filter(({ records }) => records > 0);
    const total = effective.reduce((sum, { records }) => sum + records, 0);
    const show = (): void =>
      printRecords(options.output, deletions, ['topic', 'partition', 'before', 'after', 'records']);
    if (options.dryRun === true || total === 0) {
      show();
      note(total === 0 ? 'there is nothing to delete' : `${total} records would be deleted (--dry-run)`);
      return;
    }
    // Show the table before the confirmation prompt, so that the user can decide by it.
    if (options.output === 'table') show();
    if (options.yes !== true) await confirm(`delete ${total} records of ${topic} for good?`);
    await deleteRecordsBefore(client, effective);
    if (options.output === 'json') show();
    else note(`deleted ${total} records of ${topic}; its size on disk shrinks later, a whole segment at a time`);
  });
}

function parseLimit({ beforeOffset, beforeTime, all }: DeleteRecordsOptions): RecordLimit {
  if ([beforeOffset, beforeTime, all].filter((each) => each !== undefined).length !== 1)
    throw new UsageError('give one of --before-offset, --before-time, --all');
  if (beforeTime !== undefined) return { timestampMs: parseTime(beforeTime) };
  return beforeOffset === undefined ? 'all' : { offset: beforeOffset };
}

export async function confirm(question: string): Promise<void> {
  const { ask } = terminal();
  if (ask === undefined) throw new UsageError(`${question} Say so with --yes, where nobody can be asked`);
  const answer = await ask(`${question} [y/N] `);
  if (!/^y(es)?$/i.test(answer.trim())) throw new InterruptedError('nothing was deleted');
}
