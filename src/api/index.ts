export { AclOperation, AclResource, CLUSTER_RESOURCE, OPERATIONS_NOT_ASKED, operationBits } from './acl.ts';
export type { CopyError, CopyState } from './copy-state.ts';
export type { Access, AnyApiHandler, ApiHandler, SupportedApi } from './handler.ts';
export type { Login, LoginAnswer } from './login.ts';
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
