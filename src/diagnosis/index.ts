export { isBookkeeping, KEEP_BOOKKEEPING } from './bookkeeping.ts';
export { brokerSources } from './broker-sources.ts';
export { DeadLetterCounts } from './dead-letter-counts.ts';
export { diagnoseGroup, findingsAtAGlance, type GroupSources, noteLag } from './diagnose-group.ts';
export { LEFT_MS_MAX } from './findings.ts';
export { LagHistory, type LagRates, type LagSums, ratesOf } from './lag-history.ts';
export { type GroupReading, readGroup, sharePartitions } from './read-group.ts';
export { type Finding, type GroupPartition, memberName } from './situation.ts';
export { totalLags } from './total-lags.ts';
