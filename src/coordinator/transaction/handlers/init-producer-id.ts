import {
  AclOperation,
  AclResource,
  type ApiHandler,
  CLUSTER_RESOURCE,
  type RequestContext,
} from '../../../api/index.ts';
import { withTimeout } from '../../../base/index.ts';
import { ApiError } from '../../../metadata/index.ts';
import { initProducerIdApi } from '../../../protocol/generated/init-producer-id.ts';
import { ErrorCode, type InitProducerIdRequest, type InitProducerIdResponseInput } from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import { failedProducer, NONE, startProducer } from '../core/index.ts';
import type { TransactionCoordinator } from '../transaction-coordinator.ts';
import { clientErrorOf } from './client-error.ts';

/** From this version on, clients know PRODUCER_FENCED. */
const FENCED_VERSION = 4;
/**
 * How long a request waits for a new block of ids from the controller. A client that is told to retry pauses for
 * longer.
 */
const BLOCK_WAIT_MS = 100;

/**
 * InitProducerId, versions 0 to 5: returns an id for an idempotent producer (KIP-98), or starts a transactional
 * producer and fences its earlier instances.
 */
export function initProducerIdHandler(
  transactions: TransactionCoordinator,
): ApiHandler<InitProducerIdRequest, InitProducerIdResponseInput> {
  return {
    api: initProducerIdApi,
    minVersion: 0,
    maxVersion: 5,
    access(context, { transactionalId }) {
      const errorCode = transactionalId === null ? authorizeIdempotent(context) : authorize(context, transactionalId);
      return errorCode === ErrorCode.NONE ? undefined : failedProducer(errorCode);
    },
    async handle({ apiVersion }, { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch }) {
      if (transactionalId === '') return failedProducer(ErrorCode.INVALID_REQUEST);
      if ((producerId === NONE) !== (producerEpoch === NONE)) return failedProducer(ErrorCode.INVALID_REQUEST);
      const isReserved = await reserveId(transactions);
      if (transactionalId === null) return isReserved ? newProducer(transactions) : failedProducer(NO_IDS);
      const expected = producerId === NONE ? undefined : { producerId, producerEpoch };
      const { errorCode, ...identity } = await ask(
        transactions.runtime,
        transactionalId,
        failedProducer,
        (core, reply) => startProducer(core, { transactionalId, timeoutMs, expected }, reply),
      );
      return { errorCode: clientErrorOf(errorCode, apiVersion >= FENCED_VERSION), ...identity };
    },
  };
}

/** Producers retry after this error code, whatever the controller's problem is. Kafka returns the same. */
const NO_IDS = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

function authorize(context: RequestContext, transactionalId: string): number {
  return context.authorize(AclOperation.Write, AclResource.TransactionalId, transactionalId);
}

function authorizeIdempotent(context: RequestContext): number {
  if (context.permits(AclOperation.Write, AclResource.Topic, null)) return ErrorCode.NONE;
  return context.authorize(AclOperation.IdempotentWrite, AclResource.Cluster, CLUSTER_RESOURCE);
}

/**
 * Always returns a new id with epoch 0, whatever id the producer had, as Kafka does for producers without transactions.
 */
function newProducer({ producerIds }: TransactionCoordinator): InitProducerIdResponseInput {
  const producerId = producerIds.takeNow();
  return producerId === undefined
    ? failedProducer(NO_IDS)
    : { errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 };
}

/** Waits until this node has producer ids. Resolves to false if the controller fails or is too slow. */
function reserveId({ producerIds, runtime }: TransactionCoordinator): Promise<boolean> | boolean {
  const reserving = producerIds.reserve();
  if (reserving === undefined) return true;
  const reserved = reserving.then(
    () => true,
    (error: unknown) => {
      if (error instanceof ApiError) return false;
      throw error;
    },
  );
  return withTimeout(runtime.clock, BLOCK_WAIT_MS, reserved, () => false);
}
