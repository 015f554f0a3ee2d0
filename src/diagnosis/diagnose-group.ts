import { Limiter } from '../base/index.ts';
import {
  type KafkaClient,
  LATEST,
  offsetsAt,
  openProducers,
  partitionKey,
  type TopicPartition,
} from '../client/index.ts';
import { isBookkeeping } from './bookkeeping.ts';
import type { DeadLetterCounts } from './dead-letter-counts.ts';
import { findingsOf, worstFirst } from './findings.ts';
import { type LagHistory, type RecordedLag, UNKNOWN_RATES } from './lag-history.ts';
import { nextRecords } from './next-records.ts';
import { lastJoinMs } from './progress-findings.ts';
import type { GroupReading } from './read-group.ts';
import { type Deliveries, delayedRecords, examineShareGroup } from './share-findings.ts';
import { type Finding, type GroupPartition, isSilent, type Join, SILENT_MS, type Situation } from './situation.ts';

/** Maximum number of members whose next records are read concurrently. */
const READS_MAX = 8;
/**
 * Time that a new member may need to get its partitions and their positions. Earlier records may be skipped by design.
 */
const JOIN_MS = 15_000;

/** Group data that Kafka's own APIs do not provide. Each list is empty if no node reports it. */
export interface GroupSources<Delivered extends Deliveries> {
  commitTimes(): Promise<readonly (TopicPartition & { readonly committedMs: number })[]>;
  deliveries(): Promise<readonly Delivered[]>;
  lagSamples(): Promise<readonly RecordedLag[]>;
  joins(): Promise<readonly Join[]>;
  emptySinceMs(): Promise<number | undefined>;
}

/** State that is kept between diagnoses. */
interface Memory {
  readonly history: LagHistory;
  readonly deadLetters: DeadLetterCounts;
}

type Reading = Omit<GroupReading, 'coordinator'>;

/** Collects the evidence about a group and applies the rules, for the console's list and page, MCP and the commands. */
export async function diagnoseGroup<Delivered extends Deliveries>(
  client: KafkaClient,
  group: string,
  reading: Reading,
  sources: GroupSources<Delivered>,
  { history, deadLetters }: Memory,
) {
  const { takenMs: nowMs, description } = reading;
  const isShare = description.type === 'share';
  await noteLag(history, group, reading, sources);
  const [partitions, joins, emptySinceMs, ofShare] = await Promise.all([
    withTimes(client, group, reading, sources, history),
    sources.joins(),
    description.members.length === 0 ? sources.emptySinceMs() : undefined,
    isShare
      ? sources
          .deliveries()
          .then((deliveries) => examineShareGroup(client, group, reading.partitions, deliveries, deadLetters))
      : undefined,
  ]);
  const rates = history.rates(group, description.members.length > 0);
  // A group without members or joins has no consumers, so its next records are irrelevant.
  const examined = isShare || description.members.length + joins.length === 0 ? [] : partitions;
  const [waitingSince, transactionWrites, neverCommitted] = await Promise.all([
    waitingTimes(client, examined, nowMs, (each) => history.caughtUpAt(group, each)),
    lastWrites(client, examined),
    withoutFirstCommit(client, examined, lastJoinMs({ joins }), nowMs),
  ]);
  const findings = findingsOf({
    nowMs,
    group: description,
    partitions,
    rates,
    skipped: history.skipped(group, nowMs),
    joins,
    emptySinceMs,
    delayedRecords: delayedRecords(ofShare?.share?.deliveries ?? []),
    isBookkeeping: isBookkeeping(group, description.members.length),
    waitingSince,
    transactionWrites,
    neverCommitted,
  });
  return {
    partitions,
    rates,
    share: ofShare?.share,
    findings: worstFirst([...findings, ...(ofShare?.findings ?? [])]),
  };
}

/** The findings that follow from state and offsets alone, without a request. */
export function findingsAtAGlance(
  group: string,
  { takenMs, description, partitions }: Reading,
  emptySinceMs: number | undefined,
): Finding[] {
  return findingsOf({
    nowMs: takenMs,
    group: description,
    partitions: partitions.map((each) => ({ ...each, stableOffset: null, committedMs: null, stillMs: null })),
    rates: UNKNOWN_RATES,
    emptySinceMs,
    isBookkeeping: isBookkeeping(group, description.members.length),
  });
}

/** See `waitingSince` of {@link Situation}. Producers set timestamps, so a recent lag of 0 overrules them. */
async function waitingTimes(
  client: KafkaClient,
  partitions: readonly GroupPartition[],
  nowMs: number,
  caughtUpAt: (partition: GroupPartition) => number,
): Promise<Map<string, number | null>> {
  const silent = partitions.filter((each) => (each.lag ?? 0) > 0 && isSilent(each, nowMs));
  const limiter = new Limiter(READS_MAX);
  const waiting = new Map<string, number | null>();
  const readMember = async (owned: readonly GroupPartition[]): Promise<void> => {
    const behind = owned.map((each) => ({ ...each, offset: each.committed!, lag: each.lag! }));
    const found = await nextRecords(client, behind, nowMs);
    for (const each of owned) {
      const sinceMs = found.get(partitionKey(each));
      waiting.set(partitionKey(each), sinceMs === null ? null : Math.max(sinceMs ?? 0, caughtUpAt(each)));
    }
  };
  const members = [...Map.groupBy(silent, ({ member }) => member).values()];
  await Promise.all(members.map((owned) => limiter.run(() => readMember(owned))));
  return waiting;
}

/** See `transactionWrites` of {@link Situation}. Empty for a user who may not read the topics. */
async function lastWrites(client: KafkaClient, partitions: readonly GroupPartition[]): Promise<Map<string, number>> {
  const held = partitions.filter(({ stableOffset }) => stableOffset !== null);
  const producers = held.length === 0 ? [] : await openProducers(client, held).catch(() => []);
  return new Map(producers.toReversed().map((each) => [partitionKey(each), each.lastWriteMs]));
}

/** See `neverCommitted` of {@link Situation}. A consumer must read such records, wherever it has started. */
async function withoutFirstCommit(
  client: KafkaClient,
  partitions: readonly GroupPartition[],
  joinMs: number,
  nowMs: number,
): Promise<Set<string>> {
  const unknown = partitions.filter((each) => each.member !== null && each.committed === null && each.lag === null);
  if (unknown.length === 0 || !Number.isFinite(joinMs) || nowMs - joinMs < JOIN_MS + SILENT_MS) return new Set();
  const [first, recent] = await Promise.all([
    offsetsAt(client, unknown, joinMs + JOIN_MS, { isStable: true }),
    offsetsAt(client, unknown, nowMs - SILENT_MS, { isStable: true }),
  ]);
  // -1 means that no record is as new as the time.
  const hasWaited = (key: string): boolean => {
    const [from, to] = [first.get(key), recent.get(key)];
    return typeof from === 'number' && typeof to === 'number' && from >= 0 && (to < 0 || from < to);
  };
  return new Set(unknown.map(partitionKey).filter(hasWaited));
}

/** Adds a sample to the history, after the samples that the nodes have recorded since the previous one. */
export async function noteLag(
  history: LagHistory,
  group: string,
  { takenMs, partitions }: Pick<GroupReading, 'takenMs' | 'partitions'>,
  sources: GroupSources<Deliveries>,
): Promise<void> {
  if (history.hasGap(group, takenMs)) history.fillGap(group, takenMs, partitions, await sources.lagSamples());
  history.note(group, takenMs, partitions, true);
}

/** Adds each partition's commit time, and its last stable offset if a transaction is open. */
async function withTimes(
  client: KafkaClient,
  group: string,
  { description, partitions }: Pick<GroupReading, 'description' | 'partitions'>,
  sources: GroupSources<Deliveries>,
  history: LagHistory,
): Promise<GroupPartition[]> {
  const isShare = description.type === 'share';
  const behind = partitions.filter(({ lag }) => (lag ?? 0) > 0);
  const [stable, times] = await Promise.all([
    isShare ? undefined : offsetsAt(client, behind, LATEST, { isStable: true }),
    isShare ? [] : sources.commitTimes(),
  ]);
  const committedMs = new Map(times.map((each) => [partitionKey(each), each.committedMs]));
  return partitions.map(({ progress: _, ...each }) => {
    const end = stable?.get(partitionKey(each));
    const isHeldBack = typeof end === 'number' && each.endOffset !== null && end < each.endOffset;
    return {
      ...each,
      stableOffset: isHeldBack ? end : null,
      committedMs: committedMs.get(partitionKey(each)) ?? null,
      stillMs: history.stillSince(group, each) ?? null,
    };
  });
}
