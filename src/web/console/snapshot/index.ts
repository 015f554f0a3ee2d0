export { type ClusterSnapshots, snapshotsOf } from './snapshots.ts';
export { contentsOf, countOf, figuresOf } from './totals.ts';
export type {
  BrokerSnapshot,
  ClusterSnapshot,
  GroupSnapshot,
  PartitionSnapshot,
  Reader,
  TopicSnapshot,
} from './types.ts';
