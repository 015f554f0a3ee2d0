import {
  Button,
  Caveats,
  Checkbox,
  type Column,
  ErrorNotice,
  Name,
  Page,
  SearchBox,
  Table,
} from '../../components/index.ts';
import { formatCount, formatCounted } from '../../format.ts';
import { useFilter, useList } from '../../list.ts';
import { href, place, pushQuery } from '../../navigation.ts';
import { Trend } from './trend.tsx';
import type { GroupRow, GroupsAnswer } from './types.ts';
import { lagText, ProblemBadge, StateBadge, stateText } from './words.tsx';

const EVERY_MS = 5_000;
const TYPES = [
  ['', 'All types'],
  ['classic', 'Classic'],
  ['consumer', 'Consumer (KIP-848)'],
  ['share', 'Share'],
  ['streams', 'Streams'],
] as const;

const columns: readonly Column<GroupRow>[] = [
  {
    title: 'Group',
    sort: 'group',
    isWide: true,
    cell: ({ group }) => <Name text={group} href={href(['groups', group])} />,
  },
  {
    title: 'Lag',
    sort: 'lag',
    isNumber: true,
    cell: ({ lag, unknownLagCount, topicCount }) => (topicCount === 0 ? '–' : lagText(lag, unknownLagCount)),
  },
  {
    title: 'Trend',
    sort: 'trend',
    isMinor: true,
    hint: 'By how many records a second the lag has changed in the last minute, and the last minutes as a line.',
    cell: ({ lags, lagPerSecond }) => <Trend lags={lags} perSecond={lagPerSecond} />,
  },
  {
    title: 'Problem',
    sort: 'problem',
    hint: 'Groups with an urgent problem come first, then those with the largest lag.',
    cell: (row) => <ProblemBadge group={row} />,
  },
  { title: 'State', sort: 'state', isMinor: true, cell: ({ state }) => <StateBadge state={state} /> },
  { title: 'Members', sort: 'members', isNumber: true, isMinor: true, cell: ({ members }) => formatCount(members) },
  { title: 'Topics', sort: 'topics', isMinor: true, cell: (row) => <Topics row={row} /> },
  {
    title: 'Type',
    sort: 'type',
    isExtra: true,
    cell: ({ type, protocolType }) =>
      ['consumer', 'share', 'streams', ''].includes(protocolType) ? type : `${type}, ${protocolType}`,
  },
  {
    title: 'Node',
    sort: 'coordinator',
    isNumber: true,
    isExtra: true,
    cell: ({ coordinator }) => coordinator,
  },
];

function Topics({ row: { topics, topicCount } }: { row: GroupRow }) {
  return (
    <span class="clip short">
      {topics.map((topic, index) => (
        <span key={topic}>
          {index > 0 && ', '}
          <a href={href(['topics', topic])}>{topic}</a>
        </span>
      ))}
      {topicCount > topics.length && ` and ${topicCount - topics.length} more`}
    </span>
  );
}

/** All groups: those that have stopped reading, then those with the largest lag. */
export function GroupList() {
  const { query } = place.value;
  const filter = useFilter();
  const chosen = Object.fromEntries(['state', 'type', 'topic', 'problems'].map((name) => [name, query.get(name)]));
  const { state, type, topic, problems } = chosen;
  const { table, data, error, reload } = useList<GroupRow, GroupsAnswer>('_api/groups', 'groups', chosen, EVERY_MS);
  const isFiltered = filter.value !== '' || Object.values(chosen).some(Boolean);
  const isComplete = data?.warnings.length === 0;
  const states = [...new Set([...(data?.states ?? []), ...(state ? [state] : [])])];
  return (
    <Page title="Groups">
      <div class="bar">
        <SearchBox label="Filter by group or topic" {...filter} />
        <Choice
          label="State"
          value={state ?? ''}
          options={[['', 'All states'], ...states.map((each) => [each, stateText(each)] as const)]}
          onChange={(value) => pushQuery({ state: value })}
        />
        <Choice label="Type" value={type ?? ''} options={TYPES} onChange={(value) => pushQuery({ type: value })} />
        {topic && <Button onClick={() => pushQuery({ topic: null })}>Topic {topic} ✕</Button>}
        <Checkbox
          label={`Only problems${!isComplete ? '' : ` (${formatCount(data.problems)})`}`}
          checked={problems === 'true'}
          onChange={(value) => pushQuery({ problems: value })}
        />
        <output>
          {data === undefined || (!isComplete && data.total === 0)
            ? ''
            : `${isComplete ? '' : 'at least '}${formatCounted(data.total, 'group')}`}
        </output>
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      <Caveats of={data} />
      {data !== undefined && (
        <Table
          label="Groups"
          columns={columns}
          keyOf={({ group }) => group}
          defaultSort="-problem"
          {...table}
          empty={
            !isComplete
              ? 'The groups cannot be listed completely now.'
              : isFiltered
                ? 'No group matches.'
                : 'There are no groups yet. A consumer with a group.id creates one when it starts.'
          }
        />
      )}
    </Page>
  );
}

/** A select that explains itself by its values, so that its label is for screen readers only. */
function Choice(props: {
  label: string;
  value: string;
  options: readonly (readonly [value: string, text: string])[];
  onChange: (value: string) => void;
}) {
  return (
    <select
      class="choice"
      aria-label={props.label}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value)}
    >
      {props.options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}
