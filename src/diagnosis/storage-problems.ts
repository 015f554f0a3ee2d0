import { type MemberFacts, visibleStorage } from '../api/index.ts';
import { counted, type DiskStatus, describeDisk, isRefusingRecords, listed, otherFilesHint } from '../base/index.ts';
import { type IsVisible, nameOf, type Problem, STATUS } from './problem.ts';

export interface DiskFacts {
  readonly nodeId: number;
  /** Null if the node does not report it. */
  readonly diskBytes: number | null;
  readonly diskFreeBytes: number | null;
}

const DISK_FULL = 0.95;
const DISK_NEARLY_FULL = 0.85;

export function storageProblems(
  { nodeId, storage }: MemberFacts,
  isStandalone: boolean,
  isVisible: IsVisible,
): Problem[] {
  if (storage === undefined) return [];
  const { disk, damagedCount, damaged } = visibleStorage(storage, isVisible);
  const problems: Problem[] = [];
  if (disk !== null && disk.state !== 'ok') {
    const isRefusing = isRefusingRecords(disk.state);
    const effect = isRefusing ? 'The node refuses producers until there is space again. ' : '';
    problems.push({
      tone: isRefusing ? 'bad' : 'warn',
      text: `The disk of node ${nodeId} ${describeDisk(disk)}`,
      advice: `${effect}${spaceAdvice(disk, isStandalone)}`,
      ...(isRefusing && { risk: { kind: 'full-disk', nodeId } }),
      command: STATUS,
      path: ['topics'],
      query: { sort: '-sizeBytes' },
    });
  }
  if (damagedCount > 0) {
    const names = damaged.length === damagedCount ? `: ${listed(damaged.map(nameOf))}` : '';
    problems.push({
      tone: 'bad',
      text: `Node ${nodeId} has ${counted(damagedCount, 'damaged replica')}${names}`,
      risk: { kind: 'damage', nodeId },
      advice: isStandalone
        ? 'Check this disk. Stop the server and restore the file that its log names, or give up the damaged records with chronik topic skip-damage. If the partition is offline, delete the topic instead.'
        : 'Check this disk. Damage is repaired from the other replicas once they are running. Otherwise restore the file that the status names, or continue with an intact replica: see chronik-server --recover. Without one, see chronik topic skip-damage, or chronik cluster restart-partition if the partition is offline.',
      command: STATUS,
      path: ['nodes'],
    });
  }
  return problems;
}

function spaceAdvice(disk: DiskStatus, isStandalone: boolean): string {
  return `${otherFilesHint(disk)}Shorten the retention of large or growing topics, ${isStandalone ? '' : 'move partitions, '}or give the node more space.`;
}

export function diskProblems({ nodeId, diskBytes, diskFreeBytes }: DiskFacts): Problem[] {
  if (diskBytes === null || diskFreeBytes === null || diskBytes === 0) return [];
  const used = 1 - diskFreeBytes / diskBytes;
  if (used < DISK_NEARLY_FULL) return [];
  return [
    {
      tone: used > DISK_FULL ? 'bad' : 'warn',
      text: `The disk of node ${nodeId} is ${Math.floor(used * 100)}% full`,
      advice: 'Shorten the retention of large topics, or give the node more space.',
      path: ['topics'],
      query: { sort: '-sizeBytes' },
    },
  ];
}
