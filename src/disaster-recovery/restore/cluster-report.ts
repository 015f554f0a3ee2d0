// The last stage of a restore or drill: the report, and the result that follows from its findings. Pure.
import type { RestoreStep } from '../../cluster/index.ts';
import { type Finding, finding, verdictOf } from '../../recovery-points/index.ts';
import { omittedSettingNotes } from '../snapshots/secret-settings.ts';
import { lacksRecords } from './losses.ts';
import type { ClusterPlan } from './plan-cluster.ts';
import type { PlannedPartition } from './restore-plan.ts';
import { countSettings } from './restore-settings.ts';

const MESSAGES = { complete: 'restored', damaged: 'restored what is usable', unfinished: 'not everything is restored' };

/** The last step. `more`: what was found beside the plan. */
export function reportStep(
  { survey, topics, groups, losses, ...plan }: ClusterPlan,
  more: readonly Finding[],
): RestoreStep {
  const { lost, point } = survey;
  const all = [...plan.findings, ...more, ...omittedSettingNotes(lost.metadata)];
  for (const { topic, partition, lostAtStart, lostInGaps } of losses.partitions) {
    if (lostAtStart + lostInGaps > 0)
      all.push(
        finding(
          'damage',
          `${topic}-${partition} lacks ${lostAtStart + lostInGaps} offsets whose objects are missing or damaged.`,
        ),
      );
  }
  if (topics.some(({ partitions }) => partitions.some(endsWithoutLedger))) all.push(finding('note', WITHOUT_LEDGER));
  const findings = [
    ...new Map(all.map(({ severity, text, kind }) => [text, { severity, text, ...(kind && { kind }) }])).values(),
  ];
  const shares = Map.groupBy(
    topics.flatMap((topic) => topic.shares),
    ({ group }) => group,
  );
  const report = {
    clusterId: lost.clusterId,
    copiedMs: lost.copiedMs,
    point: point.id,
    pointMs: point.timeMs,
    ...losses,
    groups: [...groups.map(({ group, offsets }) => [group, offsets] as const), ...shares].map(
      ([group, { length }]) => ({ group, offsets: length, setBack: 0 }),
    ),
    ...countSettings(lost.metadata),
    notes: findings.map(({ text }) => text),
    findings,
  };
  const verdict = verdictOf(findings);
  // The command exits with 1 if the last step leaves work undone.
  return { message: MESSAGES[verdict], done: 1, total: verdict === 'complete' ? 1 : 2, report };
}

const WITHOUT_LEDGER =
  'Release 0.2 did not record which transactions were open at the end of a copy. In partitions that it copied last and that have lost records, the last committed transactions may be incomplete.';

function endsWithoutLedger(planned: PlannedPartition): boolean {
  const { log } = planned;
  return (
    log !== undefined && log.startOffset < log.endOffset && log.manifest.ledger === undefined && lacksRecords(planned)
  );
}
