import { type Command, InvalidArgumentError, Option } from 'commander';
import { moment, partitionList, wholeNumber } from '../../arguments.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { UsageError } from '../../failure.ts';
import { watchable } from '../../output/watch.ts';
import { abortInPartition, abortTransaction } from './transaction-abort.ts';
import { findHanging, listOpenProducers } from './transaction-producers.ts';
import { describeTransaction, listTransactions } from './transaction-state.ts';

/** Apache Kafka's default limit for the duration of a transaction. */
const HANGING_AFTER_DEFAULT = '15m';

interface AbortOptions extends GlobalOptions {
  readonly topic?: string;
  readonly partition?: number;
  readonly startOffset?: number;
}

/** `chronik transaction …` */
export function addTransactionCommands(program: Command): void {
  const transaction = program
    .command('transaction')
    .description('transactions: list, describe, find what holds back consumers, abort');

  watchable(transaction.command('list'))
    .description('transactional ids, with the state of their transactions')
    .option('--state <state>', 'only those in a state, e.g. Ongoing')
    .option('--older-than <age>', 'only transactions that started longer ago than e.g. 90s, 15m, 2h', age)
    .action((_: unknown, command: Command) => listTransactions(command.optsWithGlobals()));

  watchable(transaction.command('describe <transactional-id>'))
    .description('the producer and the partitions of a transaction')
    .action((id: string, _: unknown, command: Command) => describeTransaction(id, command.optsWithGlobals()));

  watchable(transaction.command('producers <topic>'))
    .description('producers with an open transaction in a topic, and how long consumers have waited for them')
    .option('-p, --partitions <list>', 'only these partitions, e.g. 0,2,5-7', partitionList)
    .addHelpText(
      'after',
      `
Consumers of committed records do not read past the first open transaction of a partition, which is shown first.

Example:
  chronik transaction producers orders --watch`,
    )
    .action((topic: string, _: unknown, command: Command) => listOpenProducers(topic, command.optsWithGlobals()));

  transaction
    .command('find-hanging')
    .description('open transactions in partitions that no coordinator will end')
    .option('-t, --topic <topic>', 'only in this topic')
    .addOption(
      new Option('--older-than <age>', 'only those without a write for this long, such as 2h')
        .argParser(age)
        .default(age(HANGING_AFTER_DEFAULT), HANGING_AFTER_DEFAULT),
    )
    .action((_: unknown, command: Command) => findHanging(command.optsWithGlobals()));

  transaction
    .command('abort [transactional-id]')
    .description('abort the open transaction of a producer, which has to start again')
    .option('-t, --topic <topic>', 'instead of an id: where a hanging transaction is')
    .option('-p, --partition <partition>', 'its partition', wholeNumber(0))
    .option('--start-offset <offset>', 'its first offset, as find-hanging shows it', wholeNumber(0))
    .addHelpText(
      'after',
      `
Examples:
  chronik transaction abort payments-1
  chronik transaction abort --topic orders --partition 2 --start-offset 4711`,
    )
    .action((id: string | undefined, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<AbortOptions>();
      const { topic, partition, startOffset } = options;
      const hasPlace = topic !== undefined && partition !== undefined && startOffset !== undefined;
      if (id !== undefined && topic === undefined) return abortTransaction(id, options);
      if (id === undefined && hasPlace) return abortInPartition({ topic, partition }, startOffset, options);
      throw new UsageError('name a transactional id, or a place with --topic, --partition and --start-offset');
    });
}

/** Parses an age such as 15m to milliseconds. */
function age(text: string): number {
  const ageMs = /^\d+[smhd]$/.test(text) ? moment(text, 0) : undefined;
  if (ageMs === undefined) throw new InvalidArgumentError('must be an age such as 90s, 15m, 2h or 7d.');
  return Math.abs(ageMs);
}
