import { may, mayChange } from '../../access.ts';
import { GrantFor } from '../../components/index.ts';
import { href } from '../../navigation.ts';
import type { Move } from './move-offsets.tsx';
import type { Finding, GroupDetails } from './types.ts';

const SIGNS = { bad: 'Problem', warn: 'Warning', plain: 'Note' };

/** The group's findings, most severe first, each with the next step. */
export function Findings({ group, onMove }: { group: GroupDetails; onMove: (move: Move) => void }) {
  const { findings, totalLag, unknownLagCount } = group;
  if (findings.length === 0) {
    return <p class="all-well">{totalLag === 0 && unknownLagCount === 0 ? 'No lag.' : 'Nothing looks wrong.'}</p>;
  }
  return (
    <ul class="findings" aria-label="What is wrong">
      {findings.map((finding) => (
        <li key={finding.text.replace(/\d/g, '')} class={finding.tone}>
          <strong>
            <span class="sign">{SIGNS[finding.tone]}</span> {finding.text}
          </strong>
          {finding.advice !== undefined && <p>{finding.advice}</p>}
          <GrantFor sentence={finding.advice ?? ''} />
          <NextSteps finding={finding} group={group} onMove={onMove} />
        </li>
      ))}
    </ul>
  );
}

function NextSteps({
  finding: { kind, partition, topic: linked },
  group,
  onMove,
}: {
  finding: Finding;
  group: GroupDetails;
  onMove: (move: Move) => void;
}) {
  if (linked !== undefined)
    return (
      <p class="next">
        <a href={href(['topics', linked])}>Show {linked}</a>
      </p>
    );
  if (partition === undefined) return null;
  const { topic, partition: index } = partition;
  const row = group.partitions.find((each) => each.topic === topic && each.partition === index);
  const next = row?.committed ?? null;
  return (
    <p class="next">
      {kind === 'open-transaction' && may('Describe any transactional id') && (
        <a href={href(['transactions'])}>Show open transactions</a>
      )}
      {next !== null && next < (row?.endOffset ?? 0) && ['crash-loop', 'stuck', 'paused'].includes(kind) && (
        <a href={href(['topics', topic], { partition: index, offset: next })}>
          Show the next record of {topic}-{index}
        </a>
      )}
      {/* A consumer that is merely silent may be slow or paused: skipping would lose a record for nothing. */}
      {kind === 'crash-loop' && mayChange('Read group') && (
        <button type="button" class="quiet" onClick={() => onMove({ to: 'shift', by: 1, topic, partition: index })}>
          Skip it, if the log names it
        </button>
      )}
    </p>
  );
}
