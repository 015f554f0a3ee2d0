import { AclOperation, AclResource, type ApiHandler } from '../../api/index.ts';
import {
  type DescribeGroupProgressRequest,
  type DescribeGroupProgressResponseInput,
  describeGroupProgressApi,
} from '../../protocol/generated/describe-group-progress.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { BrokerServices } from '../types.ts';

const NOTHING = { commitTimes: [], lagSamples: [], deliveries: [], joins: [], emptySinceMs: -1 };

/**
 * DescribeGroupProgress, version 0, which only Chronik has: what the console knows about a group beyond Kafka's APIs, so that the
 * commands find the same reasons for lag. Any node answers, without the parts of nodes that are away.
 */
export function describeGroupProgressHandler({
  groupProgress,
  clock,
}: BrokerServices): ApiHandler<DescribeGroupProgressRequest, DescribeGroupProgressResponseInput> {
  return {
    api: describeGroupProgressApi,
    minVersion: 0,
    maxVersion: 0,
    access(context, { groupId }) {
      const errorCode = context.authorize(AclOperation.Describe, AclResource.Group, groupId);
      return errorCode === ErrorCode.NONE ? undefined : { ...NOTHING, errorCode };
    },
    async handle(context, { groupId }) {
      const {
        commitTimes,
        lagSamples,
        deliveries,
        joins = [],
        emptySinceMs = -1,
      } = (await groupProgress?.(groupId)) ?? NOTHING;
      const visible = <Item extends { readonly topic: string }>(items: readonly Item[]): Item[] =>
        items.filter(({ topic }) => context.permits(AclOperation.Describe, AclResource.Topic, topic));
      return {
        errorCode: ErrorCode.NONE,
        timeMs: clock.wallMs(),
        commitTimes: visible(commitTimes),
        lagSamples: visible(lagSamples),
        deliveries: visible(deliveries),
        joins,
        emptySinceMs,
      };
    },
  };
}
