import type { Uuid } from '../../base/index.ts';
import type { RestoredPartition, RestoreReport } from '../../cluster/index.ts';
import {
  type AffectedTransaction,
  affectedTransactions,
  EMPTY_LEDGER,
  lastWriteMs,
  type Transaction,
} from '../../copies/index.ts';
import type { ClusterSource } from '../source/cluster-source.ts';
import { placeOf } from './abandoned.ts';
import type { PlannedPartition, RestorePlan } from './restore-plan.ts';
import type { SettingCounts } from './restore-settings.ts';
import type { Losses } from './succession.ts';

/**
 * Computes the losses of a restore. `unverified`: the results of restoreTopic, by topic id and partition. `present`:
 * topics created by an earlier attempt, whose losses are taken from `earlier`. `abandoned`: see
 * abandonedFindings.
 */
export function lossesOf(
  { watermarks }: ClusterSource,
  { topics }: RestorePlan,
  unverified: ReadonlyMap<Uuid, readonly (readonly Transaction[])[]>,
  present: ReadonlySet<string>,
  earlier: Losses | undefined,
  abandoned: Losses,
): Losses {
  const transactions = affectedTransactions(
    topics.flatMap(({ id, partitions }) =>
      partitions.map((planned) => ({
        topic: planned.topic,
        partition: planned.partition,
        ledger: planned.log?.ledger ?? EMPTY_LEDGER,
        missingSinceMs: lacksRecords(planned) ? lastWriteMs(planned.log?.manifest.segments ?? []) : undefined,
        // Not lastKnownEnd, which may be newer than what is known of the other partitions.
        knownEnd: watermarks.get(id, planned.partition)?.highWatermark ?? 0,
        lostTo: planned.lostAtStart > 0 ? planned.startOffset : undefined,
        unverified: unverified.get(id)?.[planned.partition] ?? [],
      })),
    ),
  );
  const before = Map.groupBy(earlier?.partitions ?? [], ({ topic }) => topic);
  const inherited = Map.groupBy(abandoned.partitions, placeOf);
  const partitions = topics.flatMap(({ name, partitions }): Losses['partitions'] =>
    partitions.map(
      (planned) =>
        (present.has(name) ? before.get(name)?.[planned.partition] : undefined) ??
        (inherited.get(placeOf(planned)) ?? []).reduce(withLossesOf, planned),
    ),
  );
  const isNew = ({ state }: AffectedTransaction): boolean =>
    earlier === undefined || present.size < topics.length || state === 'unverified';
  const all = [...(earlier?.transactions ?? []), ...abandoned.transactions, ...transactions.filter(isNew)];
  return {
    partitions: partitions.map(
      ({ topic, partition, startOffset, endOffset, lastKnownEnd, lostAtStart, lostInGaps = 0, problem }) => {
        return { topic, partition, startOffset, endOffset, lastKnownEnd, lostAtStart, lostInGaps, problem };
      },
    ),
    transactions: [...new Map(all.map((each) => [JSON.stringify(each), each])).values()],
  };
}

/** Adds what an abandoned restore has found. Its uploads end beyond the lost offsets, so its own end is reported. */
function withLossesOf(now: RestoredPartition, then: RestoredPartition): RestoredPartition {
  if (then.problem === '') return now;
  return {
    ...now,
    endOffset: Math.max(now.startOffset, Math.min(now.endOffset, then.endOffset)),
    lastKnownEnd: Math.max(now.lastKnownEnd, then.lastKnownEnd),
    lostAtStart: Math.max(now.lostAtStart, then.lostAtStart),
    lostInGaps: Math.max(now.lostInGaps, then.lostInGaps ?? 0),
    problem: now.problem.includes(then.problem) ? now.problem : `${then.problem} ${now.problem}`.trim(),
  };
}

export function clusterReport(
  { clusterId, copiedMs }: ClusterSource,
  { topics, groups }: RestorePlan,
  losses: Losses,
  counts: SettingCounts,
  notes: readonly string[],
): RestoreReport {
  const lacksLedger = topics.some(({ partitions }) => partitions.some(endsWithoutLedger));
  return {
    clusterId,
    copiedMs,
    ...losses,
    groups: groups.map(({ group, offsets }) => ({ group, offsets: offsets.length, setBack: 0 })),
    ...counts,
    notes: lacksLedger ? [...notes, WITHOUT_LEDGER] : notes,
  };
}

const WITHOUT_LEDGER =
  'Release 0.2 did not record which transactions were open at the end of a copy. In partitions that it copied last and that have lost records, the last committed transactions may be incomplete.';

function lacksRecords({ endOffset, lastKnownEnd }: PlannedPartition): boolean {
  return endOffset < lastKnownEnd;
}

function endsWithoutLedger(planned: PlannedPartition): boolean {
  const { log } = planned;
  return (
    log !== undefined && log.startOffset < log.endOffset && log.manifest.ledger === undefined && lacksRecords(planned)
  );
}
