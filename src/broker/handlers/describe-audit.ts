import { AclOperation, type ApiHandler } from '../../api/index.ts';
import type { AuditLog } from '../../audit/index.ts';
import {
  type DescribeAuditRequest,
  type DescribeAuditResponseInput,
  describeAuditApi,
} from '../../protocol/generated/describe-audit.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';

/** Limits the time that one search takes. */
const FILTER_LENGTH_MAX = 500;

/**
 * DescribeAudit, version 0, which only Chronik has: an AuditPage as JSON. Entries name all topics, groups and users,
 * so reading them needs the permission with which a client could grant itself access to those anyway.
 */
export function describeAuditHandler(audit: AuditLog): ApiHandler<DescribeAuditRequest, DescribeAuditResponseInput> {
  const refuse = (errorCode: number): DescribeAuditResponseInput => ({ errorCode, json: Buffer.alloc(0) });
  return {
    api: describeAuditApi,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(AclOperation.Alter, refuse),
    async handle(_, request) {
      const { filter, offset, limit } = request;
      if (filter.length > FILTER_LENGTH_MAX || offset < 0 || limit < 0) return refuse(ErrorCode.INVALID_REQUEST);
      return { errorCode: ErrorCode.NONE, json: Buffer.from(JSON.stringify(await audit.read(request))) };
    },
  };
}
