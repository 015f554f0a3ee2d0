export type { Vector } from './bindings.ts';
export { missingDuckDb } from './installed.ts';
export { createMemoryWatch, EndRank, isBloated, type MemoryExcess, processBytesMax } from './memory-watch.ts';
export {
  assignString,
  chunkVector,
  copyValidity,
  copyValues,
  describeString,
  listItems,
  STRING_BYTES,
  storeStrings,
  structChild,
} from './vectors.ts';
