import type { Uuid } from '../base/index.ts';
import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';
import type { MetadataView } from './types.ts';

/**
 * The setting `remote.source` of a topic whose batches are being appended. This value rejects producers, and keeps the
 * objects in the store until all batches were read.
 */
export const RESTORING = 'restore';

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
