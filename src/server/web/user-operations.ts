import { AclOperation, AclResource, CLUSTER_RESOURCE, operationBits } from '../../api/index.ts';
import type { AskedResource } from '../../web/api/index.ts';

type Permits = (operation: AclOperation, resource: AclResource, name: string | null) => boolean;

const { Read, Write, Create, Delete, Alter, Describe } = AclOperation;

/** The names of the operations that are allowed on a resource, or on at least one of its kind. */
export function allowedOperations(permits: Permits, [kind, name]: AskedResource): string[] {
  const resource = AclResource[kind];
  const isAllowed = (operation: AclOperation): boolean => {
    if (kind === 'Cluster') return permits(operation, resource, CLUSTER_RESOURCE);
    if (kind === 'Topic' && operation === Create && permits(Create, AclResource.Cluster, CLUSTER_RESOURCE)) return true;
    // Without a name, the authorizer does not count implied operations.
    const sufficient = name === null && operation === Describe ? [Describe, Read, Write, Delete, Alter] : [operation];
    return sufficient.some((each) => permits(each, resource, name));
  };
  const bits = operationBits(resource, isAllowed);
  return Object.entries(AclOperation).flatMap(([word, code]) => ((bits & (1 << code)) === 0 ? [] : [word]));
}
