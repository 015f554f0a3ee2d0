import { committedOffsets } from '../../src/client/index.ts';
import type { RestoreReport } from '../../src/cluster/index.ts';
import { check } from '../run/violation.ts';
import { compare, type Restored } from './compare.ts';
import { GROUP } from './history.ts';
import { type Bounds, isCommitted, type ModelPartition, type ModelTopic } from './model.ts';
import type { RestorePlan } from './restore-plan.ts';
import type { SimClient } from './sim-client.ts';
import { checkWritable, readCommitted } from './sim-consumer.ts';
import { promisedEnd } from './store-copies.ts';

/** The source cluster when it was lost. */
export interface Lost {
  readonly topics: readonly ModelTopic[];
  readonly bounds: ReadonlyMap<ModelPartition, Bounds>;
  /** Generations that the copy of the metadata may still have. */
  readonly earlier: readonly ModelTopic[];
  /** It may have aborted transactions that timed out, and told the store of their markers. */
  readonly mayHaveGrown: boolean;
}

/** Compares a restored cluster with the model and the report. Returns its partitions. */
export async function checkRestoredCluster(
  plan: RestorePlan,
  client: SimClient,
  report: RestoreReport,
  lost: Lost,
): Promise<readonly Restored[]> {
  const present = (await client.metadata(null)).topics;
  const offsets = await committedOffsets(client, GROUP);
  const restored: Restored[] = [];
  for (const { name: topic, id } of lost.topics) {
    const topicId = present.find(({ name }) => name === topic)?.topicId;
    const generation = [...lost.topics, ...lost.earlier].find((each) => each.id === topicId);
    check(
      topicId === id || !plan.endsQuietly,
      'a lost cluster is restored',
      () => `${topic} is missing: ${report.notes}`,
    );
    for (const model of generation?.partitions ?? []) {
      const { partition } = model;
      const reported = report.partitions.find((each) => each.topic === topic && each.partition === partition)!;
      const { startOffset, endOffset, lastKnownEnd } = reported;
      const seen = await readCommitted(client, { topic, partition }, plan.fetchBytes);
      restored.push({ model, topic, startOffset, endOffset, seen });
      if (!plan.endsQuietly) continue;
      const bounds = lost.bounds.get(model)!;
      const explain = (): string => `${JSON.stringify(reported)} for ${JSON.stringify(bounds)}`;
      check(startOffset >= bounds.startOffset, 'deleted records stay deleted', explain);
      check(startOffset === bounds.startOffset, 'the report says what is missing', explain);
      const isEndKnown = lost.mayHaveGrown
        ? lastKnownEnd >= bounds.highWatermark
        : lastKnownEnd === bounds.highWatermark;
      check(isEndKnown, 'the report says what is missing', explain);
      const isComplete = endOffset >= promisedEnd(plan, bounds) || isRestCompacted(restored.at(-1)!, bounds);
      check(isComplete, 'the store has what was promised', explain);
      const found = offsets.find((each) => each.topic === topic && each.partition === partition)?.committed;
      check(
        found === model.committed,
        'committed offsets are kept',
        () => `the group is at ${found} in ${topic}-${partition}`,
      );
    }
  }
  compare(restored, report.transactions);
  for (const { topic, model, endOffset } of restored) {
    const written = model.records.reduce((end, { offset }) => Math.max(end, offset + 1), endOffset);
    const from = Math.max(written, plan.endsQuietly ? lost.bounds.get(model)!.highWatermark : 0);
    await checkWritable(client, { topic, partition: model.partition }, from);
  }
  return restored;
}

/**
 * Whether compaction may have left nothing between the end of a copy and an open transaction: all there is aborted, or
 * belongs to keys that are deleted on both sides. The store cannot reach further then.
 */
function isRestCompacted({ model, endOffset, seen }: Restored, { stableOffset, highWatermark }: Bounds): boolean {
  if (!model.topic.wasCompacted || stableOffset === highWatermark) return false;
  const rest = model.records.filter((each) => each.offset >= endOffset && each.offset < stableOffset);
  const newest = new Map(rest.filter(isCommitted).map(({ key, value }) => [key, value]));
  return [...newest].every(([key, value]) => value === null && !seen.some((each) => each.key === key));
}
