// A repeated restore completes a log from the objects with which it was begun, or fails: it cannot take back the
// batches that are appended. For example, the first attempt plans offsets 0 to 299, and is interrupted. If the segment
// with 200 to 299 is gone at the second attempt, the topic fails instead of getting a shorter plan.
import type { Offset } from '../../log/index.ts';
import type { MetadataState } from '../../metadata/index.ts';
import type { Choice } from '../source/stored-partitions.ts';
import { planLog } from './log-plan.ts';
import type { PlannedPartition, PlannedTopic } from './restore-plan.ts';

/** The source of a partition's restored log. */
export interface LogSource extends Choice {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
}

export function sourceOf({ stored, startOffset, endOffset }: PlannedPartition): LogSource {
  const { manifestKey = '', deletedTo, passedEnd, lost } = stored ?? {};
  return { manifestKey, deletedTo, passedEnd, lost, startOffset, endOffset };
}

/** The plan of a topic whose logs were begun from `sources`; undefined if the store no longer has their objects. */
export function continued(
  state: Pick<MetadataState, 'firstHead'>,
  topic: PlannedTopic,
  sources: readonly LogSource[],
): PlannedTopic | undefined {
  const isSame = (now: LogSource, partition: number): boolean => {
    const { startOffset, endOffset, lost = now.lost } = sources[partition]!;
    return (
      now.startOffset === startOffset && now.endOffset === endOffset && (now.lost?.length ?? 0) === (lost?.length ?? 0)
    );
  };
  if (topic.partitions.length !== sources.length || !topic.partitions.map(sourceOf).every(isSame)) return undefined;
  const partitions = topic.partitions.map((planned) => {
    // The first head decides which segments stay in the store: this attempt may know another default cleanup policy.
    const appendsAll = state.firstHead(topic.id, planned.partition)?.manifest === '';
    return planned.log === undefined ? planned : { ...planned, log: planLog(planned.log, appendsAll) };
  });
  return { ...topic, partitions };
}
