import { type Access, AclOperation, AclResource, CLUSTER_RESOURCE, type RequestContext } from '../../api/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** For requests that need permission for an operation on the cluster. `refuse` creates the response without it. */
export function onCluster<Request, Response>(
  operation: AclOperation,
  refuse: (errorCode: number, request: Request) => Response,
): Access<Request, Response> {
  return (context, request) => {
    const errorCode = context.authorize(operation, AclResource.Cluster, CLUSTER_RESOURCE);
    return errorCode === ErrorCode.NONE ? undefined : refuse(errorCode, request);
  };
}

/**
 * The operations that the client may perform on the cluster, as a bit field; none if it may not describe the cluster.
 */
export function clusterOperations(context: RequestContext): number {
  const mayDescribe = context.permits(AclOperation.Describe, AclResource.Cluster, CLUSTER_RESOURCE);
  return mayDescribe ? context.authorizedOperations(AclResource.Cluster, CLUSTER_RESOURCE) : 0;
}
