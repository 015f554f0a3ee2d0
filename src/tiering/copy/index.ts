export type { CopyMetrics } from './copy-metrics.ts';
export { CopyStates } from './copy-states.ts';
export { copyFamilies, copyPartitionMetrics } from './metric-families.ts';
export type { PointServices, Unneeded } from './point-services.ts';
export { RemoteCopier, type RemoteCopierOptions } from './remote-copier.ts';
export type { CopiedPartition, CopySettings } from './types.ts';
