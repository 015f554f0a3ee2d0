import { listed } from '../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { RemoteFormatError } from '../tiering/index.ts';

/** The advice of a backup that finds damage in what earlier runs have saved. */
export const REPAIR = 'Put back a good copy, or back up to another folder';

/** A problem with a backup or its topic. `message` tells the user what happened, where, and what to do. */
export class BackupError extends Error {
  override readonly name: string = 'BackupError';
}

/** The backup location is invalid. */
export class LocationError extends BackupError {
  override readonly name = 'LocationError';
}

/** Another backup or a cluster uses the store, so a run must not write anything more. */
export class StoreInUseError extends BackupError {}

/** The records of a restore's target are not those that the backup has, or cannot be compared with them. */
export class OtherRecordsError extends BackupError {}

/** A segment does not have what its partition needs. */
export class DamageError extends BackupError {
  override readonly name = 'DamageError';
}

/** Whether an error means that an object of one partition is damaged or missing, so that the others can go on. */
export function isDamage(error: unknown): error is Error {
  if (error instanceof ObjectStoreError) return error.reason === 'missing';
  return error instanceof DamageError || error instanceof RemoteFormatError;
}

/** Whether an error of reading a note or manifest concerns only that object, and not the store. */
export function isUnreadable(error: unknown): error is Error {
  return error instanceof BackupError || error instanceof RemoteFormatError;
}

/** For a backup that has lost the note of a topic. */
export function withoutNote(damage: string): BackupError {
  return new BackupError(
    `${damage}, so it is not known what the topic had deleted, and whether its backup is complete. Repeat the backup, or restore what it has with --with-deleted`,
  );
}

/** For a partition that the note of a backup has, but no manifest. Nothing tells the two causes apart. */
export function withoutManifest(store: ObjectStore, topic: string, partition: number): string {
  return `${store.description} has no manifest of ${topic}-${partition}. If it is lost, put it back; if the first backup of the partition did not finish, repeat it`;
}

/** `ranges`: first and last offsets. */
export function missedText(topic: string, partition: number, ranges: readonly (readonly [number, number])[]): string {
  const offsets = listed(ranges.map((range) => range.join(' to ')));
  return `${topic}-${partition} had deleted the offsets ${offsets} before a run could save them. Back up more often, or add --accept-gaps ${topic} if that is intended`;
}

/** `name`: of a partition. */
export function anotherBackup(name: string): BackupError {
  return new StoreInUseError(
    `another backup has written ${name} to the same place meanwhile: let it end, then repeat this one`,
  );
}
