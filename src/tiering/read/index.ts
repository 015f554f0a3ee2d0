export type { CacheFolder } from './cache-files.ts';
export { describeLoss, type IntactPart, intactPart, lostInGaps, lostRanges } from './intact-part.ts';
export { RemoteReads, type RemoteReadsOptions } from './remote-reads.ts';
export { segmentBatches } from './segment-batches.ts';
export type { RemoteReadSettings } from './settings.ts';
export { abortedIn, ledgerAtEnd, splitBatches, storedBatches } from './stored-batches.ts';
