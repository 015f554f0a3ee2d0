export { isBookkeeping, KEEP_BOOKKEEPING } from './bookkeeping.ts';
export { brokerSources } from './broker-sources.ts';
export {
  allFindings,
  groupProblems,
  lackingReplicas,
  linkProblems,
  mostUrgentFirst,
  NAMED_GROUPS_MAX,
  problemsOf,
  tableProblems,
} from './cluster-problems.ts';
export { DeadLetterCounts } from './dead-letter-counts.ts';
export { diagnoseGroup, findingsAtAGlance, type GroupSources, noteLag } from './diagnose-group.ts';
export { type Examination, examineCluster } from './examine-cluster.ts';
export { LEFT_MS_MAX } from './findings.ts';
export { LagHistory, type LagRates, type LagSums, ratesOf } from './lag-history.ts';
export type { IsVisible, Problem } from './problem.ts';
export { type GroupReading, readGroup, sharePartitions } from './read-group.ts';
export { type Finding, type GroupPartition, memberName } from './situation.ts';
export { totalLags } from './total-lags.ts';
