export { createAcls, deleteAcls, listAcls } from './acls.ts';
export {
  type BrokerAddress,
  BrokerConnection,
  type ClusterAddress,
  type KafkaConnection,
} from './broker-connection.ts';
export {
  accessTokenOf,
  type ClientLogin,
  ClientSettingsError,
  type ConnectionSecurity,
  connectionSecurity,
} from './connection-security.ts';
export { type DeadLetter, deadLetterOf } from './dead-letters.ts';
export { BrokerUnavailableError, ExplainedError, KafkaError, RefusedRecordsError } from './errors.ts';
export { deleteGroup, noGroup } from './group-deletion.ts';
export { describeGroups, type GroupDescription, shareGroup } from './group-descriptions.ts';
export { groupLags, type LogBounds, lagsOfGroups, type PartitionLag, partitionLags } from './group-lag.ts';
export { allGroups, type ListedGroup } from './group-list.ts';
export { type GroupMember, type GroupState, stateName, topicsOf } from './group-model.ts';
export {
  chosenPartitions,
  commitOffsets,
  noPartition,
  type OffsetTarget,
  type PlannedOffset,
  planOffsets,
} from './group-offsets.ts';
export {
  byTopicAndPartition,
  type CommittedOffset,
  committedOffsets,
  groupState,
  partitionNames,
} from './group-state.ts';
export { type ClientEffects, isRetriable, KafkaClient } from './kafka-client.ts';
export { linkTotals } from './link-totals.ts';
export { transactionalTopics } from './link-transactions.ts';
export {
  alterLink,
  createLink,
  type DescribedLink,
  deleteLink,
  describeLinks,
  type LinkAction,
  type LinkChange,
  type LinkSettings,
} from './links.ts';
export { exchangeLogin, formerLogin } from './login.ts';
export { nodeClient } from './node-client.ts';
export {
  abortInPartition,
  isCoordinated,
  type OpenProducer,
  openProducers,
  partitionsOf,
} from './open-producers.ts';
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
} from './partition-offsets.ts';
export { firstRecord, sendBatch, sendRecords } from './partition-records.ts';
export { type PartitionSize, partitionSizes } from './partition-sizes.ts';
export { changeQuotas, listQuotas, type QuotaEntry } from './quotas.ts';
export { type AbortedProducer, type RawBatches, RawPartition, requireRestore } from './raw-batches.ts';
export { FetchSession } from './reading/fetch-session.ts';
export {
  batchRecords,
  eachRecord,
  type Fetched,
  type ReadPosition,
  visibleBatches,
  visibleRecords,
} from './reading/fetched.ts';
export { Fetcher, LOAD_WAIT_MS } from './reading/fetcher.ts';
export type { ReadNetwork } from './reading/leaders.ts';
export { type AbortedTransaction, TransactionBatches } from './reading/transaction-batches.ts';
export {
  deleteRecordsBefore,
  planRecordDeletion,
  type RecordDeletion,
  type RecordLimit,
} from './record-deletion.ts';
export { type Redriven, redriveDeadLetters, resumeOffset } from './redrive.ts';
export {
  changeSettings,
  describeSettings,
  type Resource,
  ResourceType,
  type Setting,
  SOURCE_TOPIC,
  settingSources,
} from './resource-settings.ts';
export {
  bootstrapListOf,
  clientSecurityOfFile,
  PLACEHOLDER,
  readClientSettings,
  SECURITY_SETTING,
} from './settings-file.ts';
export {
  type ShareProgress,
  shareGroupState,
  shareOffsets,
  shareProgress,
  writeShareOffsets,
} from './share-group-state.ts';
export { tlsFailure } from './tls-failure.ts';
export {
  addPartitions,
  createTopics,
  deleteTopics,
  type NewTopic,
  type TopicResult,
  topicRefusal,
} from './topic-changes.ts';
export {
  allTransactions,
  type DescribedTransaction,
  fenceProducer,
  transactionState,
  transactionStates,
} from './transactions.ts';
export { changePasswords, listUsers, type User } from './users.ts';
