import { useState } from 'preact/hooks';
import {
  Badge,
  Button,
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
import { go, href, place, pushQuery } from '../../navigation.ts';
import { RegisterDialog } from './register.tsx';
import { SettingsDialog } from './settings.tsx';
import { SOURCES, type SubjectRow, type SubjectsAnswer, TYPE_NAMES } from './types.ts';

const columns: readonly Column<SubjectRow>[] = [
  {
    title: 'Subject',
    sort: 'subject',
    isWide: true,
    cell: ({ subject }) => <Name text={subject} href={href(['schemas', subject])} />,
  },
  { title: 'Type', sort: 'type', cell: ({ type }) => TYPE_NAMES[type] },
  { title: 'Versions', sort: 'versions', isNumber: true, cell: ({ versions }) => formatCount(versions) },
  {
    title: 'Latest id',
    sort: 'id',
    isNumber: true,
    isMinor: true,
    hint: 'The id of the latest version, which serializers write into each record.',
    cell: ({ id }) => id,
  },
  {
    title: 'Compatibility',
    sort: 'compatibility',
    isMinor: true,
    cell: ({ compatibility, compatibilitySource }) => (
      <span title={SOURCES[compatibilitySource]}>
        {compatibilitySource === 'subject' ? <strong>{compatibility}</strong> : compatibility}
      </span>
    ),
  },
  {
    title: 'Mode',
    sort: 'mode',
    isMinor: true,
    hint: 'Empty: schemas can be registered.',
    cell: ({ mode }) => mode !== 'READWRITE' && <Badge tone="warn">{mode}</Badge>,
  },
  {
    title: 'Topic',
    sort: 'topic',
    isMinor: true,
    hint: 'The topic that uses the subject if its serializers keep to the default: TOPIC-key and TOPIC-value.',
    cell: ({ topic }) =>
      topic !== null && (
        <a class="clip topic" href={href(['topics', topic])} title={topic}>
          {topic}
        </a>
      ),
  },
];

export function SubjectList() {
  const { query } = place.value;
  const filter = useFilter();
  const [dialog, setDialog] = useState<'register' | 'settings'>();
  const type = query.get('type') ?? '';
  const isDeleted = query.get('deleted') === 'true';
  const { table, data, error, reload } = useList<SubjectRow, SubjectsAnswer>('_api/schemas/subjects', 'subjects', {
    type,
    deleted: isDeleted || undefined,
  });
  const isFiltered = filter.value !== '' || type !== '' || isDeleted;
  return (
    <Page
      title="Schemas"
      actions={
        <>
          {data !== undefined && (
            <Button needs="Write schemas" onClick={() => setDialog('settings')}>
              Compatibility: {data.compatibility}
            </Button>
          )}
          <Button kind="primary" needs="Write schemas" onClick={() => setDialog('register')}>
            Register schema
          </Button>
        </>
      }
    >
      <div class="bar">
        <SearchBox label="Filter by name" {...filter} />
        <select
          class="choice"
          aria-label="Type"
          value={type}
          onChange={(event) => pushQuery({ type: event.currentTarget.value })}
        >
          <option value="">All types</option>
          {Object.entries(TYPE_NAMES).map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
        <Checkbox
          label={`Deleted${data === undefined ? '' : ` (${formatCount(data.deletedCount)})`}`}
          checked={isDeleted}
          onChange={(value) => pushQuery({ deleted: value })}
        />
        <output>{data === undefined ? '' : formatCounted(data.total, 'subject')}</output>
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <Table
          label="Subjects"
          columns={columns}
          keyOf={({ subject }) => subject}
          defaultSort="subject"
          {...table}
          empty={
            isFiltered
              ? 'No subject matches.'
              : 'There are no schemas yet. Serializers register them here if schema.registry.url is the URL of this page.'
          }
        />
      )}
      {dialog === 'register' && (
        <RegisterDialog onDone={(subject) => go(['schemas', subject])} onClose={() => setDialog(undefined)} />
      )}
      {dialog === 'settings' && (
        <SettingsDialog
          compatibility={data?.compatibility ?? null}
          mode={data?.mode ?? null}
          onDone={reload}
          onClose={() => setDialog(undefined)}
        />
      )}
    </Page>
  );
}
