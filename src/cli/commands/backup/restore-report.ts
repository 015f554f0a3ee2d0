import { AdminError } from '../../../admin/index.ts';
import type { RestoredPartition, RestoreReport, RestoreStep } from '../../../cluster/index.ts';
import { CommandError, InterruptedError } from '../../failure.ts';
import { note, type OutputFormat, printJson, printLine, printTable } from '../../output/output.ts';
import { StepProgress } from '../../output/progress.ts';
import { transactionNotes } from './transaction-notes.ts';

const UNCHECKED =
  'the cluster is restored, but not all its segments are checked: "chronik backup verify --tiered" checks them';

/** Shows the steps of a restore and prints its report, also if a part has failed. Ctrl-C ends the work. */
export async function followRestore(
  begin: (signal: AbortSignal) => AsyncIterable<RestoreStep>,
  interrupted: string,
  print: (report: RestoreReport) => void,
  isPreview = false,
): Promise<void> {
  const abort = new AbortController();
  const interrupt = (): void => abort.abort();
  const progress = new StepProgress();
  let last: RestoreStep | undefined;
  let report: RestoreReport | undefined;
  /** A cluster restore sends its report twice: before it checks the segments, and at the end. */
  let isChecking = false;
  process.once('SIGINT', interrupt);
  try {
    for await (const step of begin(abort.signal)) {
      last = step;
      progress.step(step);
      if (step.report !== undefined) isChecking = step.done === 0;
      report = step.report ?? report;
    }
  } catch (error) {
    if (isChecking && !abort.signal.aborted) throw new CommandError(`${(error as Error).message}: ${UNCHECKED}`);
    const isBroken = last !== undefined && error instanceof AdminError && error.kafkaErrorCode === undefined;
    throw isBroken ? new CommandError(`${error.message}: repeat the command when the cluster is there again`) : error;
  } finally {
    process.off('SIGINT', interrupt);
    progress.end();
    if (report !== undefined) print(report);
  }
  if (abort.signal.aborted) throw new InterruptedError(isChecking ? `interrupted: ${UNCHECKED}` : interrupted);
  if (isChecking) throw new CommandError(UNCHECKED);
  if (report === undefined) throw new CommandError('the connection ended before the restore did: repeat the command');
  if (last!.done < last!.total) {
    throw new CommandError(
      `objects in the store are missing or damaged, or need "chronik restore": the report says what ${isPreview ? 'a restore would leave out' : 'is left out. The rest is restored and ready'}`,
    );
  }
}

/** Number of records that the partition has lost; null if unknown. */
function lostRecords({
  endOffset,
  lastKnownEnd,
  lostAtStart,
  lostInGaps,
  skipped = 0,
}: RestoredPartition): number | null {
  return lastKnownEnd === -1 ? null : lostAtStart + lostInGaps + Math.max(0, lastKnownEnd - endOffset - skipped);
}

/** Prints what a cluster restore recovered and what was lost. */
export function printClusterReport(format: OutputFormat, report: RestoreReport): void {
  const { partitions, groups, users, acls, quotas, settings, transactions, notes, copiedMs, clusterId } = report;
  const copiedAt = copiedMs === -1 ? null : new Date(copiedMs).toISOString();
  const point = report.point || null;
  const knownUntil = point && new Date(report.pointMs).toISOString();
  if (format === 'json') {
    // A drill runs in this process, so its report has fields that a server does not send.
    const found = partitions.map(({ lostRanges: _, ...each }) => ({ ...each, lost: lostRecords(each) }));
    printJson({
      clusterId,
      copiedAt,
      point,
      knownUntil,
      findings: report.findings.map(({ severity, text }) => ({ severity, text })),
      partitions: found,
      groups,
      users,
      acls,
      quotas,
      settings,
      transactions,
      notes,
    });
    return;
  }
  printPartitions(partitions, true);
  if (groups.length > 0) {
    printLine();
    printTable(
      ['GROUP', 'OFFSETS', 'SET BACK'],
      groups.map(({ group, offsets, setBack }) => [group, offsets, setBack]),
    );
  }
  printLine();
  printTable(
    ['CLUSTER', 'METADATA OF', 'USERS', 'ACLS', 'QUOTAS', 'OTHER SETTINGS', 'POINT'],
    [[clusterId || null, copiedAt, users, acls, quotas, settings, point]],
  );
  note(
    `LOST is a minimum: records that were written after ${knownUntil ?? 'the last snapshot'} may be lost without being counted. To send lost records again, begin after the last restored record of each partition, which can be older.`,
  );
  for (const text of [...transactionNotes(transactions), ...notes]) note(text);
}

/** Prints the report for a topic that was restored under another name. */
export function printTopicReport(format: OutputFormat, { partitions, transactions, notes }: RestoreReport): void {
  if (format === 'json') {
    const found = partitions.map(({ lastKnownEnd: sourceEndOffset, ...each }) => ({ ...each, sourceEndOffset }));
    printJson({ partitions: found, transactions, notes });
    return;
  }
  printPartitions(partitions, false);
  for (const text of [...transactionNotes(transactions), ...notes]) note(text);
}

function printPartitions(partitions: readonly RestoredPartition[], showsLost: boolean): void {
  printTable(
    ['TOPIC', 'PARTITION', 'START', 'END', ...(showsLost ? ['LOST'] : []), 'NOTE'],
    partitions.map((each) => [
      each.topic,
      each.partition,
      each.startOffset,
      each.endOffset,
      ...(showsLost ? [lostRecords(each)] : []),
      each.problem,
    ]),
    (row, column) => (showsLost && column === 4 && (lostRecords(partitions[row]!) ?? 0) > 0 ? 'red' : undefined),
  );
}
