export {
  type Assignment,
  addingReplicas,
  awaitedReplicas,
  holds,
  initialVotersFor,
  isMajority,
  reassigned,
  removingReplicas,
  replicationFactorOf,
  sameOrder,
  sameSet,
  standInsOf,
  visibleReplicas,
  wantedMembers,
  withDamaged,
  without,
} from './assignment.ts';
export { brokerFor, brokersFor } from './broker-endpoints.ts';
export { assignmentKey } from './change-keys.ts';
export { ClusterError } from './cluster-error.ts';
export { followDynamicConfigs } from './dynamic-configs.ts';
export { decodeEventBatches, encodeEventBatch } from './event-batch.ts';
export { countNodes, loopId, loopOf, ownerOf, twinsOf } from './event-loops.ts';
export { decodeEvent, encodeEvent, type LeaderTuple, type MetadataEvent, type NewMember } from './events.ts';
export {
  SAFETY_LEVEL,
  SCALE_LEVEL,
  unsupportedLevel,
} from './feature-level.ts';
export { changeFolder, forgetFolder, isFolderAwaited } from './former-folders.ts';
export {
  consumerOffsetsTopic,
  coordinatorTopics,
  metadataTopicSettings,
  shareGroupStateTopic,
  transactionStateTopic,
} from './internal-topics.ts';
export { LINK_SOURCE, withoutLink } from './link-names.ts';
export type { Member } from './members.ts';
export { Metadata, type MetadataOptions } from './metadata.ts';
export { isPlacedByHand } from './placed-by-hand.ts';
export type { PlacementNode } from './placement.ts';
export { PrivateResource } from './private-resources.ts';
export { PrivateStore, type PrivateStoreServices } from './private-store.ts';
export { SOURCE_SETTINGS, withoutRepeats } from './repeated-settings.ts';
export { isDeletedRestore, isReservedByRestore, RESERVED_NAMES, RESTORING, reservedNames } from './restoring.ts';
export { MetadataState } from './state.ts';
export {
  GENERATIONS_SKIPPED,
  givenToken,
  overtakeStoreToken,
  STORE_TOKEN,
  type StoreToken,
  skipGenerations,
  storeTokenOf,
  storeTokenSettings,
} from './store-token.ts';
export { TABLE_POINTER, tableNextOffset } from './table-progress.ts';
export { TopicController } from './topic-controller.ts';
export {
  CONSUMER_OFFSETS,
  invalidTopicName,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  SHARE_GROUP_STATE,
  TRANSACTION_STATE,
} from './topic-names.ts';
export type { LeaderState } from './topic-views.ts';
export {
  type AlterConfigsOptions,
  ApiError,
  type BrokerImage,
  type Controller,
  type FeatureLevels,
  type MetadataChange,
  type MetadataView,
  type NewTopic,
  type PartitionImage,
  type PartitionMove,
  type PartitionOutcome,
  type Reassignment,
  type ReassignOptions,
  type TopicImage,
  type TopicPartition,
} from './types.ts';
export { factorToRegain, rememberFactors, wantedFactor } from './wanted-factors.ts';
