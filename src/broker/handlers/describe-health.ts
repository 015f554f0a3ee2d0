import {
  AclOperation,
  AclResource,
  type ApiHandler,
  type DiagnosisInput,
  HIDDEN_TOPIC,
  visibleStorage,
} from '../../api/index.ts';
import {
  type DescribeHealthRequest,
  type DescribeHealthResponseInput,
  describeHealthApi,
} from '../../protocol/generated/describe-health.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { asRefusal } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

/**
 * DescribeHealth, version 0, which only Chronik has: DiagnosisInput as JSON. Unlike the status on the Raft port, it is
 * available on a standalone node and with the login of a Kafka client.
 */
export function describeHealthHandler({
  health,
}: BrokerServices): ApiHandler<DescribeHealthRequest, DescribeHealthResponseInput> {
  const refuse = (errorCode: number): DescribeHealthResponseInput => ({ errorCode, json: Buffer.alloc(0) });
  return {
    api: describeHealthApi,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(AclOperation.Describe, refuse),
    async handle(context, { includeLoads }) {
      try {
        const facts = await health?.(includeLoads);
        if (facts === undefined) return refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        const visible = withVisibleNames(facts, (name) =>
          context.permits(AclOperation.Describe, AclResource.Topic, name),
        );
        return { errorCode: ErrorCode.NONE, json: Buffer.from(JSON.stringify(visible)) };
      } catch (error) {
        return refuse(asRefusal(error).errorCode);
      }
    },
  };
}

/** Hidden topics are numbered, so that their partitions can still be told apart. */
function withVisibleNames(facts: DiagnosisInput, isVisible: (topic: string) => boolean): DiagnosisInput {
  const names = new Map<string, string>();
  const renamed = <Partition extends { readonly topic: string }>(each: Partition): Partition => {
    const topic = names.getOrInsertComputed(each.topic, () =>
      isVisible(each.topic) ? each.topic : `${HIDDEN_TOPIC}${names.size}`,
    );
    return { ...each, topic };
  };
  const { cluster } = facts;
  return {
    ...facts,
    tables: facts.tables.map(renamed),
    vectors: facts.vectors?.map(renamed),
    closed: facts.closed?.map(renamed),
    cluster: {
      ...cluster,
      members: cluster.members.map(({ storage, ...member }) => ({
        ...member,
        ...(storage && { storage: visibleStorage(storage, ({ topic }) => isVisible(topic)) }),
      })),
      leaderless: cluster.leaderless.map(renamed),
      underReplicated: cluster.underReplicated.map(renamed),
      reassignments: cluster.reassignments.map(renamed),
    },
  };
}
