import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { alterReplicaLogDirsApi } from '../../protocol/generated/alter-replica-log-dirs.ts';
import {
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResultInput,
  type AlterReplicaLogDirsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { logDirOf } from '../partitions/log-dir.ts';
import { localPartition } from '../partitions/partition-lookup.ts';
import type { HandlerServices } from '../types.ts';

/**
 * AlterReplicaLogDirs, versions 1 and 2. A node has one log directory, which already has every replica; any other path
 * is unknown. Checks the path before the partition, like Kafka (ReplicaManager.alterReplicaLogDirs).
 */
export function alterReplicaLogDirsHandler(
  services: HandlerServices,
): ApiHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponseInput> {
  return {
    api: alterReplicaLogDirsApi,
    minVersion: 1,
    maxVersion: 2,
    access: onCluster(AclOperation.Alter, (errorCode, { dirs }) => ({
      results: dirs.flatMap(({ topics }) =>
        topics.map(({ name, partitions }) => ({
          topicName: name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
        })),
      ),
    })),
    async handle(_context, request) {
      const logDir = logDirOf(services);
      const topics = new Map<string, AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResultInput[]>();
      for (const { path, topics: wanted } of request.dirs) {
        for (const { name, partitions } of wanted) {
          const results = topics.getOrInsertComputed(name, () => []);
          for (const partitionIndex of partitions) {
            const errorCode = path === logDir ? errorOf(services, name, partitionIndex) : ErrorCode.LOG_DIR_NOT_FOUND;
            results.push({ partitionIndex, errorCode });
          }
        }
      }
      return { results: [...topics].map(([topicName, partitions]) => ({ topicName, partitions })) };
    },
  };
}

function errorOf(services: HandlerServices, topic: string, index: number): number {
  const partition = localPartition(services, topic, index);
  // Only this API still uses the older name of the error.
  if (partition === ErrorCode.NOT_LEADER_OR_FOLLOWER) return ErrorCode.REPLICA_NOT_AVAILABLE;
  if (typeof partition === 'number') return partition;
  return partition.status.failure === undefined ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR;
}
