import { readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import {
  BackupError,
  type BucketAccess,
  LocationError,
  openBackup,
  openSource,
  withLock,
} from '../../../backup/index.ts';
import { systemClock, systemErrorCode, systemRandom } from '../../../base/index.ts';
import { KafkaClient } from '../../../client/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../../object-store/index.ts';
import { type Finding, verdictOf } from '../../../recovery-points/index.ts';
import { RemoteFormatError } from '../../../tiering/index.ts';
import { bootstrapBrokers } from '../../connection/addresses.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { CommandError, InterruptedError, UsageError } from '../../failure.ts';
import { note } from '../../output/output.ts';
import { terminal } from '../../output/terminal.ts';

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

export function clientsOf(options: GlobalOptions): () => KafkaClient {
  return () => new KafkaClient(bootstrapBrokers(options), undefined, options.security);
}

export interface StoreOptions extends GlobalOptions {
  readonly instanceRole?: boolean;
  readonly tiered?: boolean;
}

/** Reads the same S3 environment variables as a node with tiered topics, and those of Azure's command line. */
function bucketAccess({ instanceRole = false }: StoreOptions): BucketAccess {
  const {
    S3_ENDPOINT: endpoint,
    S3_REGION: region,
    S3_ACCESS_KEY: accessKeyId,
    S3_SECRET_KEY: secretAccessKey,
    S3_SESSION_TOKEN: sessionToken,
    AZURE_STORAGE_KEY: accountKey,
    AZURE_STORAGE_SAS_TOKEN: sasToken,
    AZURE_STORAGE_SERVICE_ENDPOINT: azureEndpoint,
  } = terminal().environment;
  return {
    azure: { endpoint: azureEndpoint, accountKey, sasToken, usesWorkloadIdentity: instanceRole },
    mayAskInstance: instanceRole,
    ...(endpoint ? { endpoint } : {}),
    ...(region ? { region } : {}),
    ...(accessKeyId && secretAccessKey
      ? { keys: { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) } }
      : {}),
  };
}

/**
 * Runs `work` with the store of a backup. Ctrl-C stops the work cleanly, so that it can be resumed; a second one ends
 * the process.
 */
export async function withBackup<Result>(
  location: string,
  options: StoreOptions,
  use: 'read' | 'write',
  work: (store: ObjectStore, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const interruption = new AbortController();
  const interrupt = (): void => interruption.abort();
  const { interrupted } = terminal();
  if (interrupted?.aborted === true) interrupt();
  interrupted?.addEventListener('abort', interrupt, { once: true });
  for (const signal of ENDING_SIGNALS) process.once(signal, interrupt);
  let store: ObjectStore | undefined;
  try {
    const access = bucketAccess(options);
    const choice = { tiered: options.tiered === true, onNote: note };
    store = await (use === 'read' ? openSource(location, access, choice) : openBackup(location, access));
    return await work(store, interruption.signal);
  } catch (error) {
    if (interruption.signal.aborted) throw new InterruptedError('interrupted; the same command continues');
    const isForUsers =
      error instanceof BackupError || error instanceof ObjectStoreError || error instanceof RemoteFormatError;
    if (!isForUsers) throw error;
    if (error instanceof LocationError) throw new UsageError(error.message);
    throw new CommandError(error.message);
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, interrupt);
    interrupted?.removeEventListener('abort', interrupt);
    await store?.close();
  }
}

/** Runs `work` while no other command writes to the backup. */
export function alone<Result>(
  store: ObjectStore,
  signal: AbortSignal,
  work: (locked: ObjectStore) => Promise<Result>,
): Promise<Result> {
  const holder = `process ${process.pid} on ${processHost()}`;
  return withLock(store, { holder, hasEnded, clock: systemClock, random: systemRandom, signal, onNote: note }, work);
}

/** Containers can share a host name, but not see each other's processes. */
export function processHost(): string {
  return process.platform === 'linux' ? `${hostname()}, ${readlinkSync('/proc/self/ns/pid')}` : hostname();
}

function hasEnded(holder: string): boolean {
  const [, pid, host] = /^process ([1-9]\d*) on (.*)$/.exec(holder) ?? [];
  try {
    // The signal 0 only asks whether the process exists.
    if (host === processHost()) process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return systemErrorCode(error) === 'ESRCH';
  }
}

/** The options with which a command reads the recovery point `point`, of a backup or of a cluster. */
export function atPoint(store: ObjectStore, point: string | undefined) {
  // Loaded late, since a backup does not need it.
  const load = () => import('../../../disaster-recovery/index.ts');
  return {
    point,
    findTiered: async (findings: Finding[]) => (await load()).findTieredTopics(store, point, findings),
    lastPointWith: async (topicId: string) => (await load()).lastPointWith(store, topicId),
  };
}

/** Prints the findings, and fails the command unless their verdict is `complete`. */
export function conclude(findings: readonly Finding[]): void {
  const last = findings.findLast(({ severity }) => severity !== 'note');
  for (const each of findings) if (each !== last) note(each.severity === 'note' ? each.text : `chronik: ${each.text}`);
  if (verdictOf(findings) !== 'complete') throw new CommandError(last!.text);
}
