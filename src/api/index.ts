export { AclOperation, AclResource, CLUSTER_RESOURCE, OPERATIONS_NOT_ASKED, operationBits } from './acl.ts';
export {
  AUDIT_KINDS,
  type AuditActor,
  type AuditChange,
  type AuditEntry,
  type AuditKind,
  type AuditPage,
  type AuditQuery,
  type AuditValue,
  auditValuesText,
  FORWARDED_FOR_TAG,
} from './audit.ts';
export {
  type ClusterFacts,
  type DiagnosisInput,
  HIDDEN_TOPIC,
  type ImpairedPartitionFacts,
  laggingReplicas,
  type MemberFacts,
  type NodeLoad,
  type TroubledTable,
  type VectorTrouble,
  visibleStorage,
} from './cluster-facts.ts';
export type { Access, AnyApiHandler, ApiHandler, SupportedApi } from './handler.ts';
export { type Login, type LoginAnswer, STATED_ADDRESS_TAG } from './login.ts';
export { NodeRequestError, type NodeRequests } from './node-requests.ts';
export type { Principal, RequestContext } from './request-context.ts';
export {
  type AcceptedMark,
  type CheckSchemas,
  type RecordSide,
  SCHEMA_HEADERS,
  type SchemaAnswer,
  type SchemaQuestion,
  type SchemaRule,
  type SchemaRules,
} from './schema-checks.ts';
export type { UploadError, UploadState } from './upload-state.ts';
