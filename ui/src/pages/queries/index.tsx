import { useState } from 'preact/hooks';
import {
  Age,
  Badge,
  Button,
  type Column,
  Dialog,
  ErrorNotice,
  LinkButton,
  Menu,
  Name,
  Notice,
  Page,
  Section,
  Table,
  Timestamp,
  toast,
} from '../../components/index.ts';
import { formatCounted } from '../../format.ts';
import { refresh, useLoad } from '../../load.ts';
import { href, place } from '../../navigation.ts';
import { type RequestOptions, request } from '../../request.ts';
import { AlertPreview } from './alert-preview.tsx';
import { SaveDialog } from './save-dialog.tsx';
import { conditionOf, type Definition, groupText, type ListedQuery, type QueryList, queryPath } from './types.ts';

const EVERY_MS = 3_000;
const TONES = { new: 'plain', ok: 'good', pending: 'warn', firing: 'bad', error: 'bad' } as const;
const MUTES = [
  ['1h', 'For an hour'],
  ['8h', 'For 8 hours'],
  ['1d', 'For a day'],
  ['7d', 'For a week'],
] as const;

const columns: readonly Column<ListedQuery>[] = [
  {
    title: 'Name',
    sort: 'name',
    value: ({ name }) => name,
    cell: ({ name }) => <Name text={name} href={href(['queries'], { name })} />,
  },
  {
    title: 'State',
    sort: 'state',
    value: ({ state }) => state ?? '',
    cell: ({ state, mutedUntilMs }) => (
      <>
        {state !== null && <Badge tone={TONES[state]}>{state}</Badge>} {mutedUntilMs !== null && <Badge>muted</Badge>}
      </>
    ),
  },
  { title: 'Use', isWide: true, cell: ({ definition }) => purposeOf(definition) },
  { title: 'Last run', isMinor: true, cell: ({ lastRunMs }) => <Age ms={lastRunMs} /> },
  { title: 'Owner', isMinor: true, cell: ({ owner }) => owner },
];

/** Views, saved searches, schedules and alerts. The URL parameter `name` opens one. */
export default function Queries() {
  const { data, error, reload } = useLoad<QueryList>('_api/queries', { everyMs: EVERY_MS });
  const name = place.value.query.get('name');
  const chosen = data?.queries.find((each) => each.name === name);
  return (
    <Page title="Saved queries">
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && name !== null && chosen === undefined && <Notice>There is no saved query {name}.</Notice>}
      {data?.queries.map((query) => (
        <Problems key={query.name} query={query} />
      ))}
      {chosen !== undefined && <Details key={chosen.name} query={chosen} />}
      {data !== undefined && (
        <Table
          label="Saved queries"
          columns={columns}
          rows={data.queries}
          keyOf={(row) => row.name}
          empty="Search and SQL have the buttons “Save” and “Alert on this”."
        />
      )}
    </Page>
  );
}

function Problems({ query: { name, error, undelivered } }: { query: ListedQuery }) {
  return (
    <>
      {error !== null && <Notice tone="bad">{`${name} fails: ${error}`}</Notice>}
      {undelivered.map(
        ({ receiver, waiting, error: why }) =>
          why !== null && (
            <Notice key={receiver} tone="bad">
              {`${name} cannot notify ${receiver}: ${why}. Waiting: ${formatCounted(waiting, 'notification')}.`}
            </Notice>
          ),
      )}
    </>
  );
}

function Details({ query }: { query: ListedQuery }) {
  const { name, definition, state, groups, warnings, mutedUntilMs, mayChange } = query;
  const { sql, topics, search, window, description, into } = definition;
  const [dialog, setDialog] = useState<'edit' | 'delete'>();
  const close = (): void => {
    setDialog(undefined);
    refresh();
  };
  const change = (path: string, options: RequestOptions): Promise<void> =>
    request(path, options).then(close, (error: Error) => toast(error.message, 'bad'));
  const mute = (time: string) => () => change(`${queryPath(name)}/mute`, { method: 'POST', body: { for: time } });
  const opened =
    sql === undefined
      ? href(['search'], { topics, q: search, from: window && `now-${window}` })
      : href(['sql'], { q: sql });
  const actions = (
    <>
      <LinkButton to={opened}>Run</LinkButton>
      {mayChange && mutedUntilMs !== null && (
        <Button needs={[]} onClick={mute('0s')}>
          Unmute
        </Button>
      )}
      {mayChange && state !== null && (
        <Menu title="Mute" needs={[]} items={MUTES.map(([time, title]) => ({ title, onClick: mute(time) }))} />
      )}
      {mayChange && (
        <>
          <Button needs={[]} onClick={() => setDialog('edit')}>
            Edit
          </Button>
          <Button needs={[]} kind="danger" onClick={() => setDialog('delete')}>
            Delete
          </Button>
        </>
      )}
    </>
  );
  return (
    <Section title={name} actions={actions}>
      {description !== undefined && <p>{description}</p>}
      <pre class="saved-text">{sql ?? `${topics}: ${search || 'all records'}`}</pre>
      <p>
        {purposeOf(definition)}. {into !== undefined && <a href={href(['topics', into])}>Open {into}</a>}{' '}
        {mutedUntilMs !== null && (
          <>
            Muted until <Timestamp ms={mutedUntilMs} />.
          </>
        )}
      </p>
      {warnings.map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
      {groups.map(({ labels, state: own, value, sinceMs, lines = [] }) => (
        <div key={groupText(labels)}>
          <Badge tone={TONES[own]}>{own}</Badge> <strong>{groupText(labels)}</strong> with {value ?? 'no value'}, since{' '}
          <Age ms={sinceMs} />
          {lines.length > 0 && <pre class="saved-text">{lines.join('\n')}</pre>}
        </div>
      ))}
      {sql === undefined && conditionOf(definition) !== undefined && <AlertPreview definition={definition} />}
      {dialog === 'edit' && <SaveDialog name={name} definition={definition} onClose={close} />}
      {dialog === 'delete' && (
        <Dialog title={`Delete ${name}`} onClose={close}>
          <p>Queries that use it as a view will fail. The records that it has written stay.</p>
          <Button kind="danger" onClick={() => change(queryPath(name), { method: 'DELETE' })}>
            Delete
          </Button>
        </Dialog>
      )}
    </Section>
  );
}

function purposeOf(definition: Definition): string {
  const { sql, every, window, newRecords, above, below, by, into, notify } = definition;
  if (every === undefined) return sql === undefined ? 'Search' : 'View';
  const condition = conditionOf(definition);
  const parts = [
    condition === undefined ? `Into ${into}` : `Alert if ${condition} ${above ?? below ?? ''}`.trim(),
    by && `for each ${by.join(', ')}`,
    window ? `over the last ${window}` : newRecords && 'over the new records',
    `every ${every}`,
    notify && `notifies ${notify.join(', ')}`,
  ];
  return parts.filter(Boolean).join(', ');
}
