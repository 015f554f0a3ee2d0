import { bootstrapOption } from '../../bootstrap.ts';
import { type Column, ErrorNotice, Name, Page, Table } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href, place } from '../../navigation.ts';
import { figureColumns, State } from './figures.tsx';
import { Link } from './link.tsx';
import type { LinkRow } from './types.ts';

const EVERY_MS = 4_000;

const columns: readonly Column<LinkRow>[] = [
  { title: 'Name', isWide: true, cell: ({ name }) => <Name text={name} href={href(['links', name])} /> },
  { title: 'State', cell: (link) => <State of={link} /> },
  { title: 'Source', isMinor: true, cell: ({ source }) => <span title={source.join(', ')}>{source[0]}</span> },
  { title: 'Topics', isNumber: true, isMinor: true, cell: ({ topicCount }) => formatCount(topicCount) },
  ...figureColumns(false),
  {
    title: 'Warnings',
    isNumber: true,
    isMinor: true,
    hint: 'Also settings, ACLs and users that are not copied.',
    cell: ({ problems }) => problems || '',
  },
];

/** The list of links, or the link in the URL. */
export default function Links() {
  const name = place.value.path[1];
  return name === undefined ? <LinkList /> : <Link key={name} name={name} />;
}

function LinkList() {
  const { data, error, reload } = useLoad<{ links: readonly LinkRow[] }>('_api/links', { everyMs: EVERY_MS });
  return (
    <Page title="Links">
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <Table label="Links" columns={columns} rows={data.links} keyOf={({ name }) => name} empty={<NoLinks />} />
      )}
    </Page>
  );
}

function NoLinks() {
  return (
    <>
      <p>
        There are no links. A link copies topics from another cluster with the same offsets, to move or as a standby.
      </p>
      <p>
        Create one with{' '}
        <code>chronik link create move --from HOST:PORT --topics 'shop.*'{bootstrapOption(location)}</code>
      </p>
    </>
  );
}
