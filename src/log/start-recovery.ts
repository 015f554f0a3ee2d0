import type { CheckpointWriter } from './checkpoint/checkpoint-writer.ts';
import { openCheckpoint } from './checkpoint/open-checkpoint.ts';
import type { LogContext } from './context.ts';
import { FoundFolders } from './found-folders.ts';
import type { KeptFolders } from './kept-folders.ts';
import type { LogFolders } from './log-folders.ts';
import type { LogRegistry } from './log-registry.ts';
import { LogReplay } from './log-replay.ts';
import type { Flusher } from './maintenance/flusher.ts';
import type { LogManagerOptions } from './options.ts';
import { isExpired } from './state/producer-table.ts';
import type { LogId } from './types.ts';
import { SALT_BYTES } from './wal/wal-format.ts';
import type { ReplayEnd } from './wal/wal-replay.ts';
import { WAL_FOLDER, type WalSlots } from './wal/wal-slots.ts';
import { GIVEN_UP_FILE, isWalGivenUp, removeGivenUpFile } from './wal-folder/given-up.ts';
import type { WalFolder } from './wal-folder/wal-folder.ts';

interface RecoveryParts {
  readonly options: LogManagerOptions;
  readonly context: LogContext;
  readonly checkpoints: CheckpointWriter;
  readonly walFolder: WalFolder;
  readonly slots: WalSlots;
  readonly registry: LogRegistry;
  readonly folders: LogFolders;
  readonly kept: KeptFolders;
  readonly producerExpirationMs: number;
  /** Starts the write-ahead log and the flusher, which the last steps of the recovery need. */
  readonly startWriting: (salt: Buffer, end: ReplayEnd) => Flusher;
}

/** Rebuilds a node's logs from the checkpoint and the write-ahead log, and removes stray folders. */
export async function recoverLogs(
  parts: RecoveryParts,
): Promise<{ readonly ids: LogId[]; readonly hasDeletion: boolean }> {
  const { options, context, checkpoints, walFolder, slots, registry } = parts;
  const { disk, clock, random, logger, defaultSettings } = options;
  const startedMs = clock.monotonicMs();
  await checkpoints.checkFormat();
  await walFolder.open(checkpoints);
  const walDisk = slots.disk;
  // The last process may have renamed or created files without syncing the folders. Do that before relying on them.
  await walDisk.makeFolder(WAL_FOLDER);
  await disk.syncFolder('');
  await walDisk.syncFolder(WAL_FOLDER);
  const seenAfterMs = clock.wallMs() - parts.producerExpirationMs;
  const checkpoint = await openCheckpoint(
    disk,
    walDisk,
    checkpoints,
    (facts) => options.hasPeers === true || !isExpired(facts, seenAfterMs),
    () => random.bytes(SALT_BYTES),
  );
  const salt = Buffer.from(checkpoint.head.salt, 'hex');
  const isGivenUp = await isWalGivenUp(disk, walDisk, salt);
  if (isGivenUp) {
    logger.warn(
      {},
      `the write-ahead log of ${disk.description} is given up, as the file ${GIVEN_UP_FILE} asks: ` +
        'records and topics that were not in segments yet are lost',
    );
  }
  const head = isGivenUp ? { ...checkpoint.head, closedAtSequence: null } : checkpoint.head;
  const names = await disk.list('');
  parts.kept.adopt(names);
  const found = new FoundFolders(names, registry);
  const replay = new LogReplay(context, defaultSettings, registry, found);
  const end = await replay.replay({ ...checkpoint, head }, slots);
  await slots.finishReplay();
  slots.prepareFirst();
  const flusher = parts.startWriting(salt, end);
  await replay.finish();
  // Without a checkpoint, the next start would again find that the given-up commits are missing.
  if (isGivenUp) await flusher.checkpoint();
  await removeGivenUpFile(disk);
  // If a newer log has the same name, it found the folder free, so everything in there is its own.
  for (const { log, isKept } of replay.removed) {
    // Its first segment may be newer than the checkpoint.
    log.segments.hasFolder = true;
    // A folder that must be kept is left to `removeStrays`.
    if (!isKept && registry.inFolder(log.segments.folder) === undefined) await parts.folders.setAside(log, undefined);
  }
  await parts.folders.removeStrays(registry);
  // Logs without segments are included: the folder may have files of an older log of that name, to be removed with
  // it.
  const folders = new Set(await disk.list(''));
  const logs = [...registry.all()];
  // `||=`, because a log may have created its folder since they were listed.
  for (const { segments } of logs) segments.hasFolder ||= folders.has(segments.folder);
  const tookMs = Math.round(clock.monotonicMs() - startedMs);
  const clean = head.closedAtSequence === end.nextSequence;
  logger.info({ logs: logs.length, tookMs, clean }, `the log in ${disk.description} is open`);
  for (const log of logs) context.onFlushable(log);
  flusher.onFound(head.generation, replay.directBytes);
  return { ids: logs.map((log) => log.id), hasDeletion: replay.hasDeletion };
}
