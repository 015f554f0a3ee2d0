import { listed, newUuid, type Random } from '../../base/index.ts';
import type { RestoredPartition, RestoreStep, TopicRestoreRequest } from '../../cluster/index.ts';
import { isClosedMark, isTrue, type LiveConfig, RESTORE_POINT } from '../../config/index.ts';
import type { RemoteHead } from '../../log/index.ts';
import {
  ApiError,
  type Controller,
  type Metadata,
  type NewTopic,
  RESTORING,
  type TopicImage,
  wantedFactor,
  withoutLink,
} from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import {
  affectedTransactions,
  EMPTY_LEDGER,
  lastWriteMs,
  type RestoredTransactions,
} from '../../recovery-points/index.ts';
import { describeLoss, lostInGaps } from '../../tiering/index.ts';
import { type Watermark, Watermarks } from '../format/watermarks-snapshot.ts';
import { type FillOptions, fillLog } from '../restore/fill-log.ts';
import { type LogPlan, planLog } from '../restore/log-plan.ts';
import type { TopicToFill } from '../restore/refill.ts';
import { openTopic } from '../restore/restore-topic.ts';
import { type CheckedSegments, checkSegments, type DamagedSegments } from '../restore/transfer.ts';
import { askForWatermarks } from '../snapshots/watermark-reports.ts';
import { RestoreError } from '../source/api-error.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { readSourcePoint, type SourcePoint } from '../source/source-point.ts';
import type { StoredPartition } from '../source/stored-partitions.ts';
import { surveyTopic } from '../source/topic-survey.ts';
import { type CopiedKeys, copySegments, withEndedSequences } from './copied-partition.ts';
import { findCut, offsetOf } from './cut.ts';
import { uploadedEnds } from './uploaded-ends.ts';

/** Retention is disabled for the restored topic, since its records may be older than the source's retention. */
const KEEPS_EVERYTHING = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' };

/** How often the restore of a partition is planned, if objects turn out to be damaged, or disappear meanwhile. */
const ATTEMPTS_MAX = 10;

export interface TopicCopyOptions extends FillOptions {
  readonly metadata: Metadata;
  readonly controller: Controller;
  readonly config: LiveConfig;
  readonly random: Random;
  readonly request: TopicRestoreRequest;
}

interface PlannedCopy {
  readonly log: LogPlan | undefined;
  readonly report: RestoredPartition;
  readonly transactions: RestoredTransactions;
}

/** Restores a topic as of a point in time or an offset, as a new topic. Rejects with ApiError or ObjectStoreError. */
export async function* copyTopic(options: TopicCopyOptions): AsyncIterable<RestoreStep> {
  const { store, metadata, controller, random, request, signal } = options;
  const source = sourceOf(options);
  const newTopic = newTopicOf(options, source);
  // Refuses a name that is taken before anything is copied.
  await controller.createTopic(newTopic, { validateOnly: true });
  const total = 2 * source.partitions.length + 1;
  // A damaged point costs no records here, since the leaders know their uploads too.
  const point = await readSourcePoint(store, metadata.clusterId, '', []);
  const checked: CheckedSegments = { intact: new Set(), damaged: new Map() };
  let found = await findSource(options, source, point, checked.damaged);
  // Partitions that are planned from a later look may have transactions of which the others know nothing.
  const { watermarks: firstSeen } = found;
  if (found.stored.size === 0) {
    throw new RestoreError('nothing stored', `${store.description} has nothing of the topic ${source.name} yet.`);
  }
  const topic = { name: request.as, id: newUuid(random) };
  const plans: PlannedCopy[] = [];
  const problems: string[] = [];
  const firstHeads: (RemoteHead | null)[] = [];
  const keys: CopiedKeys = { begun: new Set(), done: new Set() };
  const copyPartition = async (partition: number, attempt = 1): Promise<void> => {
    try {
      const plan = await planCopy(
        options,
        partition,
        found.stored.get(partition),
        found.watermarks.get(source.id, partition),
      );
      if (plan.log !== undefined) await refuseDamaged(options, plan.log, checked);
      const id = { topic: topic.name, topicId: topic.id, partition };
      const copied = plan.log && (await copySegments(store, plan.log, id, keys, signal));
      firstHeads.push(copied?.head ?? null);
      const knownEnd = firstSeen.get(source.id, partition)?.highWatermark ?? 0;
      plans.push({ ...plan, log: copied?.plan, transactions: { ...plan.transactions, knownEnd } });
      // A later listing may no longer show the damage that the restored topic has.
      problems.push(...found.problems.filter((text) => text.startsWith(`${source.name}-${partition}:`)));
    } catch (error) {
      // Retention, merging and compaction of the source go on meanwhile.
      const isGone = error instanceof ObjectStoreError && error.reason === 'missing';
      if (!(isGone || error instanceof DamagedPlan) || attempt === ATTEMPTS_MAX) throw error;
      const again = await findSource(options, source, point, checked.damaged);
      // The source was deleted.
      if ([...found.stored.keys()].some((each) => !again.stored.has(each))) throw error;
      found = again;
      await copyPartition(partition, attempt + 1);
    }
  };
  let state: 'copying' | 'created' | 'complete' = 'copying';
  try {
    for (const { partition } of source.partitions) {
      yield step(`checking and copying ${source.name}-${partition} within the store`, partition, total);
      await copyPartition(partition);
    }
    await controller.createTopic({ ...newTopic, id: topic.id, firstHeads }, { validateOnly: false });
    state = 'created';
    for (const [partition, { log }] of plans.entries()) {
      yield step(`completing ${topic.name}-${partition}`, plans.length + partition, total);
      if (log?.isRefilled === true) await fillLog(options, topic, partition, log, withEndedSequences);
    }
    const kept = new Set(plans.flatMap(({ log }) => log?.kept.map(({ key }) => key) ?? []));
    // Objects that cannot be removed now only take space, at most until the topic is deleted.
    await store.remove([...keys.done].filter((key) => !kept.has(key))).catch(() => {});
    await openCopy(options, topic);
    state = 'complete';
    const report = {
      clusterId: metadata.clusterId,
      copiedMs: -1,
      point: '',
      pointMs: -1,
      findings: [],
      partitions: plans.map((each) => each.report),
      transactions: affectedTransactions(plans.map((each) => each.transactions)),
      notes: [...problems, ...notesOf(options, source, [...found.stored.values()].some(hasGaps))],
      ...{ groups: [], users: 0, acls: 0, quotas: 0, settings: 0 },
    };
    yield { message: `${topic.name} is ready`, done: total, total, report };
    if (problems.length > 0 || report.partitions.some((each) => each.lostAtStart + each.lostInGaps > 0)) {
      const message = `${topic.name} lacks records, because objects of ${source.name} are missing or damaged: see the report.`;
      throw new ApiError(ErrorCode.INVALID_REQUEST, message);
    }
  } finally {
    // Remove a partial result, since it would look like a complete one.
    // The controller leaves the objects of an incomplete topic alone, since it cannot tell that they are only copies.
    const deleting = state === 'created' ? controller.deleteTopic(topic.id) : Promise.resolve();
    if (state !== 'complete') await deleting.then(() => store.remove([...keys.begun])).catch(() => {});
  }
}

/** The next survey leaves out the damaged segments of a plan. */
class DamagedPlan extends RestoreError {}

/** The store copies objects without looking at them, so each is read once before. */
async function refuseDamaged(
  { store, signal }: TopicCopyOptions,
  log: LogPlan,
  checked: CheckedSegments,
): Promise<void> {
  const segments = [...log.kept, ...log.appended].filter(({ key }) => !checked.intact.has(key));
  for await (const _done of checkSegments(store, segments, checked, signal)) signal.throwIfAborted();
  const reasons = segments.flatMap(({ key }) => checked.damaged.get(key) ?? []);
  if (reasons.length > 0) throw new DamagedPlan('damaged segment', listed(reasons), ErrorCode.CORRUPT_MESSAGE);
}

function newTopicOf({ metadata, request }: TopicCopyOptions, source: TopicImage): NewTopic {
  return {
    name: request.as,
    numPartitions: source.partitions.length,
    replicationFactor: wantedFactor(metadata.state, source.id, 0),
    assignments: new Map(),
    isRestored: true,
    configs: new Map([
      // An Iceberg table would outlive the restored topic, which is often made only for a look.
      ...[...withoutLink(source.configs)].filter(([name]) => name !== 'iceberg.enable' && name !== RESTORE_POINT),
      ...Object.entries(KEEPS_EVERYTHING),
      ['remote.source', RESTORING],
    ]),
  };
}

/** Checks the topic id first: settings are changed by name, and another unfinished restore may have the name by now. */
async function openCopy({ metadata, controller }: TopicCopyOptions, { name, id }: TopicToFill): Promise<void> {
  if (metadata.topicById(id) === undefined)
    throw new ApiError(ErrorCode.INVALID_REQUEST, `${name} was deleted while it was being restored.`);
  await openTopic(controller, name);
}

interface FoundSource {
  readonly watermarks: Watermarks;
  readonly stored: ReadonlyMap<number, StoredPartition>;
  /** Each begins with `topic-partition:`. */
  readonly problems: readonly string[];
}

async function findSource(
  options: TopicCopyOptions,
  { name, id }: TopicImage,
  point: SourcePoint,
  damaged: DamagedSegments,
): Promise<FoundSource> {
  const { store, calls, metadata } = options;
  // Before the listing, which then has at least these uploads.
  const uploaded = await uploadedEnds(calls, [...metadata.brokers.keys()], id);
  const watermarks = await currentWatermarks(options);
  const unstored = new Set(uploaded.flatMap(([partition, endOffset]) => (endOffset === 0 ? [partition] : [])));
  const found = await surveyTopic(store, await listClusters(store), {
    point,
    topic: { topic: name, topicId: id },
    unstored,
    watermarks,
    damaged,
  });
  const stored = new Map(found.stored.partitions.map((each) => [each.id.partition, each]));
  const problems = found.findings.map(({ text }) => text);
  for (const [partition, endOffset] of uploaded) {
    const storedTo = stored.get(partition)?.manifest.endOffset ?? 0;
    const from = Math.max(storedTo, watermarks.get(id, partition)?.startOffset ?? 0);
    if (from >= endOffset) continue;
    problems.push(
      `${name}-${partition}: offsets ${from} to ${endOffset - 1} were uploaded, but the store has lost them.`,
    );
  }
  return { watermarks, stored, problems };
}

async function planCopy(
  { store, request, signal }: TopicCopyOptions,
  partition: number,
  stored: StoredPartition | undefined,
  watermark: Watermark | undefined,
): Promise<PlannedCopy> {
  const place = { topic: request.as, partition };
  if (stored === undefined) {
    const isEmpty = watermark !== undefined && watermark.startOffset === watermark.highWatermark;
    const nothing = { startOffset: 0, endOffset: 0, lastKnownEnd: -1, lostAtStart: 0, lostInGaps: 0 };
    return {
      log: undefined,
      report: { ...place, ...nothing, problem: isEmpty ? '' : 'The store has nothing of it.' },
      transactions: { ...place, ledger: EMPTY_LEDGER, missingSinceMs: isEmpty ? undefined : 0 },
    };
  }
  const { intact: manifest, lostAtStart } = stored;
  const { startOffset } = manifest;
  const { endOffset, ledger, nextMs, leftOut, isOutOfOrder, unverified } = await findCut(
    store,
    manifest,
    startOffset,
    request.to,
    signal,
  );
  const topicEnd = watermark?.highWatermark ?? Number.POSITIVE_INFINITY;
  const part = { ...stored, gaps: stored.gaps.filter(([from]) => from < endOffset) };
  const problems = [describeLoss(part)];
  if (leftOut > 0) problems.push(`The point lies within a batch, which is left out with ${leftOut} earlier records.`);
  if (isOutOfOrder) {
    problems.push(
      `Offset ${endOffset} has a timestamp after the point, so older records behind it are left out too; --to with an offset keeps them.`,
    );
  }
  if (nextMs === undefined && endOffset < Math.min(topicEnd, offsetOf(request.to))) {
    const rest = watermark === undefined ? 'Later records, if any,' : `Offsets ${endOffset} to ${topicEnd - 1}`;
    problems.push(`${rest} are not in the store yet.`);
  }
  const problem = problems.filter((text) => text !== '').join(' ');
  const missingSinceMs = nextMs ?? (endOffset < topicEnd ? lastWriteMs(manifest.segments) : undefined);
  return {
    log: planLog({ manifest, startOffset, endOffset, ledger, continueAt: endOffset }, false),
    report: {
      ...place,
      startOffset,
      endOffset,
      lastKnownEnd: stored.manifest.endOffset,
      lostAtStart,
      lostInGaps: lostInGaps(part),
      problem,
    },
    transactions: { ...place, ledger, missingSinceMs, unverified, lostTo: lostAtStart > 0 ? startOffset : undefined },
  };
}

/** Asks the leaders, which know of deleted records before the store. An unreachable node soon loses its leaderships. */
async function currentWatermarks({ metadata, calls }: TopicCopyOptions): Promise<Watermarks> {
  const watermarks = new Watermarks();
  await Promise.allSettled([...metadata.brokers.keys()].map((nodeId) => askForWatermarks(calls, nodeId, watermarks)));
  return watermarks;
}

function hasGaps({ manifest }: StoredPartition): boolean {
  return manifest.segments.some(({ baseOffset, nextOffset, recordsCount }) => recordsCount < nextOffset - baseOffset);
}

function notesOf({ request, config }: TopicCopyOptions, source: TopicImage, wasCompacted: boolean): string[] {
  const notes = [`${request.as} keeps all its records until retention.ms, retention.bytes or cleanup.policy is set.`];
  if (request.to !== 'end' && (wasCompacted || config.topicSettings(source.configs).cleanupCompact)) {
    notes.push(
      `${source.name} may have been compacted: keys that were written again after the point may have an older value in the copy, or none.`,
    );
  }
  return notes;
}

function sourceOf({ metadata, request, store }: TopicCopyOptions): TopicImage {
  const topic = metadata.topic(request.topic);
  if (topic === undefined) {
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${request.topic}.`);
  }
  if (topic.configs.has('remote.source')) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `${topic.name} is attached or still being restored (remote.source), so ${store.description} does not have its records. "chronik backup" and "chronik restore" can copy an attached topic.`,
    );
  }
  if (isClosedMark(topic.configs.get(RESTORE_POINT))) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `"chronik restore" has not finished filling ${topic.name}. Repeat that command first.`,
    );
  }
  if (topic.internal || !isTrue(topic.configs.get('remote.storage.enable'))) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `${topic.name} is not copied to ${store.description}, so it cannot be restored: that needs remote.storage.enable=true.`,
    );
  }
  return topic;
}

function step(message: string, done: number, total: number): RestoreStep {
  return { message, done, total, report: undefined };
}
