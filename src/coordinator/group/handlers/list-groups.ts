import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE } from '../../../api/index.ts';
import { Steps } from '../../../base/index.ts';
import { listGroupsApi } from '../../../protocol/generated/list-groups.ts';
import { ErrorCode, type ListGroupsRequest, type ListGroupsResponseInput } from '../../../protocol/index.ts';
import { type ListedGroup, listGroup } from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';

/**
 * ListGroups, versions 0 to 5: the groups that this node coordinates, filtered by state and type if requested (KIP-518,
 * KIP-848). Admin clients ask all nodes. Responds when all earlier records are committed.
 */
export function listGroupsHandler({
  runtime,
}: GroupCoordinator): ApiHandler<ListGroupsRequest, ListGroupsResponseInput> {
  return {
    api: listGroupsApi,
    minVersion: 0,
    maxVersion: 5,
    access: 'each',
    async handle(context, request) {
      const coordinators = await runtime.allCoordinators();
      if (typeof coordinators === 'number') return { errorCode: coordinators, groups: [] };
      const states = new Set(request.statesFilter.map((state) => state.toLowerCase()));
      const types = new Set(request.typesFilter.map((type) => type.toLowerCase()));
      const { Describe } = AclOperation;
      const seesAll = context.permits(Describe, AclResource.Cluster, CLUSTER_RESOURCE);
      const isVisible = (groupId: string) => seesAll || context.permits(Describe, AclResource.Group, groupId);
      const groups: ListedGroup[] = [];
      const steps = new Steps(runtime.clock);
      for (const { core } of coordinators) {
        for (const group of core.groups.values()) {
          const listed = listGroup(group, states, types);
          if (listed !== undefined && isVisible(group.groupId)) groups.push(listed);
          if (steps.isOver) await steps.next();
        }
      }
      const errorCodes = await Promise.all(coordinators.map((coordinator) => coordinator.whenCommitted()));
      if (errorCodes.every((errorCode) => errorCode === ErrorCode.NONE)) return { errorCode: ErrorCode.NONE, groups };
      // Admin clients retry after this error. They need not know that the coordinator of a group has moved.
      return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, groups: [] };
    },
  };
}
