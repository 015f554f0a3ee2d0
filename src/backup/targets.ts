import { EARLIEST, type KafkaClient, LATEST, offsetsAt, openProducers, partitionKey } from '../client/index.ts';
import { isAdopted } from '../recovery-points/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import { type RestoreTarget, restoredEnd } from './partition-restore.ts';

/** The partitions into which a backup is restored, with their present ranges. */
export async function targetsOf(client: KafkaClient, topic: string, count: number): Promise<RestoreTarget[]> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }));
  const patience = { patienceMs: 15_000 };
  const [starts, ends] = await Promise.all([
    offsetsAt(client, partitions, EARLIEST, patience),
    offsetsAt(client, partitions, LATEST, patience),
  ]);
  return partitions.map((each) => {
    const [startOffset, endOffset] = [starts.get(partitionKey(each)), ends.get(partitionKey(each))];
    if (typeof startOffset !== 'number' || typeof endOffset !== 'number')
      throw new BackupError(`${topic}-${each.partition} has no leader now; restore again when it has one`);
    return { ...each, startOffset, endOffset };
  });
}

/**
 * Throws BackupError if a partition that would get records has a transaction that the backup cannot end: restored
 * markers have other producer ids than this cluster's, and those before the backup's start are left out.
 */
export async function refuseOpenTransactions(
  client: KafkaClient,
  targets: readonly RestoreTarget[],
  manifests: readonly RemoteManifest[],
): Promise<void> {
  const continued = targets.filter(
    ({ partition, endOffset }) => endOffset > 0 && endOffset < restoredEnd(manifests[partition]!),
  );
  if (continued.length === 0) return;
  for (const { topic, partition, producerId, startOffset } of await openProducers(client, continued)) {
    if (isAdopted(producerId) && targets[partition]!.endOffset >= manifests[partition]!.startOffset) continue;
    throw new BackupError(
      `${topic}-${partition} has an open transaction from offset ${startOffset} on, which the backup cannot continue. Restore the backup beside it with --as`,
    );
  }
}

/** Throws BackupError if a transaction that was in a target before the restore is still open after it. */
export async function checkTransactionsEnded(
  client: KafkaClient,
  targets: readonly RestoreTarget[],
  manifests: readonly RemoteManifest[],
): Promise<void> {
  const continued = targets.filter(({ endOffset }) => endOffset > 0);
  if (continued.length === 0) return;
  for (const { topic, partition, startOffset } of await openProducers(client, continued)) {
    if (startOffset >= restoredEnd(manifests[partition]!)) continue;
    throw new BackupError(
      `${topic}-${partition} has an open transaction from offset ${startOffset} on, which this backup has not ended. Restore the backup beside it with --as`,
    );
  }
}

/** Says so if a target goes on beyond the backup, as after the restore of a later point. A restore deletes no records. */
export function surplusIn(targets: readonly RestoreTarget[], manifests: readonly RemoteManifest[]): string | undefined {
  const longer = targets.filter(({ partition, endOffset }) => endOffset > restoredEnd(manifests[partition]!));
  if (longer.length === 0) return undefined;
  return `${longer[0]!.topic} has newer records than the backup in ${longer.length} partitions, and keeps them. For the saved records alone, restore the backup beside it with --as`;
}

/** Names the saved offsets that lie before the start of a target, as after an earlier restore and its retention. */
export function lackingIn(targets: readonly RestoreTarget[], manifests: readonly RemoteManifest[]): string[] {
  return targets.flatMap(({ topic, partition, startOffset }) => {
    const { startOffset: from, endOffset } = manifests[partition]!;
    const last = Math.min(startOffset, endOffset) - 1;
    if (last < from) return [];
    return `${topic}-${partition} has deleted the offsets ${from} to ${last}, and cannot get them back: restore the backup beside it with --as`;
  });
}
