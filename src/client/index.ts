export { readAclPolicy } from './admin/acl-policy.ts';
export { createAcls, deleteAcls, listAcls } from './admin/acls.ts';
export { readAudit } from './admin/audit.ts';
export { linkTotals } from './admin/link-totals.ts';
export { transactionalTopics } from './admin/link-transactions.ts';
export {
  alterLink,
  createLink,
  type DescribedLink,
  deleteLink,
  describeLinks,
  type LinkAction,
  type LinkChange,
  type LinkSettings,
} from './admin/links.ts';
export { changeQuotas, listQuotas, type QuotaEntry } from './admin/quotas.ts';
export {
  changeSettings,
  describeSettings,
  inMilliseconds,
  type Resource,
  ResourceType,
  type Setting,
  SOURCE_TOPIC,
  settingSources,
} from './admin/resource-settings.ts';
export {
  addPartitions,
  createTopics,
  deleteTopics,
  type NewTopic,
  type TopicResult,
  topicRefusal,
} from './admin/topic-changes.ts';
export {
  allTransactions,
  type DescribedTransaction,
  fenceProducer,
  transactionState,
  transactionStates,
} from './admin/transactions.ts';
export { changePasswords, listUsers, type User } from './admin/users.ts';
export {
  type BrokerAddress,
  BrokerConnection,
  type ClusterAddress,
  type KafkaConnection,
} from './connection/broker-connection.ts';
export {
  accessTokenOf,
  type ClientLogin,
  type ConnectionSecurity,
  connectionSecurity,
} from './connection/connection-security.ts';
export { exchangeLogin, formerLogin } from './connection/login.ts';
export {
  bootstrapListOf,
  clientSecurityOfFile,
  PLACEHOLDER,
  readClientSettings,
  SECURITY_SETTING,
} from './connection/settings-file.ts';
export { tlsFailure } from './connection/tls-failure.ts';
export {
  BrokerUnavailableError,
  ClientSettingsError,
  ExplainedError,
  KafkaError,
  RefusedRecordsError,
} from './errors.ts';
export { type DeadLetter, deadLetterOf } from './groups/dead-letters.ts';
export { deleteGroup, noGroup } from './groups/group-deletion.ts';
export { describeGroups, type GroupDescription, shareGroup } from './groups/group-descriptions.ts';
export { groupLags, type LogBounds, lagsOfGroups, type PartitionLag, partitionLags } from './groups/group-lag.ts';
export { allGroups, CONSUMER_OFFSETS, type ListedGroup } from './groups/group-list.ts';
export { type GroupMember, type GroupState, stateName, topicsOf } from './groups/group-model.ts';
export {
  chosenPartitions,
  commitOffsets,
  noPartition,
  type OffsetTarget,
  type PlannedOffset,
  planOffsets,
  skippedBy,
} from './groups/group-offsets.ts';
export {
  byTopicAndPartition,
  type CommittedOffset,
  committedOffsets,
  groupState,
  partitionNames,
  requireStableOffsets,
} from './groups/group-state.ts';
export {
  deadLetterTopicOf,
  type Redriven,
  redriveDeadLetters,
  redriveSelections,
  skipWarnings,
} from './groups/redrive.ts';
export { isRedriveProgress, resumeOffset } from './groups/redrive-progress.ts';
export {
  addedPartitions,
  type ShareProgress,
  shareGroupState,
  shareOffsets,
  shareProgress,
  writeShareOffsets,
} from './groups/share-group-state.ts';
export { IamTokens } from './iam/tokens.ts';
export { type ClientEffects, isConnectionError, isRetriable, isTransient, KafkaClient } from './kafka-client.ts';
export { nodeClient } from './node-client.ts';
export { type DamageAnswer, findDamage, skipDamage } from './partitions/damage-skipping.ts';
export {
  abortInPartition,
  isCoordinated,
  type OpenProducer,
  openProducers,
  partitionsOf,
  withoutMirrors,
} from './partitions/open-producers.ts';
export {
  EARLIEST,
  existingTopics,
  findOffsets,
  groupByLeader,
  LATEST,
  MAX_TIMESTAMP,
  mayRead,
  type OffsetOrError,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from './partitions/partition-offsets.ts';
export { firstRecord, sendRecords } from './partitions/partition-records.ts';
export {
  logBytesOf,
  maySeeSizes,
  type PartitionSize,
  partitionSizes,
  sizeOfReplica,
  totalSize,
  UNKNOWN_SIZE,
} from './partitions/partition-sizes.ts';
export { type AbortedProducer, type RawBatches, RawPartition, requireRestore } from './partitions/raw-batches.ts';
export {
  deleteRecordsBefore,
  planRecordDeletion,
  type RecordDeletion,
  type RecordLimit,
} from './partitions/record-deletion.ts';
export { FetchSession } from './reading/fetch-session.ts';
export {
  batchRecords,
  eachRecord,
  type Fetched,
  type ReadPosition,
  recordsAt,
  visibleBatches,
  visibleRecords,
} from './reading/fetched.ts';
export { Fetcher, LOAD_WAIT_MS } from './reading/fetcher.ts';
export { gapStart, LONG_GAP_OFFSETS } from './reading/gap-start.ts';
export type { ReadNetwork } from './reading/leaders.ts';
export { type AbortedTransaction, TransactionBatches } from './reading/transaction-batches.ts';
export { sendBatch } from './writing/batch-writer.ts';
export { Transaction, type TransactionHandle } from './writing/transaction.ts';
