// The first upload of a cluster writes an id to the store, and then commits it to the metadata. A node with a wrong
// address, or without the store's disk, does not find the id, and so neither uploads its records nor deletes them.
import { newUuid, type Random } from '../../base/index.ts';
import { ApiError, type Controller, type MetadataView, PrivateResource } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { hasObject } from '../../tiering/index.ts';
import { CLUSTERS } from '../format/keys.ts';

const RESOURCE = [PrivateResource.StoreToken, 'store-id'] as const;

interface StoreIdOptions {
  readonly store: ObjectStore;
  readonly metadata: MetadataView;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  readonly random: Random;
}

/** '' before the first upload. */
export function storeIdOf(metadata: MetadataView): string {
  return metadata.dynamicConfigs(...RESOURCE).get('id') ?? '';
}

function storeIdKey({ clusterId }: MetadataView, id: string): string {
  return `${CLUSTERS}${clusterId}/store/${id}`;
}

/** Whether the metadata has a store id, and this node's store does not. Rejects with ObjectStoreError. */
export async function lacksStoreId({ store, metadata }: StoreIdOptions): Promise<boolean> {
  const id = storeIdOf(metadata);
  return id !== '' && !(await hasObject(store, storeIdKey(metadata, id)));
}

/** See PointServices.confirmStore. */
export async function confirmStoreId(
  options: StoreIdOptions,
  hasOwnObjects: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { store, metadata, controller, random } = options;
  const keyOf = (id: string): string => storeIdKey(metadata, id);
  const put = (id: string): Promise<void> => store.put(keyOf(id), Buffer.from(`${id}\n`), signal);
  if (storeIdOf(metadata) === '') {
    const id = newUuid(random);
    await put(id);
    try {
      const unlessSet = { validateOnly: false, basis: new Map([['id', null]]) };
      if (await controller.alterConfigs(...RESOURCE, new Map([['id', id]]), unlessSet)) return;
      await controller.catchUp();
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      throw new ObjectStoreError('busy', `No controller records the id of the store: ${error.message}`);
    }
  }
  const id = storeIdOf(metadata);
  if (await hasObject(store, keyOf(id), signal)) return;
  if (hasOwnObjects) return put(id);
  throw new ObjectStoreError(
    'missing',
    `${store.description} is not the store of this cluster, since it lacks ${keyOf(id)}. Is its disk mounted, and is object.store.url right? If all nodes are to use this store from now on, create that object with any text.`,
  );
}
