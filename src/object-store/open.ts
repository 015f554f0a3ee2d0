import { fileURLToPath } from 'node:url';
import { type Clock, type Random, systemClock, systemRandom } from '../base/index.ts';
import { FolderStore } from './folder-store.ts';
import type { ObjectStoreMetrics } from './metrics.ts';
import type { ObjectStoreSettings } from './settings.ts';
import { type ObjectStore, ObjectStoreError } from './types.ts';

export interface ObjectStoreServices {
  readonly clock?: Clock;
  readonly random?: Random;
  /** Counts the requests to a bucket or container. */
  readonly metrics?: Pick<ObjectStoreMetrics, 'add'>;
  /** Another process has written to the store, so a missing folder is an unmounted disk, and is not created. */
  readonly exists?: boolean;
}

/**
 * Opens the store at an address: s3://bucket/prefix, azure://account/container/prefix, file:///folder or a path. Sends nothing yet: a store that cannot
 * be reached fails at its first request. Throws ObjectStoreError if the settings make no sense.
 */
export async function openObjectStore(
  from: string | ObjectStoreSettings,
  { clock = systemClock, random = systemRandom, metrics, exists }: ObjectStoreServices = {},
): Promise<ObjectStore> {
  const settings = typeof from === 'string' ? { url: from } : from;
  if (!/^[a-z][a-z\d+.-]+:\/\//i.test(settings.url)) return new FolderStore(settings.url, { clock, random }, exists);
  if (settings.url.startsWith('file:')) return new FolderStore(folderOf(settings.url), { clock, random }, exists);
  if (settings.url.startsWith('azure:')) return (await import('./azure/open.ts')).openAzure(settings, metrics);
  const { openS3 } = await import('./s3/open.ts');
  return openS3(settings, metrics);
}

function folderOf(url: string): string {
  try {
    return fileURLToPath(url);
  } catch (error) {
    throw new ObjectStoreError('denied', `${url} names no folder of this machine: write file:///path/to/folder.`, {
      cause: error,
    });
  }
}
