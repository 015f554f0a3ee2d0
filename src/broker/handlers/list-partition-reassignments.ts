import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { listPartitionReassignmentsApi } from '../../protocol/generated/list-partition-reassignments.ts';
import {
  ErrorCode,
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponseInput,
  type ListPartitionReassignmentsResponseOngoingPartitionReassignmentInput,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import type { BrokerServices } from '../types.ts';

/** ListPartitionReassignments, version 0: the reassignments in progress (KIP-455). */
export function listPartitionReassignmentsHandler(
  services: BrokerServices,
): ApiHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponseInput> {
  return {
    api: listPartitionReassignmentsApi,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(AclOperation.Describe, (errorCode) => ({ errorCode, errorMessage: null, topics: [] })),
    handle(_context, request) {
      const wanted =
        request.topics === null
          ? undefined
          : new Map(request.topics.map(({ name, partitionIndexes }) => [name, new Set(partitionIndexes)]));
      const topics = new Map<string, ListPartitionReassignmentsResponseOngoingPartitionReassignmentInput[]>();
      for (const { topic, partition, ...replicas } of services.controller.listReassignments()) {
        if (wanted !== undefined && wanted.get(topic)?.has(partition) !== true) continue;
        const partitions = topics.get(topic) ?? [];
        partitions.push({ partitionIndex: partition, ...replicas });
        topics.set(topic, partitions);
      }
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: null,
        topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
      };
    },
  };
}
