import type { AuditPage, AuditQuery } from '../../api/index.ts';
import { describeAuditApi } from '../../protocol/generated/describe-audit.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

const DEFAULTS: AuditQuery = { kind: '', filter: '', sinceMs: 0, offset: 0, limit: 100 };

/** Reads entries of the audit, the newest first. Throws KafkaError. */
export function readAudit(client: KafkaClient, query: Partial<AuditQuery> = {}): Promise<AuditPage> {
  return client.retry(async () => {
    const broker = await client.anyBroker();
    if (broker.versionOf(describeAuditApi) === undefined)
      throw new ExplainedError(
        ErrorCode.UNSUPPORTED_VERSION,
        `${broker.address} has no audit: it is not a Chronik node, or runs an earlier release`,
      );
    const { errorCode, json } = await broker.ask(describeAuditApi, { ...DEFAULTS, ...query });
    if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      throw new KafkaError(errorCode, 'reading the audit needs Alter on the cluster');
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return JSON.parse(json.toString()) as AuditPage;
  });
}
