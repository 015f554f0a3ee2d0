// What a restore does with a topic. Pure.
import type { RemoteManifest, RemoteSegment } from '../tiering/index.ts';
import type { SavedTopic } from './importer.ts';
import type { RestoreTarget } from './partition-restore.ts';
import { isCompacted } from './saved-settings.ts';

/** The offsets in [from, to) of a partition, whose segments a restore has left out because they are lost. */
export interface Gap {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface PartitionPlan {
  /** As it is saved. */
  readonly manifest: RemoteManifest;
  readonly target: RestoreTarget;
  readonly gaps: readonly Gap[];
  /** The gaps that earlier attempts have found, entered or not. */
  readonly known: readonly Gap[];
}

export interface TopicPlan {
  /** The target is the topic that was saved, and needs no records. */
  readonly isUnharmed: boolean;
  readonly partitions: readonly PartitionPlan[];
}

/** `recorded`: the gaps of earlier attempts. One that the target has not entered yet may have been repaired. */
export function planTopic(
  { note, manifests }: SavedTopic,
  targetId: string,
  targets: readonly RestoreTarget[],
  recorded: readonly Gap[],
): TopicPlan {
  const gapsOf = Map.groupBy(recorded, ({ partition }) => partition);
  const partitions = targets.map((target) => ({
    manifest: manifests[target.partition]!,
    target,
    known: gapsOf.get(target.partition) ?? [],
    gaps: gapsOf.get(target.partition)?.filter(({ from }) => from < target.endOffset) ?? [],
  }));
  const isWhole = ({ manifest, target, gaps }: PartitionPlan): boolean =>
    target.endOffset >= manifest.endOffset && gaps.length === 0;
  return { isUnharmed: targetId === note.topicId && partitions.every(isWhole), partitions };
}

export function segmentsInGaps({ manifest, gaps }: PartitionPlan): RemoteSegment[] {
  return manifest.segments.filter((each) =>
    gaps.some(({ from, to }) => each.baseOffset >= from && each.nextOffset <= to),
  );
}

/** The segments of which the target has nothing yet. Only these can still be left out. */
export function unwrittenSegments(plan: PartitionPlan): RemoteSegment[] {
  const { manifest, target } = plan;
  const lost = new Set(segmentsInGaps(plan));
  return manifest.segments.filter(
    (each) => each.baseOffset >= target.endOffset && each.nextOffset > manifest.startOffset && !lost.has(each),
  );
}

/** The plan with gaps for the `lost` segments; undefined if that gains nothing, so that a repair can still bring all. */
export function withGaps(plan: PartitionPlan, lost: ReadonlySet<RemoteSegment>): PartitionPlan | undefined {
  const { segments, partition, startOffset } = plan.manifest;
  if (lost.size === 0 || segments.every((each) => lost.has(each) || each.nextOffset <= startOffset)) return undefined;
  const gaps = [...plan.gaps];
  for (const [at, segment] of segments.entries()) {
    if (!lost.has(segment)) continue;
    // The markers of open transactions follow the last intact batch.
    const from = segments[at - 1]?.nextOffset ?? segment.baseOffset;
    gaps.push({ partition, from: gaps.at(-1)?.to === from ? gaps.pop()!.from : from, to: segment.nextOffset });
  }
  return { ...plan, gaps };
}

/**
 * Whether the user gets one chance to repair the backup, since no gap can be undone. That is so if the new gaps can
 * bring back deleted keys, or have no records behind them.
 */
export function awaitsRepair({ manifest, gaps, known }: PartitionPlan, { note }: SavedTopic): boolean {
  const [first] = gaps.filter((gap) => !known.some(({ from, to }) => from <= gap.from && to >= gap.to));
  return first !== undefined && (isCompacted(note.configs) || first.to === manifest.segments.at(-1)!.nextOffset);
}
