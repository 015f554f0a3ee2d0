export { isWildcard, parseBootstrap, parseClusterPeers, parseHostPort, parseRaftPeers } from './addresses.ts';
export { type AnalyzerName, analyzerName } from './analyzer-name.ts';
export { awsEnvironment } from './aws-environment.ts';
export { type ConnectWorker, parseConnectWorkers } from './connect-workers.ts';
export {
  type DescribedConfig,
  describeBroker,
  describeClientMetrics,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  inheritedListValue,
} from './describe.ts';
export { DOCUMENT_IDS, documentIdsOf } from './document-ids.ts';
export { decodeText } from './file-text.ts';
export { type PartitionTerm, type PartitionTransform, parsePartitionBy } from './iceberg.ts';
export { jaasFileOf } from './java-options.ts';
export { type ListenerOptions, protocolMap, SECURITY_PROTOCOLS, type SecurityProtocol } from './listeners.ts';
export { ServerConfig, withListenerSettings } from './live.ts';
export { codecThreadsMax, memoryPlan } from './memory-plan.ts';
export {
  ConfigError,
  canonicalName,
  isSecretSetting,
  listenerSettingName,
  nearestName,
  variableName,
} from './names.ts';
export { type OffsetReset, parseOffsetReset } from './offset-reset.ts';
export { type ParsedCommand, parseServerOptions, type ServerOptions } from './options.ts';
export { readProperties } from './properties.ts';
export { parseReceivers, type Receiver } from './receivers.ts';
export { CLOSED, isClosedMark, isRestoring, RESTORER_ID } from './restoring.ts';
export { STORE_SETTINGS } from './schema/security.ts';
export { VECTOR_DIMENSIONS_MAX } from './schema/vectors.ts';
export { schemaRulesOf } from './schema-rules.ts';
export { isSearchable } from './searchable.ts';
export { readSecret } from './secret-file.ts';
export { type SettingFacts, settableSettings, settingFacts } from './setting-facts.ts';
export { isSettingOfCluster } from './settings-of-cluster.ts';
export { assign, type RecoverRequest } from './sources.ts';
export { type TimeFields, type TimeUnit, timeFieldsOf } from './time-fields.ts';
export { TrackedConfig } from './tracked.ts';
export {
  ConfigSource,
  type IcebergSettings,
  type LiveConfig,
  type LogSettings,
  REPLACING,
  RESTORE_POINT,
  RESTORING,
  ResourceType,
  type TopicSettings,
  type WriteCaching,
} from './types.ts';
export {
  describedValue,
  ineffectiveConfigs,
  invalidBrokerConfigs,
  invalidClientMetricsConfigs,
  invalidGroupConfigs,
  invalidTopicConfig,
  invalidTopicConfigs,
  isListConfig,
  storeWithoutIceberg,
} from './validate.ts';
export { isTrue, splitList, unquoted } from './values.ts';
export { hasVectors, type VectorMetric, type VectorSource, vectorMetric, vectorSource } from './vectors.ts';
