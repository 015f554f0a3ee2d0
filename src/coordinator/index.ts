export { Coordinators } from './coordinators.ts';
export type { LinkedOffset, LinkedResult } from './group/core/index.ts';
export type { GroupCoordinator } from './group/group-coordinator.ts';
export type { FirstJoin, FirstRead, JoinGate } from './group/join-gate.ts';
export { isDeletedGroup, type LagLimits, measureLags, type TopicLag } from './group/lag-measurement.ts';
export type { CoordinatedGroups, CopiedOffset, GroupOffsets } from './group/offset-copies.ts';
export { type ShareGroupSettings, shareGroupSettings } from './group/share-settings.ts';
export { StoredProgress } from './stored-progress.ts';
export { isCoordinatorBusy, type TransactionParticipant } from './transaction/participant/index.ts';
