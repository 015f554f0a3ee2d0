import { useState } from 'preact/hooks';
import { Button, CopyButton, Dialog, Empty, Field, Timestamp } from '../../components/index.ts';
import { href } from '../../navigation.ts';
import { forget, history, type KnownQuery, save, saved } from './queries.ts';

export function SaveDialog({ query, onClose }: { query: string; onClose: () => void }) {
  const [name, setName] = useState('');
  const isKnown = saved.value.some((each) => each.name === name.trim());
  return (
    <Dialog title="Save the query" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (name.trim() === '') return;
          save(name.trim(), query);
          onClose();
        }}
      >
        <Field
          label="Name"
          value={name}
          onInput={setName}
          hint={
            isKnown
              ? 'It replaces the saved query of this name.'
              : 'It is kept in this browser. To share it, copy its link.'
          }
        />
        <div class="row">
          <Button type="submit" kind="primary" disabled={name.trim() === ''}>
            Save
          </Button>
          <CopyButton text={new URL(href(['sql'], { q: query }), location.href).href}>Copy the link</CopyButton>
        </div>
      </form>
    </Dialog>
  );
}

export function QueriesDialog({ onChoose, onClose }: { onChoose: (query: string) => void; onClose: () => void }) {
  return (
    <Dialog title="Queries" onClose={onClose} isWide>
      {saved.value.length + history.value.length === 0 && <Empty>Queries that were run or saved are here.</Empty>}
      <QueryList title="Saved" queries={saved.value} onChoose={onChoose} />
      <QueryList title="Recent" queries={history.value} onChoose={onChoose} />
    </Dialog>
  );
}

function QueryList(props: { title: string; queries: readonly KnownQuery[]; onChoose: (query: string) => void }) {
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
            <Button kind="quiet" label={`Forget ${each.name ?? 'this query'}`} onClick={() => forget(each)}>
              ✕
            </Button>
          </li>
        ))}
      </ul>
    </>
  );
}
