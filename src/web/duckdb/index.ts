export { duckBindings, type Vector } from './bindings.ts';
export { missingDuckDb } from './installed.ts';
export { EndRank, isBloated, type MemoryExcess, processBytesMax, SMALL_HEAP } from './memory-watch.ts';
export {
  assignString,
  chunkVector,
  copyValidity,
  copyValues,
  describeString,
  INLINE_BYTES_MAX,
  listItems,
  STRING_BYTES,
  storeStrings,
  structChild,
} from './vectors.ts';
export type { WatchRecord } from './watch-record.ts';
export { createMemoryWatch } from './watch-thread.ts';
