export { batchCrc } from './batch-crc.ts';
export { type BatchOptions, buildBatch, RecordBatchBuilder, type RecordInput } from './build.ts';
export { ChunkCompressor } from './chunks.ts';
export { compress, decompress, withDecompressed } from './compression.ts';
export {
  buildLeaderChange,
  buildTransactionMarker,
  type ControlRecord,
  ControlType,
  isAbortMarker,
  readControlRecord,
  type TransactionMarker,
} from './control.ts';
export { buildEmptyBatch } from './empty-batch.ts';
export * as batchHeader from './header.ts';
export { Compression } from './header.ts';
export {
  type InspectOptions,
  inspectDecompressed,
  inspectRecords,
  RecordsInspector,
  type RecordsSummary,
  STORED_UNCOMPRESSED_BYTES_MAX,
  UNCOMPRESSED_BYTES_MAX,
} from './inspect.ts';
export { coordinatorPartition, javaHashCode, murmur2, partitionForKey } from './partitioner.ts';
export { type KafkaRecord, type ReadRecordsOptions, type RecordHeader, readRecordChunks, readRecords } from './read.ts';
export { RecordsError, type RecordsFault } from './records-error.ts';
export { type ScannedRecord, type ScanPace, scanRecords } from './scan.ts';
export { batchSizeBytes, iterateBatches, validateBatch } from './validate.ts';
export { VarintCursor, varintBytes, varlongBytes, writeVarint, writeVarlong } from './varint.ts';
