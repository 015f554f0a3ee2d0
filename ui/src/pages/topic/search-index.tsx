import { mayChange } from '../../access.ts';
import { ChangeDialog } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { withQuery } from '../../request.ts';
import type { TopicRow } from '../topics/types.ts';

const EVERY_MS = 4_000;

/** Whether a topic is searchable, and how far the index of this node is. */
export function SearchIndex({ topic, onCreate }: { topic: TopicRow; onCreate: () => void }) {
  if (topic.isSearchable) return <Progress name={topic.name} />;
  if (!mayChange('AlterConfigs topic')) return <>none</>;
  return (
    <>
      none,{' '}
      <button type="button" class="link" aria-label="Create a search index" onClick={onCreate}>
        create
      </button>
    </>
  );
}

function Progress({ name }: { name: string }) {
  const path = `_cat/indices/${encodeURIComponent(name)}?format=json`;
  const { data } = useLoad<readonly { readonly 'index.lag': string }[]>(path, { everyMs: EVERY_MS });
  if (data === undefined) return <>–</>;
  // A node indexes only its own replicas, and only if it keeps them on a disk.
  const lag = Number(data[0]?.['index.lag']);
  return (
    <a href={href(['search'], { topics: name })} title="Searches scan the records that the index does not have yet.">
      {Number.isNaN(lag) ? 'not on this node' : lag === 0 ? 'complete' : `${formatCount(lag)} behind`}
    </a>
  );
}

/** Turns the setting `searchable` on or off. */
export function ChangeSearchable({ topic: { name, isSearchable }, onClose }: { topic: TopicRow; onClose: () => void }) {
  return (
    <ChangeDialog
      title={isSearchable ? `Remove the search index of ${name}` : `Make ${name} searchable`}
      method="PATCH"
      path={withQuery('_api/settings', { type: 'topic', name })}
      body={{ searchable: String(!isSearchable) }}
      action={isSearchable ? 'Remove the index' : 'Make it searchable'}
      done={isSearchable ? `${name} has no search index` : `${name} is searchable`}
      onClose={onClose}
    />
  );
}
