export type {
  ClusterFacts,
  ImpairedPartitionFacts,
  MemberFacts,
  ReassignmentFacts,
} from './cluster-facts.ts';
export { disconnectSignal } from './disconnect.ts';
export { HttpError, statusOf } from './errors.ts';
export type { ClientConnection, ClientConnections, CommitTime, ShareDeliveries } from './group-facts.ts';
export type { HistoryMetric, MissingHistory, NodeHistory } from './history.ts';
export type { MakeWebModule, RouteAccess, WebModule } from './module.ts';
export type { FromWeb, LogSeverity, NodeFacts, ToWeb, VisitorLogin } from './parent-messages.ts';
export type { SearchablePartition } from './searchable.ts';
export type {
  LocalNode,
  NodeQuestions,
  SchemaSource,
  SchemaType,
  StoredSchema,
  WebServices,
} from './services.ts';
