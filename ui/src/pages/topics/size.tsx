import { may } from '../../access.ts';
import { Hint } from '../../components/index.ts';
import { formatBytes, formatTotal } from '../../format.ts';
import type { TopicRow } from './types.ts';

/** A dash for a user who may not see sizes. */
export function SizeOnDisk({ topic }: { topic: TopicRow | undefined }) {
  const text = may('Describe cluster') ? formatTotal(topic, 'sizeBytes', formatBytes) : formatBytes(topic?.sizeBytes);
  const hasOnlyDeleted = topic?.records === 0 && (topic.sizeBytes ?? 0) > 0 && !topic.incomplete.includes('records');
  if (!hasOnlyDeleted) return <>{text}</>;
  return (
    <Hint text="The topic has no records. The files of deleted ones are removed within a few minutes.">
      {text}, deleted
    </Hint>
  );
}
