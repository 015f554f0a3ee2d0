import type { Uuid } from '../base/index.ts';
import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';
import type { MetadataView } from './types.ts';

export { RESTORING } from '../config/index.ts';

/** The resource of `PrivateResource.Restore` with a key for each topic that a cluster restore has yet to create. */
export const RESERVED_NAMES = 'names';

export function reservedNames(metadata: Pick<MetadataView, 'dynamicConfigs'>): string[] {
  return [...metadata.dynamicConfigs(PrivateResource.Restore, RESERVED_NAMES).keys()];
}

export function isReservedByRestore(metadata: Pick<MetadataView, 'dynamicConfigs'>, topic: string): boolean {
  return metadata.dynamicConfigs(PrivateResource.Restore, RESERVED_NAMES).has(topic);
}

/** Whether this cluster has restored a topic with this id and then deleted it. Replicas and coordinators rely on the id being gone. */
export function isDeletedRestore(metadata: Pick<MetadataView, 'dynamicConfigs'>, id: Uuid): boolean {
  return metadata.dynamicConfigs(PrivateResource.DeletedRestore, id).size > 0;
}

export function deletedRestore(id: Uuid): MetadataEvent {
  return {
    kind: 'configs-changed',
    resourceType: PrivateResource.DeletedRestore,
    resourceName: id,
    changes: { deleted: 'true' },
  };
}
