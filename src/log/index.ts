export {
  type BatchSource,
  DamagedRecordsError,
  describeOffsets,
  type LogDamage,
  type OffsetRange,
} from './damage/types.ts';
export type { DamageReport, DamageReports } from './damage-reports.ts';
export {
  type Disk,
  DiskError,
  type DiskErrorCode,
  type DiskFile,
  type DiskLock,
  type DiskSize,
  isNoRoom,
  type OpenOptions,
} from './disk/disk.ts';
export { memoryDisk } from './disk/memory-disk.ts';
export { nodeDisk } from './disk/node-disk.ts';
export { toDiskError } from './disk/node-file.ts';
export { readText } from './disk/text-file.ts';
export type { DiskSpace } from './disk-space.ts';
export { encodeLinkNote, type LinkNote } from './link-note.ts';
export { encodeLogStart } from './log-start.ts';
export { openLogManager } from './manager.ts';
export { type LogGauge, logFamilies, logGauges } from './metric-families.ts';
export { DEFAULT_LOG_SETTINGS, type LogManagerOptions } from './options.ts';
export type * from './partition-log.ts';
export type * from './raft-log-storage.ts';
export type * from './record-log.ts';
export { encodeRemoteHead, epochBefore, type RemoteHead } from './remote-head.ts';
export type { RemoteSegments } from './remote-segments.ts';
export { BatchTimes, type TimeRange } from './segment/batch-times.ts';
export type { Pin } from './segment/pins.ts';
export type * from './segments-to-upload.ts';
export type { AbortedRange } from './state/aborted-transactions.ts';
export type { ProducerStateRebuild } from './state/producer-state-rebuild.ts';
export * from './types.ts';
export { recordedWalDisk } from './wal-folder/pair-checks.ts';
export { IN_WAL_FOLDER } from './wal-folder/pair-file.ts';
