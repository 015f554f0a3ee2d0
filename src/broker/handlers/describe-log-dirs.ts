import { statfs } from 'node:fs/promises';
import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { Steps, volumeSize } from '../../base/index.ts';
import { describeLogDirsApi } from '../../protocol/generated/describe-log-dirs.ts';
import {
  type DescribeLogDirsRequest,
  type DescribeLogDirsResponseDescribeLogDirsPartitionInput,
  type DescribeLogDirsResponseDescribeLogDirsTopicInput,
  type DescribeLogDirsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { logDirOf } from '../partitions/log-dir.ts';
import type { HandlerServices } from '../types.ts';

interface Volume {
  readonly totalBytes: number;
  readonly usableBytes: number;
}

const UNKNOWN_VOLUME: Volume = { totalBytes: -1, usableBytes: -1 };

/**
 * DescribeLogDirs, versions 1 to 5: the only data directory of this node, and the size of each partition in it. Its search
 * index, and what an object store has of it, are in tagged fields, which Kafka's clients skip.
 */
export function describeLogDirsHandler(
  services: HandlerServices,
): ApiHandler<DescribeLogDirsRequest, DescribeLogDirsResponseInput> {
  return {
    api: describeLogDirsApi,
    minVersion: 1,
    maxVersion: 5,
    access: onCluster(AclOperation.Describe, (errorCode) => ({ errorCode, results: [] })),
    async handle(_context, request) {
      const { dataDir } = services;
      const volume = dataDir === '' ? UNKNOWN_VOLUME : await volumeOf(dataDir);
      const logDir = logDirOf(services);
      return {
        errorCode: ErrorCode.NONE,
        results: [{ errorCode: ErrorCode.NONE, logDir, topics: await topicsOf(services, request), ...volume }],
      };
    },
  };
}

async function volumeOf(directory: string): Promise<Volume> {
  try {
    const { totalBytes, freeBytes } = volumeSize(await statfs(directory));
    return { totalBytes, usableBytes: freeBytes };
  } catch {
    // Not every file system reports its size; for Kafka's clients -1 means unknown.
    return UNKNOWN_VOLUME;
  }
}

async function topicsOf(
  services: HandlerServices,
  request: DescribeLogDirsRequest,
): Promise<DescribeLogDirsResponseDescribeLogDirsTopicInput[]> {
  const wanted =
    request.topics === null
      ? undefined
      : new Map(request.topics.map(({ topic, partitions }) => [topic, new Set(partitions)]));
  const topics = new Map<string, DescribeLogDirsResponseDescribeLogDirsPartitionInput[]>();
  const indexSizeOf =
    wanted?.size === 0
      ? undefined
      : await services.indexSizes?.measure().catch((error: Error) => {
          services.logger.warn({}, `cannot measure the search indexes: ${error.message}`);
        });
  const steps = new Steps(services.clock);
  for (const replica of [...services.partitions.all()]) {
    if (steps.isOver) await steps.next();
    const { topic, partition } = replica;
    // Skips logs that are not topics for clients, such as the metadata log.
    const id = services.metadata.topic(topic)?.id;
    if (id === undefined) continue;
    if (wanted !== undefined && wanted.get(topic)?.has(partition) !== true) continue;
    const { sizeBytes, remoteHead, localStartOffset } = replica.status;
    const remote = remoteHead === undefined ? {} : { remoteSize: remoteHead.sizeBytes, localStartOffset };
    const row = {
      partitionIndex: partition,
      partitionSize: sizeBytes,
      offsetLag: 0,
      isFutureKey: false,
      indexSize: indexSizeOf?.(id, partition) ?? -1,
      ...remote,
    };
    const rows = topics.get(topic);
    if (rows === undefined) topics.set(topic, [row]);
    else rows.push(row);
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }));
}
