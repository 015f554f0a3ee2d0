import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { alterPartitionReassignmentsApi } from '../../protocol/generated/alter-partition-reassignments.ts';
import {
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { asRefusal, withinTimeout } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

/**
 * AlterPartitionReassignments, versions 0 and 1: moves partitions to other replicas, or cancels a reassignment
 * (KIP-455, KIP-860). Responds when the new assignment is committed; ListPartitionReassignments shows the progress.
 */
export function alterPartitionReassignmentsHandler(
  services: BrokerServices,
): ApiHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponseInput> {
  return {
    api: alterPartitionReassignmentsApi,
    minVersion: 0,
    maxVersion: 1,
    access: onCluster(AclOperation.Alter, (errorCode) => ({ errorCode, errorMessage: null, responses: [] })),
    async handle(_context, request) {
      const { allowReplicationFactorChange, topics } = request;
      const moves = topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, replicas }) => ({ topic: name, partition: partitionIndex, replicas })),
      );
      try {
        const work = services.controller.reassign(moves, { allowReplicationFactorChange });
        const outcomes = (await withinTimeout(services, request.timeoutMs, work)).values();
        const responses = topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => {
            const { errorCode, errorMessage } = outcomes.next().value!;
            return { partitionIndex, errorCode, errorMessage };
          }),
        }));
        return { allowReplicationFactorChange, errorCode: ErrorCode.NONE, errorMessage: null, responses };
      } catch (error) {
        return { allowReplicationFactorChange, ...asRefusal(error), responses: [] };
      }
    },
  };
}
