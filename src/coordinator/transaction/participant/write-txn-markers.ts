import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE } from '../../../api/index.ts';
import { type Clock, FairSteps, Limiter } from '../../../base/index.ts';
import type { LiveConfig } from '../../../config/index.ts';
import { CONSUMER_OFFSETS } from '../../../metadata/index.ts';
import { writeTxnMarkersApi } from '../../../protocol/generated/write-txn-markers.ts';
import {
  buildTransactionMarker,
  ErrorCode,
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersRequestWritableTxnMarker,
  type WriteTxnMarkersResponseInput,
} from '../../../protocol/index.ts';
import type { PartitionDirectory } from '../../../replication/index.ts';
import type { TransactionEnd } from '../../runtime/index.ts';

/** Markers of one request that are being written at a time; the others wait. A request may name every partition. */
const WRITES_AT_ONCE = 1_000;

export interface MarkerServices {
  readonly partitions: PartitionDirectory;
  readonly config: LiveConfig;
  readonly clock: Clock;
  /** Ends a transaction in a partition of `__consumer_offsets`. Resolves with the error code for clients. */
  endOffsets(partition: number, end: TransactionEnd): Promise<number>;
}

/**
 * WriteTxnMarkers, versions 1 and 2: ends transactions in partitions that this node leads. The coordinator of the
 * transaction sends it, and administrators do to abort a transaction that has none (`kafka-transactions.sh abort`).
 */
export function writeTxnMarkersHandler(
  services: MarkerServices,
): ApiHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponseInput> {
  return {
    api: writeTxnMarkersApi,
    minVersion: 1,
    maxVersion: 2,
    access(context, request) {
      if (context.permits(AclOperation.Alter, AclResource.Cluster, CLUSTER_RESOURCE)) return undefined;
      const refused = context.authorize(AclOperation.ClusterAction, AclResource.Cluster, CLUSTER_RESOURCE);
      return refused === ErrorCode.NONE ? undefined : respond(request, () => refused);
    },
    async handle(_context, request) {
      const errorCodes = (await writeAll(services, request)).values();
      return respond(request, () => errorCodes.next().value!);
    },
  };
}

/** Returns the error codes in the order of the partitions in the request. */
async function writeAll(services: MarkerServices, { markers }: WriteTxnMarkersRequest): Promise<readonly number[]> {
  const limiter = new Limiter(WRITES_AT_ONCE);
  const steps = new FairSteps(services.clock);
  const writes: Promise<number>[] = [];
  for (const marker of markers) {
    const end = endOf(marker);
    for (const { name, partitionIndexes } of marker.topics) {
      for (const partition of partitionIndexes) {
        const turn = limiter.enter();
        if (turn !== undefined) await turn;
        if (steps.isOver) await steps.next();
        writes.push(write(services, name, partition, end).finally(() => limiter.leave()));
      }
    }
  }
  return Promise.all(writes);
}

function endOf(marker: WriteTxnMarkersRequestWritableTxnMarker): TransactionEnd {
  const { producerId, producerEpoch, coordinatorEpoch, transactionResult: committed, transactionVersion } = marker;
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    committed,
    transactionVersion: transactionVersion >= 2 ? 2 : 1,
  };
}

async function write(
  { partitions, config, clock, endOffsets }: MarkerServices,
  topic: string,
  partitionId: number,
  end: TransactionEnd,
): Promise<number> {
  if (topic === CONSUMER_OFFSETS) return markerErrorOf(await endOffsets(partitionId, end));
  const partition = partitions.get(topic, partitionId);
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const { errorCode } = await partition.append(buildTransactionMarker({ ...end, timestampMs: clock.wallMs() }), {
    acks: -1,
    origin: 'coordinator',
    timeoutMs: config.number('request.timeout.ms'),
    apiVersion: -1,
    transactionVersion: end.transactionVersion,
  });
  return errorCode;
}

/** Maps coordinator errors to NOT_LEADER_OR_FOLLOWER, since the sender is looking for a partition's leader. */
function markerErrorOf(errorCode: number): number {
  switch (errorCode) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    default:
      return errorCode;
  }
}

function respond({ markers }: WriteTxnMarkersRequest, errorOf: () => number): WriteTxnMarkersResponseInput {
  return {
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: errorOf() })),
      })),
    })),
  };
}
