import type { Uuid } from '../base/index.ts';

/** The folder in the object store that names the clusters restored from this one. */
export function successorsPrefix(clusterId: Uuid): string {
  return `clusters/${clusterId}/successors/`;
}
