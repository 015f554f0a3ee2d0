import { createTopics, deleteTopics, topicRefusal } from '../../src/client/index.ts';
import type { RestorePoint, RestoreReport, RestoreStep } from '../../src/cluster/index.ts';
import { kindOf } from '../../src/disaster-recovery/index.ts';
import { ApiError } from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import { compare, type Restored } from './compare.ts';
import type { FaultyStore } from './faulty-store.ts';
import type { History } from './history.ts';
import type { Bounds, ModelTopic } from './model.ts';
import type { Action, RestorePlan } from './restore-plan.ts';
import type { SimClient } from './sim-client.ts';
import type { Side } from './sim-cluster.ts';
import { boundsOf, checkWritable, readCommitted } from './sim-consumer.ts';
import type { Stalls } from './stalls.ts';

// The two ways to get single topics back from the object store of a cluster.

/** After this time without writes, the store has all that the settings promise. */
export const SETTLE_MS = 3_000;
export const SOURCE_ADDRESS = 'sim://source';
const { signal } = new AbortController();

export async function reportOf(
  steps: AsyncIterable<RestoreStep>,
  onStep?: (step: RestoreStep) => void,
): Promise<RestoreReport> {
  let last: RestoreReport | undefined;
  for await (const step of steps) {
    onStep?.(step);
    last = step.report;
  }
  return last!;
}

/** The end that the store must have reached after a quiet time. */
export function promisedEnd({ copiesBy }: RestorePlan, { stableOffset, highWatermark }: Bounds): number {
  return copiesBy === 'interval' || (copiesBy === 'age' && stableOffset === highWatermark) ? stableOffset : 0;
}

/** `chronik topic restore` */
export async function checkTopicRestore(
  plan: RestorePlan,
  { cluster, client }: Side,
  history: History,
  stalls: Stalls,
  step: Extract<Action, { kind: 'restore-topic' }> & { readonly atMs: number },
): Promise<void> {
  const source = history.topics.get(step.topic)!;
  const { records } = source.partitions[0]!;
  const chosen = records[Math.floor((records.length * step.fraction) / 1_001)];
  let to: RestorePoint = 'end';
  if (chosen !== undefined && step.to === 'offset') to = { offset: chosen.offset + 1 };
  if (chosen !== undefined && step.to === 'time') to = { timestampMs: chosen.timestampMs };
  const topic = `copy-${step.atMs}`;
  const bounds = await Promise.all(source.partitions.map((each) => history.bounds(each)));
  const { storeReads } = stalls;
  let report: RestoreReport;
  try {
    report = await reportOf(cluster.recoveries[0]!.restoreTopic({ topic: step.topic, as: topic, to }, signal));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (kindOf(error) === 'nothing stored') {
      stalls.trace.excuse('a topic is not compared because the store has nothing of it');
      return;
    }
    // A replaced object is kept only for `file.delete.delay.ms`, which a stall outlasts. The same command must then work.
    if (stalls.storeReads === storeReads || kindOf(error) !== 'store missing') throw error;
    stalls.trace.excuse('a restore is repeated because a stall outlasted a replaced object');
    await client.sleep(300);
    return checkTopicRestore(plan, { cluster, client }, history, stalls, step);
  }
  await client.sleep(300);
  const restored: Restored[] = [];
  for (const model of source.partitions) {
    const { partition } = model;
    const { startOffset, endOffset, problem } = report.partitions[partition]!;
    const deletedTo = bounds[partition]!.startOffset;
    const explain = (): string =>
      `${topic}-${partition} has [${startOffset}, ${endOffset}) for ${JSON.stringify(to)}: "${problem}"`;
    const isBefore = ({ offset, timestampMs }: (typeof records)[number]): boolean =>
      to === 'end' || ('offset' in to ? offset < to.offset : timestampMs < to.timestampMs);
    const inCopy = (offset: number): boolean => offset >= startOffset && offset < endOffset;
    const seen = await readCommitted(client, { topic, partition }, plan.fetchBytes);
    check(startOffset === endOffset || startOffset >= deletedTo, 'deleted records stay deleted', explain);
    const late = model.records.some((each) => !isBefore(each) && seen.some(({ offset }) => offset === each.offset));
    check(!late, 'no phantom record', explain);
    const { startOffset: deletedAfter } = await history.bounds(model);
    const lacks = model.records.some((each) => isBefore(each) && each.offset >= deletedAfter && !inCopy(each.offset));
    check(!lacks || problem !== '' || source.wasCompacted, 'the report says what is missing', explain);
    // An empty copy does not tell which records the topic had deleted.
    const from = startOffset === endOffset ? Math.max(startOffset, deletedTo) : startOffset;
    restored.push({ model, topic, startOffset: from, endOffset, seen, isCut: to !== 'end' });
  }
  compare(restored, report.transactions);
  for (const { model, endOffset } of restored)
    await checkWritable(client, { topic, partition: model.partition }, endOffset);
  await deleteTopics(client, [topic]);
}

/** `chronik topic attach`: topics of the source in the target cluster. */
export class Attached {
  private readonly plan: RestorePlan;
  private readonly store: FaultyStore;
  private readonly topics = new Set<ModelTopic>();

  /** `store`: that of the source. */
  constructor(plan: RestorePlan, store: FaultyStore) {
    this.plan = plan;
    this.store = store;
  }

  /** Attaches the topic unless it is attached, and compares it. The source must have been quiet. */
  async check(client: SimClient, history: History, source: ModelTopic): Promise<void> {
    const topic = `attached-${source.id}`;
    if (!this.topics.has(source)) {
      const settings = [['remote.source', `${SOURCE_ADDRESS}#${source.name}/${source.id}`] as const];
      // Kafka's protocol has one code for all refusals, so the store itself must show the reason.
      const isStored = this.store.hasManifestOf(source.id);
      const [result] = await createTopics(client, [{ name: topic, partitions: 1, replicationFactor: -1, settings }]);
      if (result!.errorCode === ErrorCode.INVALID_CONFIG && !isStored) {
        history.stalls.trace.excuse('a topic is not compared because the store has nothing of it');
        return;
      }
      if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
      this.topics.add(source);
      await client.sleep(300);
    }
    const count = (await client.metadata([topic])).topics[0]!.partitions.length;
    for (const model of source.partitions.slice(0, count)) {
      const place = { topic, partition: model.partition };
      const there = await history.bounds(model);
      const { startOffset, highWatermark: endOffset } = await boundsOf(client, place);
      const explain = (): string =>
        `${topic}-${model.partition} has [${startOffset}, ${endOffset}) of ${JSON.stringify(there)}`;
      check(startOffset === endOffset || startOffset >= there.startOffset, 'deleted records stay deleted', explain);
      const isComplete = endOffset >= promisedEnd(this.plan, there) || there.startOffset >= there.stableOffset;
      check(isComplete || there.stableOffset < there.highWatermark, 'the store has what was promised', explain);
      const seen = await readCommitted(client, place, this.plan.fetchBytes);
      compare([{ model, topic, startOffset, endOffset, seen, isCut: true }], undefined);
    }
  }

  async detach(client: SimClient): Promise<void> {
    if (this.topics.size > 0)
      await deleteTopics(
        client,
        [...this.topics].map(({ id }) => `attached-${id}`),
      );
  }
}
