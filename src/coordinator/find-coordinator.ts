import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE, type RequestContext } from '../api/index.ts';
import { type BrokerImage, brokerFor } from '../metadata/index.ts';
import { findCoordinatorApi } from '../protocol/generated/find-coordinator.ts';
import {
  ErrorCode,
  errorInfo,
  type FindCoordinatorRequest,
  type FindCoordinatorResponseCoordinatorInput,
  type FindCoordinatorResponseInput,
} from '../protocol/index.ts';

/** Kafka's types of keys: what a client looks for the coordinator of. */
export const KeyType = { Group: 0, Transaction: 1, Share: 2 } as const;

/** Finds the nodes of one kind of coordinator; a CoordinatorRuntime does. */
export interface CoordinatorLocator {
  /** Undefined if no node coordinates the key now: the client has to retry. */
  find(key: string): Promise<BrokerImage | undefined>;
}

/** From this version on, clients can ask for the coordinator of a share partition. */
const SHARE_VERSION = 6;
/** Group, topic id and partition. */
const SHARE_KEY = /^.+:[\w-]{22}:\d+$/s;
/** From this version on, a request contains several keys. */
const BATCHED_VERSION = 4;

/**
 * FindCoordinator, versions 0 to 6: the coordinator of a key is the leader of its partition of the coordinator's topic,
 * which is created if it does not exist yet. `coordinators` contains those that this server has, by key type.
 */
export function findCoordinatorHandler(
  coordinators: ReadonlyMap<number, CoordinatorLocator>,
): ApiHandler<FindCoordinatorRequest, FindCoordinatorResponseInput> {
  return {
    api: findCoordinatorApi,
    minVersion: 0,
    maxVersion: 6,
    access: 'each',
    async handle(context, { keyType, key, coordinatorKeys }) {
      const { apiVersion } = context;
      const coordinator = coordinators.get(keyType);
      const locate = async (wanted: string): Promise<FindCoordinatorResponseCoordinatorInput> => {
        const refused = authorizeKey(context, keyType, wanted);
        if (refused !== ErrorCode.NONE) return notFound(wanted, refused, null);
        const isKnown = keyType !== KeyType.Share || (apiVersion >= SHARE_VERSION && SHARE_KEY.test(wanted));
        if (coordinator === undefined || !isKnown) return notFound(wanted, ErrorCode.INVALID_REQUEST, null);
        const broker = await coordinator.find(wanted);
        return found(wanted, broker === undefined ? undefined : brokerFor(broker, context.listener));
      };
      if (apiVersion >= BATCHED_VERSION) return { coordinators: await Promise.all(coordinatorKeys.map(locate)) };
      const { errorCode, errorMessage, nodeId, host, port } = await locate(key);
      // Before batches, Kafka's message for a success is the name of the code NONE.
      return { errorCode, errorMessage: errorMessage ?? errorInfo.get(errorCode)?.name ?? null, nodeId, host, port };
    },
  };
}

function authorizeKey(context: RequestContext, keyType: number, key: string): number {
  switch (keyType) {
    case KeyType.Group:
      return context.authorize(AclOperation.Describe, AclResource.Group, key);
    case KeyType.Transaction:
      return context.authorize(AclOperation.Describe, AclResource.TransactionalId, key);
    case KeyType.Share:
      return context.authorize(AclOperation.ClusterAction, AclResource.Cluster, CLUSTER_RESOURCE);
    default:
      return ErrorCode.NONE;
  }
}

function found(key: string, broker: BrokerImage | undefined): FindCoordinatorResponseCoordinatorInput {
  if (broker === undefined) {
    const message = 'The partition of this coordinator has no leader now: try again.';
    return notFound(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, message);
  }
  const { nodeId, host, port } = broker;
  return { key, nodeId, host, port, errorCode: ErrorCode.NONE, errorMessage: null };
}

function notFound(
  key: string,
  errorCode: number,
  errorMessage: string | null,
): FindCoordinatorResponseCoordinatorInput {
  return { key, nodeId: -1, host: '', port: -1, errorCode, errorMessage };
}
