import type { ComponentChildren } from 'preact';
import { Section } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import type { LinkDetails } from './types.ts';

type Problem = LinkDetails['warnings']['items'][number];
type Loss = LinkDetails['losses']['items'][number];

/** Labels for the problem kinds whose names are not self-explanatory. */
const SIGNS: Readonly<Record<string, string>> = {
  'late-writes': 'late writes',
  held: 'held group',
  diverged: 'diverged group',
  option: 'off',
};

interface ListProps<Item> {
  readonly title: string;
  readonly list: { readonly total: number; readonly items: readonly Item[] };
  readonly tone: 'bad' | 'warn' | 'plain';
  readonly show: (item: Item) => readonly [sign: string, subject: string, text: ComponentChildren];
}

/** Renders nothing for an empty list. */
function List<Item>({ title, list: { total, items }, tone, show }: ListProps<Item>) {
  if (total === 0) return null;
  return (
    <Section title={title}>
      <ul class="findings link-findings" aria-label={title}>
        {items.map(show).map(([sign, subject, text], at) => (
          <li key={at} class={tone}>
            <strong>
              <span class="sign">{sign}</span> {subject}
            </strong>
            <p>{text}</p>
          </li>
        ))}
      </ul>
      {total > items.length && (
        <p class="hint">
          And {formatCount(total - items.length)} more: <code>chronik link status</code> lists all.
        </p>
      )}
    </Section>
  );
}

function showProblem({ kind, subject, message }: Problem) {
  return [SIGNS[kind] ?? kind, subject, message] as const;
}

function showLoss({ topic, partition, endOffset, records, splitOffsets, stop }: Loss) {
  const lacking =
    records === null ? 'The end at the source is not known.' : `Missing records: ${formatCount(records)}.`;
  const split = ` Committed transactions may lack records; their first offsets: ${splitOffsets.join(', ')}.`;
  const stopped =
    stop === null
      ? ''
      : ` It had stopped at offset ${stop.offset} (${stop.reason}): the source may have other records.`;
  const text = `The copy ended at offset ${endOffset}.${stopped} ${lacking}${splitOffsets.length > 0 ? split : ''}`;
  return ['missing', `${topic}-${partition}`, text] as const;
}

/** Everything that needs attention, the worst first. */
export function Findings({ link }: { link: LinkDetails }) {
  return (
    <>
      <List
        title="Stopped partitions"
        list={link.stops}
        tone="bad"
        show={({ topic, partition, offset, reason, message }) => [
          reason ?? 'stopped',
          `${topic}-${partition} at offset ${offset}`,
          message,
        ]}
      />
      <List title="Missing since copying ended" list={link.losses} tone="bad" show={showLoss} />
      <List title="Warnings" list={link.warnings} tone="warn" show={showProblem} />
    </>
  );
}

export function NotCopied({ link }: { link: LinkDetails }) {
  return <List title="Not copied" list={link.notCopied} tone="plain" show={showProblem} />;
}
