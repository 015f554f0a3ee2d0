export { describeGaps, type Gap, gapError, gapOf, gapWarnings } from './gaps.ts';
export { beforeOpen, heldIn, heldWarnings, isInSpans } from './held.ts';
export type { MakeMatcher, Match, Matcher } from './matcher.ts';
export { offsetCount } from './offset-count.ts';
export { beforeGap, type KnownPartition, readBatches, readCommittedRange } from './read-batches.ts';
export { type RangeOptions, type RangePoint, READABLE_ONLY, resolveRange } from './resolve-range.ts';
export { scanHints } from './scan-hints.ts';
export { scanSource, topicSource } from './scan-source.ts';
export { Scanner } from './scanner.ts';
export type {
  Held,
  ScanEvent,
  ScanHit,
  ScanProgress,
  ScanRange,
  ScanRequest,
  ScanSource,
} from './types.ts';
export { UserClients } from './user-clients.ts';
