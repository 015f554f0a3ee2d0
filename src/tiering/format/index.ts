export { RemoteFormatError } from './format-error.ts';
export { BACKUP_TERM_MIN, isBackupKey, isLeaderKey, manifestsByAge } from './key-owners.ts';
export { isLeftOutBy, isLeftOutKey, latestMark, leftOutKey } from './left-out.ts';
export {
  decodeManifest,
  encodeManifest,
  type RemoteManifest,
  type RemoteSegment,
} from './manifest.ts';
export {
  counterAt,
  manifestKey,
  manifestsPrefix,
  type ObjectWriter,
  parseObjectKey,
  parseTopicKey,
  partitionPrefix,
  type RemoteObjectName,
  segmentKey,
  TOPICS_PREFIX,
  topicPrefix,
} from './object-keys.ts';
export { packedBytes } from './packed-bytes.ts';
export {
  type AbortedTransactionRange,
  decodeSegmentIndex,
  encodeSegmentIndex,
  indexBytesFor,
  placeOfOffset,
  placeOfTimestamp,
  type SegmentIndex,
  SegmentIndexBuilder,
} from './segment-index.ts';
