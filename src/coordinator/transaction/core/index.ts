export { addPartitions, type PartitionErrors, verifyPartitions } from './add-partitions.ts';
export { endTransaction } from './end-transaction.ts';
export type { DecidedTransaction, TransactionEnvironment, TransactionSettings } from './environment.ts';
export { abortTimedOut, expireIds, resumeTransactions } from './lifecycle.ts';
export { isEnding, NONE, type Partitions, STATE_NAMES } from './model.ts';
export { type DescribedTransaction, describeTransaction, failedDescription, isSelected, oldestOpenMs } from './read.ts';
export { failedProducer, type ProducerResult, startProducer } from './start-producer.ts';
export { TransactionCore, type TransactionRecord } from './transaction-core.ts';
