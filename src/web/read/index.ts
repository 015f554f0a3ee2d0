// Reads a topic as the parts of its store plus the rest of its log: see docs/internals/read.md.
export type { Collector, MakeCollector } from './collector.ts';
export type { LogReader, RecordPlace } from './log-reader.ts';
export { type PartReader, StartAgain } from './part-reader.ts';
export { sharedPeerReads } from './peer-reads.ts';
export { type ReadPool, sharedReadPool } from './pool.ts';
export { newestOffsets } from './ranges.ts';
export type { Read } from './read.ts';
export type { ReadPlan } from './read-ahead.ts';
export { type ReadProgress, type ReadState, readTopic, readWhole, type TopicRead } from './topic-read.ts';
