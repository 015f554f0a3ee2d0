import { allTransactions, stateName, transactionState } from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { printJson, printLine, printRecords } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';

interface ListOptions extends GlobalOptions, WatchOptions {
  readonly state?: string;
  /** Minimum age of the transaction, in milliseconds. */
  readonly olderThan?: number;
}

/** `chronik transaction list` */
export function listTransactions(options: ListOptions): Promise<void> {
  const { state, olderThan = -1 } = options;
  return withKafka(options, (client) =>
    watch(options, async () => {
      const { transactions, silent } = await allTransactions(client, olderThan);
      const wanted = state === undefined ? undefined : stateName(state);
      const listed = transactions.filter((each) => wanted === undefined || each.state === wanted);
      printRecords(options.output, listed, ['transactionalId', 'state', 'producerId', 'node']);
      if (silent.length > 0)
        throw new CommandError(
          `no answer from ${silent.join(', ')}: the transactions that they coordinate are missing`,
        );
    }),
  );
}

/** `chronik transaction describe ID` */
export function describeTransaction(id: string, options: GlobalOptions & WatchOptions): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const transaction = await transactionState(client, id);
      if (transaction === undefined) throw noTransactionalId(id);
      if (options.output === 'json') {
        printJson(transaction);
        return;
      }
      const { state, producerId, producerEpoch, openMs, timeoutMs, partitions } = transaction;
      const open = openMs === null ? '' : `  open for ${seconds(openMs)} of ${seconds(timeoutMs)}`;
      printLine(`${id}  ${state}  producer ${producerId}, epoch ${producerEpoch}${open}`);
      if (partitions.length === 0) return;
      printLine();
      printRecords('table', partitions, ['topic', 'partition']);
    }),
  );
}

export function noTransactionalId(id: string): CommandError {
  return new CommandError(`there is no transactional id ${id}: see chronik transaction list`);
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}
