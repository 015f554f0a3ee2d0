import { PrivateResource } from './private-resources.ts';
import type { MetadataView } from './types.ts';

/** The only key of an Iceberg table's resource; its value is the table's pointer as JSON. */
export const TABLE_POINTER = 'pointer';

/** The metadata replaces a resource's map on each change, so the map can serve as a key. */
const parsed = new WeakMap<object, readonly number[]>();

/** The first offset of a partition that its topic's Iceberg table lacks, as far as this node knows. */
export function tableNextOffset(
  metadata: Pick<MetadataView, 'clusterId' | 'dynamicConfigs'>,
  topicId: string,
  partition: number,
): number {
  const resource = metadata.dynamicConfigs(PrivateResource.IcebergTable, `${metadata.clusterId}/${topicId}`);
  if (!parsed.has(resource)) {
    const { isDropped, nextOffsets = [] } = JSON.parse(resource.get(TABLE_POINTER) ?? '{}');
    parsed.set(resource, isDropped === true ? [] : nextOffsets);
  }
  return parsed.get(resource)![partition] ?? 0;
}
