import type { Disk } from '../disk/disk.ts';
import { findSegmentFolder } from '../segment/segment-folders.ts';
import { LogError } from '../types.ts';
import { WAL_FOLDER } from '../wal/wal-slots.ts';
import { syncCheckpoint } from './checkpoint-files.ts';
import { readCheckpoint } from './checkpoint-reader.ts';
import type { CheckpointContent, ProducerFilter } from './checkpoint-types.ts';
import type { CheckpointWriter } from './checkpoint-writer.ts';

/**
 * Reads the newest checkpoint, with the producers that `keeps` accepts. Writes the first one on a new disk, with
 * `newSalt`. Errors: DiskError; LogError('damaged') if the disk has a write-ahead log or segments, but no checkpoint.
 */
export async function openCheckpoint(
  disk: Disk,
  walDisk: Disk,
  writer: CheckpointWriter,
  keeps: ProducerFilter,
  newSalt: () => Buffer,
): Promise<CheckpointContent> {
  // The last process may have died before its sync, and the WAL files that the checkpoint before needs are reused now.
  await syncCheckpoint(disk);
  const found = await readCheckpoint(disk, keeps);
  writer.fileNumber = found?.fileNumber ?? 0;
  return found ?? (await createCheckpoint(disk, walDisk, writer, newSalt()));
}

async function createCheckpoint(
  disk: Disk,
  walDisk: Disk,
  writer: CheckpointWriter,
  salt: Buffer,
): Promise<CheckpointContent> {
  if ((await walDisk.list(WAL_FOLDER)).length > 0) {
    throw new LogError('damaged', `${disk.description} holds a write-ahead log but no checkpoint; restore the folder`);
  }
  // An empty checkpoint would make them strays, which the start removes.
  const folder = await findSegmentFolder(disk);
  if (folder !== undefined) {
    throw new LogError(
      'damaged',
      `${disk.description} holds segments, as in ${folder}, but no checkpoint; ` +
        'put back checkpoint, checkpoint.copy and the write-ahead log, restore the folder, or start with an empty one',
    );
  }
  const head = {
    salt: salt.toString('hex'),
    generation: 1,
    firstSequence: 1,
    nextLogNumber: 1,
    closedAtSequence: 1,
    logCount: 0,
  };
  await writer.write(
    new Map<number, never>(),
    () => undefined,
    () => ({ head, ready: Promise.resolve() }),
  );
  return { head, logs: [], damaged: [] };
}
