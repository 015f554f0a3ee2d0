import { may } from '../../access.ts';
import { formatBytes, formatTotal } from '../../format.ts';
import type { TopicRow } from './types.ts';

/** A dash for a user who may not see sizes. */
export function sizeText(topic: TopicRow | undefined): string {
  return may('Describe cluster') ? formatTotal(topic, 'sizeBytes', formatBytes) : formatBytes(topic?.sizeBytes);
}
