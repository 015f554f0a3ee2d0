import { Button, Dialog, Empty, Timestamp } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import type { QueryList as SavedList } from '../queries/types.ts';
import { forget, history, type KnownQuery, saved } from './queries.ts';

export function QueriesDialog({ onChoose, onClose }: { onChoose: (query: string) => void; onClose: () => void }) {
  const views = (useLoad<SavedList>('_api/queries').data?.queries ?? []).flatMap(
    ({ name, definition: { sql }, savedMs }) => (sql === undefined ? [] : { name, query: sql, at: savedMs }),
  );
  return (
    <Dialog title="Queries" onClose={onClose} isWide>
      {views.length + saved.value.length + history.value.length === 0 && (
        <Empty>Queries that were run or saved are here.</Empty>
      )}
      <QueryList title="Saved" queries={views} onChoose={onChoose} isShared />
      <QueryList title="Only in this browser" queries={saved.value} onChoose={onChoose} />
      <QueryList title="Recent" queries={history.value} onChoose={onChoose} />
    </Dialog>
  );
}

function QueryList(props: {
  title: string;
  queries: readonly KnownQuery[];
  onChoose: (query: string) => void;
  isShared?: boolean;
}) {
  if (props.queries.length === 0) return null;
  return (
    <>
      <h3>{props.title}</h3>
      <ul class="known-queries">
        {props.queries.map((each) => (
          <li key={`${each.name}\n${each.query}`}>
            <button type="button" onClick={() => props.onChoose(each.query)}>
              <span>{each.name ?? <Timestamp ms={each.at} />}</span>
              <code>{each.query}</code>
            </button>
            {!props.isShared && (
              <Button kind="quiet" label={`Forget ${each.name ?? 'this query'}`} onClick={() => forget(each)}>
                ✕
              </Button>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}
