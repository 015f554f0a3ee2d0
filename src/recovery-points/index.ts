export { adoptBatch, isAdopted, isSameProducer } from './adopt-batch.ts';
export {
  type AffectedTransaction,
  affectedTransactions,
  CLOCK_SKEW_MS,
  lastWriteMs,
  type RestoredTransactions,
} from './affected-transactions.ts';
export { missingIn, overlap } from './backup-gaps.ts';
export { applyDifferences, type Differences, differences } from './differences.ts';
export { damageIn, type Finding, type FindingKind, finding, verdictOf } from './findings.ts';
export {
  chooseGeneration,
  type Generation,
  generationAt,
  generationsByName,
  lastCopiedMs,
  orderAfter,
} from './generations.ts';
export {
  EMPTY_LEDGER,
  firstHiddenOffset,
  type Ledger,
  ledgerOf,
  type Outcome,
  type Transaction,
  wholeEnd,
} from './ledger.ts';
export { nextPointId, PointError, PointFolder, type RecoveryPoint } from './point-folder.ts';
export { offsetsToSkip, RestoredLog, UNKNOWN_EPOCHS, UNKNOWN_OFFSETS } from './restored-log.ts';
export {
  COMPACTION_DELAYS,
  expiresSoon,
  type KeptRetention,
  keptRetention,
  lowersLimit,
  outdatedPolicyNotes,
  prolongedMs,
  RETENTION_SETTINGS,
  type RetentionDefaults,
  retentionNotes,
  withoutOutdated,
} from './retention.ts';
export { hasLostName, type TieredGroup, type TieredTopic, type TopicOutlook } from './tiered-topics.ts';
export { type AbortedTransaction, hasTransactions, TransactionTracker } from './tracker.ts';
