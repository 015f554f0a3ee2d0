import type { Uuid } from '../../base/index.ts';
import type { LogId } from '../../log/index.ts';
import { type ObjectStore, ObjectStoreError, type StoredObject } from '../../object-store/index.ts';
import { manifestsByAge, manifestsPrefix, partitionPrefix, TOPICS_PREFIX, topicPrefix } from '../../tiering/index.ts';

/** Maximum attempts to read the newest manifest, which may be replaced between listing and reading. */
const ATTEMPTS_MAX = 5;

/** The ids of all topics with this name that the store has. Rejects with ObjectStoreError. */
export function findTopicIds(store: ObjectStore, name: string): Promise<readonly Uuid[]> {
  return foldersIn(store, `${TOPICS_PREFIX}${name}/`);
}

/** The partitions of a topic that the store has, ascending. Rejects with ObjectStoreError. */
export async function findPartitions(
  store: ObjectStore,
  topic: Pick<LogId, 'topic' | 'topicId'>,
): Promise<readonly number[]> {
  return (await foldersIn(store, topicPrefix(topic))).map(Number).sort((a, b) => a - b);
}

/** Whether the store has anything of a topic. Rejects with ObjectStoreError. */
export async function hasObjects(store: ObjectStore, topic: Pick<LogId, 'topic' | 'topicId'>): Promise<boolean> {
  return (await firstKey(store, topicPrefix(topic), '')) !== undefined;
}

/** Whether the store has nothing of a partition. A store without any object proves nothing: its disk may not be mounted. */
export async function isDeleted(store: ObjectStore, id: LogId): Promise<boolean> {
  const isEmpty = async (prefix: string): Promise<boolean> => (await firstKey(store, prefix, '')) === undefined;
  // The partition is listed twice, since the disk may return in between.
  return (await isEmpty(partitionPrefix(id))) && !(await isEmpty('')) && isEmpty(partitionPrefix(id));
}

/** The names between `prefix` and the next `/`. Makes one request for each, instead of listing all their objects. */
async function foldersIn(store: ObjectStore, prefix: string): Promise<readonly string[]> {
  const folders: string[] = [];
  for (let after = ''; ;) {
    const key = await firstKey(store, prefix, after);
    if (key === undefined) return folders;
    const end = key.indexOf('/', prefix.length);
    if (end !== -1) folders.push(key.slice(prefix.length, end));
    // The character after `/`, so that everything in the folder is skipped.
    after = end === -1 ? key : `${key.slice(0, end)}0`;
  }
}

async function firstKey(store: ObjectStore, prefix: string, after: string): Promise<string | undefined> {
  for await (const { key } of store.list(prefix, after)) return key;
  return undefined;
}

/**
 * The newest manifest of a partition; undefined if there is none, or it has the version `known`. The other cluster deletes
 * them as it writes newer ones, which sort before `known` if it has given that history up. The prune of a backup
 * rewrites one under its key. Rejects with ObjectStoreError.
 */
export async function newestManifest(
  store: ObjectStore,
  id: LogId,
  known?: string,
): Promise<{ readonly key: string; readonly version: string; readonly bytes: Buffer } | undefined> {
  for (let attempt = 1; ; attempt++) {
    let newest: StoredObject | undefined;
    for await (const each of store.list(manifestsPrefix(id)))
      if (newest === undefined || manifestsByAge(each.key, newest.key) > 0) newest = each;
    if (newest === undefined) return undefined;
    const { key, sizeBytes, modifiedMs } = newest;
    const version = `${key} ${sizeBytes} ${modifiedMs}`;
    if (version === known) return undefined;
    try {
      return { key, version, bytes: await store.get(key) };
    } catch (error) {
      const isReplaced = error instanceof ObjectStoreError && error.reason === 'missing';
      if (!isReplaced || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
