import { useEffect } from 'preact/hooks';
import { type Column, Name, Section, Table } from '../../components/index.ts';
import { formatBytes, formatRate, formatTotal } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import type { GroupRow, GroupsAnswer } from '../group/types.ts';
import { lagText, ProblemBadge, StateBadge } from '../group/words.tsx';

const EVERY_MS = 5_000;
/** The server has rates about a second after the first request. */
const RATES_MS = 1_200;

interface Topic {
  readonly name: string;
  readonly messagesPerSecond: number | null;
  readonly sizeBytes: number | null;
  readonly remoteSizeBytes: number | null;
  readonly incomplete: readonly string[];
}

const topicColumns: readonly Column<Topic>[] = [
  { title: 'Topic', isWide: true, cell: ({ name }) => <Name text={name} href={href(['topics', name])} /> },
  {
    title: 'Records/s',
    cell: (topic) =>
      formatTotal(topic, 'messagesPerSecond', (rate) => (rate === null ? 'measuring…' : formatRate(rate))),
    isNumber: true,
  },
  {
    title: 'On disk',
    cell: (topic) =>
      `${formatTotal(topic, 'sizeBytes', formatBytes)}${topic.remoteSizeBytes ? `, ${formatTotal(topic, 'remoteSizeBytes', formatBytes)} in store` : ''}`,
    isNumber: true,
  },
];

/** The busiest topics or, without traffic, those with the newest records. */
export function BusyTopics() {
  const { data, reload } = useLoad<{ topics: Topic[] }>('_api/topics?sort=-messagesPerSecond,-lastWriteMs&limit=5', {
    everyMs: EVERY_MS,
  });
  useEffect(() => {
    if (data?.topics[0]?.messagesPerSecond !== null || data.topics[0].incomplete.includes('messagesPerSecond'))
      return undefined;
    const timer = setTimeout(reload, RATES_MS);
    return () => clearTimeout(timer);
  }, [data]);
  return (
    <Section title="Busiest topics" actions={<a href={href(['topics'])}>All topics</a>}>
      <Table label="Busiest topics" columns={topicColumns} rows={data?.topics ?? []} keyOf={({ name }) => name} />
    </Section>
  );
}

const groupColumns: readonly Column<GroupRow>[] = [
  { title: 'Group', isWide: true, cell: ({ group }) => <Name text={group} href={href(['groups', group])} /> },
  {
    title: 'Lag',
    cell: ({ lag, unknownLagCount, topicCount }) => (topicCount === 0 ? '–' : lagText(lag, unknownLagCount)),
    isNumber: true,
  },
  {
    title: 'State',
    cell: (row) => (row.problem === null ? <StateBadge state={row.state} /> : <ProblemBadge group={row} />),
  },
];

export function WaitingGroups() {
  const { data } = useLoad<GroupsAnswer>('_api/groups?sort=-lag&limit=5', { everyMs: EVERY_MS });
  return (
    <Section title="Groups furthest behind" actions={<a href={href(['groups'])}>All groups</a>}>
      <Table
        label="Groups furthest behind"
        columns={groupColumns}
        rows={data?.groups ?? []}
        keyOf={({ group }) => group}
        empty={
          data === undefined
            ? 'Loading…'
            : data.warnings.length > 0
              ? 'The groups cannot be listed now.'
              : 'No consumer group has read anything yet.'
        }
      />
    </Section>
  );
}
