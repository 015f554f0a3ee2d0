// One writer at a time. A run writes an object of its own and then lists those of all runs, so of two that begin
// together at least one sees the other. Unlike a conditional write, which some S3 stores ignore, that works everywhere.
//
// locks/<id>         written once. A run that finds its own gone has lost the lock.
// locks/<id>-alive   written again while the run lives

import { type Clock, IntervalTask, type Random, sleep } from '../base/index.ts';
import { type ObjectStore, ObjectStoreError, type StoredObject } from '../object-store/index.ts';
import { StoreInUseError } from './errors.ts';
import { objectsBelow } from './location.ts';

const LOCKS = 'locks/';
const ALIVE = '-alive';
const RENEWAL_MS = 5_000;
/** A run that has written no sign of life for this long has ended, or must not go on. */
export const LEASE_MS = 30_000;
const WAIT_MS_MAX = 300_000;
const POLL_MS = 1_000;

export interface LockOptions {
  /** Names this process in the messages of others. */
  readonly holder: string;
  /** Whether a holder is known to have ended, so that nobody needs to wait for its lease. */
  readonly hasEnded: (holder: string) => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly onNote: (text: string) => void;
}

/**
 * Runs `work` as the only writer of a backup, with a store that refuses changes once the lock is lost. Throws
 * StoreInUseError if another run keeps the lock for WAIT_MS_MAX.
 */
export async function withLock<Result>(
  store: ObjectStore,
  options: LockOptions,
  work: (locked: ObjectStore) => Promise<Result>,
): Promise<Result> {
  const key = await acquire(store, options);
  let isFirst = true;
  const renewal = new IntervalTask({
    clock: options.clock,
    intervalMs: () => RENEWAL_MS,
    async run() {
      // A failure matters only if another run takes the lock, and the next change notices that.
      if (!isFirst) await store.put(key + ALIVE, Buffer.from(options.holder)).catch(() => {});
      isFirst = false;
    },
  });
  try {
    return await work(fenced(store, key));
  } finally {
    await renewal.close();
    // A lock that stays expires.
    await store.remove([key, key + ALIVE]).catch(() => {});
  }
}

async function acquire(store: ObjectStore, options: LockOptions): Promise<string> {
  const { holder, hasEnded, clock, random, signal, onNote } = options;
  const deadlineMs = clock.monotonicMs() + WAIT_MS_MAX;
  /** When this process first saw each version of an object, in case the store's clock was set back. */
  const seenMs = new Map<string, number>();
  let isAnnounced = false;
  for (;;) {
    const key = LOCKS + random.bytes(16).toString('hex');
    await store.put(key, Buffer.from(holder), signal);
    const locks = Map.groupBy(await objectsBelow(store, LOCKS), (each) => each.key.replace(ALIVE, ''));
    const storeMs = locks.get(key)?.[0]?.modifiedMs ?? 0;
    locks.delete(key);
    const isFresh = ({ key, modifiedMs }: StoredObject): boolean => {
      const sinceMs = seenMs.getOrInsertComputed(`${key} ${modifiedMs}`, () => clock.monotonicMs());
      return Math.max(storeMs - modifiedMs, clock.monotonicMs() - sinceMs) < LEASE_MS;
    };
    let rival: string | undefined;
    for (const [other, objects] of locks) {
      const name = objects.filter(isFresh).length > 0 ? await holderOf(store, other) : undefined;
      if (name !== undefined && !hasEnded(name)) rival = name;
      else await store.remove(objects.map((each) => each.key)).catch(ignoreDenied);
    }
    if (rival === undefined) return key;
    // A lock that stays would make the next attempt wait for this one.
    const mayWait = await store.remove([key]).then(() => true, ignoreDenied);
    const text = `another backup or prune is writing to ${store.description} (${rival})`;
    if (mayWait !== true || clock.monotonicMs() > deadlineMs)
      throw new StoreInUseError(`${text}: repeat the command when it has ended`);
    if (!isAnnounced) onNote(`${text}: waiting up to ${WAIT_MS_MAX / 60_000} minutes`);
    isAnnounced = true;
    await sleep(clock, POLL_MS * (0.5 + random.next()));
    signal.throwIfAborted();
  }
}

/** Undefined if the lock is gone. */
function holderOf(store: ObjectStore, key: string): Promise<string | undefined> {
  return store.get(key).then(String, (error: unknown) => {
    if (!(error instanceof ObjectStoreError && error.reason === 'missing')) throw error;
    return undefined;
  });
}

/** The keys of a backup may be forbidden to delete. */
function ignoreDenied(error: unknown): void {
  if (!(error instanceof ObjectStoreError && error.reason === 'denied')) throw error;
}

/** Uploads pass: a segment has a name of its own, and counts only once a manifest names it. */
function fenced(store: ObjectStore, lockKey: string): ObjectStore {
  const confirm = async (): Promise<void> => {
    if ((await holderOf(store, lockKey)) !== undefined) return;
    throw new StoreInUseError(
      `another run has taken over ${store.description}, because this one gave no sign of life for ${LEASE_MS / 1_000} s: repeat the command`,
    );
  };
  return {
    description: store.description,
    put: (...given) => confirm().then(() => store.put(...given)),
    remove: (keys) => confirm().then(() => store.remove(keys)),
    copy: (from, to) => confirm().then(() => store.copy(from, to)),
    upload: (...given) => store.upload(...given),
    get: (...given) => store.get(...given),
    list: (...given) => store.list(...given),
    close: () => store.close(),
  };
}
