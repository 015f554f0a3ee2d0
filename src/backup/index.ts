export { type Backup, backUp } from './backup.ts';
export { BackupError, LocationError } from './errors.ts';
export { type BucketAccess, openBackup, openSource } from './location.ts';
export { BackupPoints } from './points.ts';
export { planPrune, prune } from './prune.ts';
export { type Restore, restore } from './restore.ts';
export { Transfer } from './transfer.ts';
export { listBackup, type VerifiedPartition, verifyBackup } from './verify.ts';
