import { useState } from 'preact/hooks';
import { may, mayChange } from '../../access.ts';
import { bootstrapOption } from '../../bootstrap.ts';
import {
  Age,
  Badge,
  Button,
  Checkbox,
  type Column,
  ErrorNotice,
  Name,
  Page,
  Refusal,
  SearchBox,
  Table,
} from '../../components/index.ts';
import { formatBytes, formatCount, formatCounted, formatRate, formatTotal } from '../../format.ts';
import { useFilter, useList } from '../../list.ts';
import { href, place, pushQuery, setQuery } from '../../navigation.ts';
import { lagText } from '../group/words.tsx';
import { CreateTopic } from './create-topic.tsx';
import { retentionText } from './retention.ts';
import { SizeOnDisk } from './size.tsx';
import type { TopicRow } from './types.ts';

const EVERY_MS = 4_000;
/** Delay of the first reload, since rates need a second sample of the offsets. */
const FIRST_MS = 1_500;

const remoteSize: Column<TopicRow> = {
  title: 'In store',
  sort: 'remoteSizeBytes',
  isNumber: true,
  hint: 'What the object store has. Records may be there and on the disks.',
  cell: (topic) => (topic.remoteSizeBytes === null ? '' : formatTotal(topic, 'remoteSizeBytes', formatBytes)),
};

const columns: readonly Column<TopicRow>[] = [
  { title: 'Name', sort: 'name', isWide: true, cell: (topic) => <NameAndState topic={topic} /> },
  {
    title: 'Records/s',
    sort: 'messagesPerSecond',
    isNumber: true,
    cell: (topic) => formatTotal(topic, 'messagesPerSecond', formatRate),
  },
  {
    title: 'Bytes/s',
    sort: 'bytesPerSecond',
    isNumber: true,
    isExtra: true,
    cell: (topic) => formatTotal(topic, 'bytesPerSecond', formatBytes),
  },
  { title: 'Records', sort: 'records', isNumber: true, isMinor: true, cell: (topic) => formatTotal(topic, 'records') },
  { title: 'On disk', sort: 'sizeBytes', isNumber: true, cell: (topic) => <SizeOnDisk topic={topic} /> },
  {
    title: 'Partitions',
    sort: 'partitions',
    isNumber: true,
    isMinor: true,
    cell: ({ partitions }) => formatCount(partitions),
  },
  { title: 'Replicas', isNumber: true, isMinor: true, cell: ({ replicas }) => replicas },
  {
    title: 'Last record',
    sort: 'lastWriteMs',
    isMinor: true,
    hint: 'When the newest record was written.',
    cell: ({ lastWriteMs }) => <Age ms={lastWriteMs} />,
  },
  { title: 'Retention', isMinor: true, cell: retentionText },
  {
    title: 'Groups',
    sort: 'groups',
    isNumber: true,
    isExtra: true,
    cell: (topic) => formatTotal(topic, 'groups', (count) => (count ? String(count) : '')),
  },
  {
    title: 'Largest lag',
    sort: 'lagMax',
    isNumber: true,
    isMinor: true,
    hint: 'Records that the group furthest behind has not read yet.',
    cell: (topic) => <Lag topic={topic} />,
  },
];

/** The columns, plus the size in the object store. */
const tieredColumns = columns.flatMap((column) => (column.sort === 'sizeBytes' ? [column, remoteSize] : [column]));

function NameAndState({ topic }: { topic: TopicRow }) {
  return (
    <>
      <Name text={topic.name} href={href(['topics', topic.name])} />
      {topic.isSearchable && <Badge>searchable</Badge>}
      {topic.isTiered === true && <Badge>tiered</Badge>}
      {topic.leaderless > 0 && <Badge tone="bad">{topic.leaderless} without leader</Badge>}
      {topic.underReplicated > 0 && <Badge tone="warn">{topic.underReplicated} under-replicated</Badge>}
      {topic.link !== null && <Badge>copy</Badge>}
      {topic.isInternal && <Badge>internal</Badge>}
    </>
  );
}

function Lag({ topic }: { topic: TopicRow }) {
  const isPartial = topic.incomplete.includes('lagMax');
  if (topic.lagGroup === null) return isPartial ? <>unknown</> : null;
  return (
    <a href={href(['groups', topic.lagGroup])} title={`group ${topic.lagGroup}`}>
      {lagText(topic.lagMax, Number(isPartial))}
    </a>
  );
}

export function TopicList() {
  const { query } = place.value;
  const [internal, problems] = [query.get('internal') === 'true', query.get('problems') === 'true'];
  const filter = useFilter();
  const [everyMs, setEveryMs] = useState(FIRST_MS);
  const { table, data, error, reload } = useList<TopicRow>('_api/topics', 'topics', { internal, problems }, everyMs);
  if (everyMs === FIRST_MS && table.rows.some(({ messagesPerSecond }) => messagesPerSecond !== null))
    setEveryMs(EVERY_MS);
  const isFiltered = filter.value !== '' || problems;
  return (
    <Page
      title="Topics"
      actions={
        <Button kind="primary" needs="Create any topic" onClick={() => setQuery({ create: true })}>
          Create topic
        </Button>
      }
    >
      {!may('Describe any topic') && !mayChange('Create any topic') ? (
        <Refusal lacks="Read any topic" />
      ) : (
        <>
          <div class="bar">
            <SearchBox label="Filter by name" {...filter} />
            <Checkbox
              label="Only with problems"
              checked={problems}
              onChange={(value) => pushQuery({ problems: value })}
            />
            <Checkbox label="Internal topics" checked={internal} onChange={(value) => pushQuery({ internal: value })} />
            <output>{data === undefined ? '' : formatCounted(data.total, 'topic')}</output>
          </div>
          {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
          {data !== undefined && (
            <Table
              label="Topics"
              columns={table.rows.some(({ remoteSizeBytes }) => remoteSizeBytes !== null) ? tieredColumns : columns}
              keyOf={({ name }) => name}
              {...table}
              empty={isFiltered ? 'No topic matches.' : <NoTopics />}
            />
          )}
        </>
      )}
      {query.get('create') === 'true' && <CreateTopic onClose={() => setQuery({ create: null })} />}
    </Page>
  );
}

function NoTopics() {
  if (!mayChange('Create any topic')) return <p>There are no topics that you may see.</p>;
  return (
    <>
      <p>There are no topics yet.</p>
      <p>
        Create one here, or send a record, which creates its topic:{' '}
        <code>echo hello | chronik produce first{bootstrapOption(location)}</code>
      </p>
    </>
  );
}
