export type { ClusterFacts, MemberFacts } from '../../api/index.ts';
export { actorOf } from './actor.ts';
export { unpacked } from './compressed-bodies.ts';
export { csvCell } from './csv.ts';
export { disconnectSignal, onClose } from './disconnect.ts';
export { statusOf } from './errors.ts';
export { FairLimiter, type UserName } from './fair-limiter.ts';
export type { ClientConnection, ClientConnections, CommitTime, LagSample, ShareDeliveries } from './group-facts.ts';
export type { HistoryMetric, MissingHistory, NodeHistory } from './history.ts';
export {
  type IcebergQuestions,
  type IcebergTable,
  type LocalReplica,
  type TablePointer,
  type TableReport,
  tableLagMs,
} from './iceberg.ts';
export { Instances } from './instances.ts';
export type { ActAs, MakeWebModule, RouteAccess, WebModule } from './module.ts';
export { configureRoutes } from './module.ts';
export { nodeNetwork } from './node-network.ts';
export type {
  FromWeb,
  LogSeverity,
  NodeFacts,
  ServerMethods,
  ToWeb,
  WebLogin,
  WebProtocol,
} from './parent-messages.ts';
export {
  isExpired,
  keyBefore,
  type PartObject,
  type PartObjects,
  PURGE_MS,
  parsePartKey,
  partObject,
  partsPrefix,
} from './part-objects.ts';
export type { PeerAnswer, PeerRead, WebMethods } from './peer-reads.ts';
export type { PortLogins, PortUser, Proof } from './port-logins.ts';
export { type RedriveQuery, redriveOptionsOf, redriveQuerySchema } from './redrive-query.ts';
export { refusal } from './refusal.ts';
export { requestUtf8 } from './request-text.ts';
export type { SavedQueryQuestions, ScheduleEntry } from './saved-queries.ts';
export { hasIndexes, indexFolder, type SearchablePartition } from './searchable.ts';
export type {
  AskedResource,
  LocalNode,
  NodeQuestions,
  StoreRequest,
  WebHost,
  WebServices,
} from './services.ts';
export type { BrowserSession, RemoteUser, SessionQuestions, SignedInUser, WebUser } from './session-questions.ts';
export type { SetupQuestions, TopicTimes } from './setups.ts';
export { Slots } from './slots.ts';
export type { ValidatorHost, ValidatorMethods, ValidatorStart } from './validator-messages.ts';
export { type FileChunk, type VectorPeer, type VectorTopic, vectorsFolder } from './vectors.ts';
