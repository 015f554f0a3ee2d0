import { type DiskState, type DiskStatus, leadingTopics } from '../../base/index.ts';
import type { DamageReport, LogManager } from '../../log/index.ts';
import type { MemberStatus } from './admin-types.ts';

/** Maximum number of damage reports of one node in the status. */
const DAMAGE_MAX = 100;
const BY_URGENCY: readonly DiskState[] = ['ok', 'filling', 'reserve', 'full'];

export type StorageStatus = Pick<MemberStatus, 'disk' | 'damage'>;

export const UNKNOWN_STORAGE: StorageStatus = { disk: null, damage: [] };

export function storageStatus({ space, damage }: Pick<LogManager, 'space' | 'damage'>): StorageStatus {
  return { disk: space.status() ?? null, damage: damage.list().slice(0, DAMAGE_MAX) };
}

/** Joins the reports of two event loops of a node, which share its disk but have their own replicas. */
export function joinStorage(first: StorageStatus, other: StorageStatus): StorageStatus {
  const isRepaired = ({ state }: DamageReport): number => Number(state === 'repaired');
  const damage = [...first.damage, ...other.damage].sort((a, b) => isRepaired(a) - isRepaired(b));
  const disk = first.disk && other.disk ? joinDisks(first.disk, other.disk) : (first.disk ?? other.disk);
  return { disk, damage: damage.slice(0, DAMAGE_MAX) };
}

function joinDisks(first: DiskStatus, other: DiskStatus): DiskStatus {
  const topics = [...Map.groupBy([...first.topics, ...other.topics], ({ topic }) => topic)].map(([topic, parts]) => ({
    topic,
    sizeBytes: parts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    bytesPerSecond: parts.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0),
  }));
  const worse = BY_URGENCY.indexOf(other.state) > BY_URGENCY.indexOf(first.state) ? other : first;
  return { ...worse, topics: leadingTopics(topics) };
}
