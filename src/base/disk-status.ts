import { bytesText } from './words.ts';

const TOPICS_MAX = 5;
/** Share of the used space below which the topics are not what fills a disk. */
const TOPICS_SHARE_MIN = 0.1;

/**
 * - `filling`: the reserve is near, or the disk is half full and reaches it within six hours at the current rate.
 * - `reserve`: only the reserve is left, so the node accepts no records from producers.
 * - `full`: writes fail, including those of the metadata.
 */
export type DiskState = 'ok' | 'filling' | 'reserve' | 'full';

export interface TopicGrowth {
  readonly topic: string;
  /** Size of its replicas on this node. */
  readonly sizeBytes: number;
  readonly bytesPerSecond: number;
}

/** The file system of a node's data folder. Rates are averages of the last five to ten minutes. */
export interface DiskStatus {
  readonly state: DiskState;
  readonly totalBytes: number;
  /** Includes the reserve. */
  readonly freeBytes: number;
  readonly reserveBytes: number;
  /** Includes what other programs write; negative while space is freed. */
  readonly bytesPerSecond: number;
  /** Time until the reserve is reached; null if the free space is not shrinking. */
  readonly timeLeftMs: number | null;
  /** Up to five topics: those that grow fastest, then the largest. */
  readonly topics: readonly TopicGrowth[];
}

export function isRefusingRecords(state: DiskState): boolean {
  return state === 'reserve' || state === 'full';
}

/** The topics that a status lists. */
export function leadingTopics(topics: readonly TopicGrowth[]): readonly TopicGrowth[] {
  const growth = ({ bytesPerSecond }: TopicGrowth): number => Math.max(0, bytesPerSecond);
  return topics.toSorted((a, b) => growth(b) - growth(a) || b.sizeBytes - a.sizeBytes).slice(0, TOPICS_MAX);
}

/** Completes a sentence that begins with "the disk". */
export function describeDisk({ state, freeBytes, timeLeftMs, topics }: DiskStatus): string {
  const minutes = Math.ceil((timeLeftMs ?? 0) / 60_000);
  const time = minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
  const free = `${bytesText(freeBytes)} free`;
  const outlook = timeLeftMs === null ? `has ${free}` : `has ${free}, and reaches its reserve in ${time} at this rate`;
  const texts = { ok: outlook, filling: outlook, reserve: `has only its reserve left (${free})`, full: 'is full' };
  const named = topics.map(({ topic, sizeBytes, bytesPerSecond }) => {
    const growth = bytesPerSecond > 0 ? `, +${bytesText(bytesPerSecond * 3_600)}/h` : '';
    return `${topic} (${bytesText(sizeBytes)}${growth})`;
  });
  return named.length === 0 ? texts[state] : `${texts[state]}; topics: ${named.join(', ')}`;
}

/** A sentence to put before the advice for a disk that is filled by something else than its topics; otherwise empty. */
export function otherFilesHint({ totalBytes, freeBytes, topics }: DiskStatus): string {
  const usedBytes = totalBytes - freeBytes;
  const topicBytes = topics.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (topicBytes >= TOPICS_SHARE_MIN * usedBytes) return '';
  return `The listed topics take only ${bytesText(topicBytes)} of the ${bytesText(usedBytes)} in use, so look for other files on that disk first. `;
}
