export { CodecThreads } from './codec-threads.ts';
export { Codecs, DECOMPRESSED_AT_ONCE_BYTES } from './codecs.ts';
export { type BatchCheck, BatchChecker, type CheckedBatch, type CheckTerms, checkBatch } from './jobs.ts';
