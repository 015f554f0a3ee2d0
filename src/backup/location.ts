import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreSettings,
  openObjectStore,
  type StoredObject,
} from '../object-store/index.ts';
import { TOPICS_PREFIX } from '../tiering/index.ts';
import { type BackupError, LocationError, StoreInUseError } from './errors.ts';

/** Backups have their own folder, so that a cluster that tiers into the same bucket does not treat them as orphans. */
const FOLDER = 'backup';
/** Where a cluster keeps its snapshots, from its start on. */
const CLUSTERS = 'clusters/';

/** Access settings for a bucket. Parameters in the URL take precedence. */
export type BucketAccess = Pick<ObjectStoreSettings, 'endpoint' | 'region' | 'keys' | 'mayAskInstance' | 'azure'>;

/** Opens a backup location for writing: a local folder, or the URL of an object store. */
export function openBackup(location: string, access: BucketAccess = {}): Promise<ObjectStore> {
  return open(addressOf(location, FOLDER), access);
}

export interface SourceChoice {
  /** Reads the topics of a cluster that tiers into the location, even if it has a backup too. */
  readonly tiered: boolean;
  readonly onNote: (text: string) => void;
}

/** Opens a location for reading: its backup, or else the topics of a cluster that tiers into it. */
export async function openSource(location: string, access: BucketAccess, choice: SourceChoice): Promise<ObjectStore> {
  const itself = await open(addressOf(location, ''), access);
  if (choice.tiered) return itself;
  const backup = await openBackup(location, access);
  const hasBackup = await hasAny(backup, TOPICS_PREFIX);
  const hasTiered = await (hasBackup ? showsAny : hasAny)(itself, TOPICS_PREFIX);
  if (hasBackup && hasTiered) {
    choice.onNote(
      `${itself.description} has both a backup and the tiered topics of a cluster. This command reads only the backup in ${backup.description}; for the tiered topics, add --tiered`,
    );
  }
  const [chosen, other] = hasTiered && !hasBackup ? [itself, backup] : [backup, itself];
  await other.close();
  return chosen;
}

/** Throws BackupError if a cluster has used the store. One that was restored there reads the segments of the backup. */
export async function refuseClusterStore(store: ObjectStore): Promise<void> {
  if (await isClusterStore(store)) throw storeOfCluster(store, CLUSTERS);
}

export function isClusterStore(store: ObjectStore): Promise<boolean> {
  return showsAny(store, CLUSTERS);
}

/** `found`: the key or folder that shows it. */
export function storeOfCluster(store: ObjectStore, found: string): BackupError {
  return new StoreInUseError(
    `${store.description} is the object store of a cluster, since it has ${found}. A backup would delete objects that the cluster needs: use another folder`,
  );
}

export async function hasAny(store: ObjectStore, prefix: string): Promise<boolean> {
  for await (const _ of store.list(prefix)) return true;
  return false;
}

export async function objectsBelow(store: ObjectStore, prefix: string): Promise<StoredObject[]> {
  const objects: StoredObject[] = [];
  for await (const object of store.list(prefix)) objects.push(object);
  return objects;
}

/** False also if the keys for the bucket exclude `prefix`, which a backup does not need. */
function showsAny(store: ObjectStore, prefix: string): Promise<boolean> {
  return hasAny(store, prefix).catch((error: unknown) => {
    if (error instanceof ObjectStoreError && error.reason === 'denied') return false;
    throw error;
  });
}

/** Sends no request yet, so a failure means that the URL is invalid. */
async function open(url: string, access: BucketAccess): Promise<ObjectStore> {
  const named = URL.parse(url)?.searchParams;
  const { endpoint, region, ...rest } = access;
  try {
    return await openObjectStore({
      url,
      ...rest,
      ...(endpoint === undefined || named?.has('endpoint') ? {} : { endpoint }),
      ...(region === undefined || named?.has('region') ? {} : { region }),
    });
  } catch (error) {
    if (error instanceof ObjectStoreError) throw new LocationError(error.message);
    throw error;
  }
}

/** The URL of `folder` inside a location, which may have a query string. */
function addressOf(location: string, folder: string): string {
  if (!/^[a-z][a-z\d+.-]+:\/\//i.test(location)) return pathToFileURL(join(resolve(location), folder)).href;
  const [address, ...settings] = location.split('?');
  const added = folder === '' ? address! : `${address!.replace(/\/+$/, '')}/${folder}`;
  return [added, ...settings].join('?');
}
