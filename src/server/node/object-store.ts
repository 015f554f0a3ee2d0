import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Clock, Logger, Random } from '../../base/index.ts';
import type { ServerConfig } from '../../config/index.ts';
import type { ObjectStore, ObjectStoreError, ObjectStoreMetrics } from '../../object-store/index.ts';
import { StartError } from '../start-error.ts';

/** How long the start waits for the store, milliseconds. */
const CHECK_MS_MAX = 5_000;

export interface ObjectStoreDependencies {
  readonly config: ServerConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface OpenedStore {
  readonly store: ObjectStore;
  readonly metrics: ObjectStoreMetrics;
}

/**
 * Opens the configured object store; without one, loads no code and returns undefined. Throws StartError on a permanent
 * error. An unreachable store does not prevent the start.
 */
export async function openConfiguredStore(dependencies: ObjectStoreDependencies): Promise<OpenedStore | undefined> {
  const { config, clock, random, logger } = dependencies;
  if (!config.boolean('remote.log.storage.system.enable')) return undefined;
  const { checkObjectStore, configuredObjectStore, ObjectStoreError, ObjectStoreMetrics, openObjectStore } =
    await import('../../object-store/index.ts');
  const metrics = new ObjectStoreMetrics();
  let store: ObjectStore | undefined;
  try {
    store = await openObjectStore(configuredObjectStore(config)!, { clock, random, metrics });
    const opened = store;
    const check = checkObjectStore(opened, random).then(() => void warnOfVersions(opened, logger));
    const failure = await firstOf(check, clock, (late) => report(late, logger));
    if (failure instanceof ObjectStoreError && !failure.passes) throw failure;
    if (failure !== undefined) report(failure, logger);
    return { store, metrics };
  } catch (error) {
    await store?.close();
    if (error instanceof ObjectStoreError) throw new StartError(error.message, { cause: error });
    throw error;
  }
}

/**
 * Opens another object store with the configured credentials. Region and endpoint are also the configured ones, unless
 * the URL names others.
 */
export async function openOtherStore(
  url: string,
  { config, ...services }: Pick<ObjectStoreDependencies, 'config' | 'clock' | 'random'>,
): Promise<ObjectStore> {
  const { ADDRESS_FORMS, configuredObjectStore, noAddress, ObjectStoreError, openObjectStore } = await import(
    '../../object-store/index.ts'
  );
  // A path would be relative to the folder where the server was started, which the user of a command does not know.
  if (!/^([a-z][a-z\d+.-]+:\/\/|\/)/i.test(url)) throw noAddress(url, `write ${ADDRESS_FORMS}`);
  const own = config.string('object.store.url') === '' ? undefined : configuredObjectStore(config);
  const { region, endpoint, checksum, ...settings } = own ?? {};
  const parameters = URL.parse(url)?.searchParams;
  const place = {
    ...(region === undefined || parameters?.has('region') === true ? {} : { region }),
    ...(endpoint === undefined || parameters?.has('endpoint') === true ? {} : { endpoint }),
    ...(checksum === undefined || parameters?.has('checksum') === true ? {} : { checksum }),
  };
  const store = await openObjectStore({ ...settings, ...place, url }, services);
  if (store.description.startsWith('file:') && !existsSync(fileURLToPath(store.description))) {
    throw new ObjectStoreError('missing', `This node has no folder ${fileURLToPath(store.description)}.`);
  }
  return store;
}

/** Resolves with the check's error, or with a timeout error. A failure after the timeout goes to `onLate`. */
async function firstOf(
  check: Promise<void>,
  clock: Clock,
  onLate: (failure: Error) => void,
): Promise<Error | undefined> {
  let isLate = false;
  const failure = check.then(
    () => undefined,
    (error: Error) => error,
  );
  const { promise: waited, resolve } = Promise.withResolvers<Error>();
  const timer = clock.setTimer(CHECK_MS_MAX, () => {
    isLate = true;
    resolve(new Error(`The object store has not answered for ${CHECK_MS_MAX / 1000} s.`));
  });
  void failure.then((error) => {
    if (isLate && error !== undefined) onLate(error);
  });
  const first = await Promise.race([failure, waited]);
  timer.cancel();
  return first;
}

async function warnOfVersions(store: ObjectStore, logger: Logger): Promise<void> {
  if ((await store.keepsDeleted?.()) !== true) return;
  logger.warn(
    {},
    `${store.description} keeps versions of its objects, so deleted and expired records stay there and cost money. No rule was found that removes them: give the bucket one that expires noncurrent versions and delete markers, or switch versioning off.`,
  );
}

function report(failure: Error | ObjectStoreError, logger: Logger): void {
  logger.warn(
    {},
    `${failure.message} The server works without it: records that only the store has cannot be read, and no others are copied there.`,
  );
}
