import { useState } from 'preact/hooks';
import { Field, Select } from '../../../components/index.ts';
import { timeZone } from '../../../preferences.ts';
import { type FindKind, kindOf } from '../../../query/syntax.ts';
import { typedText } from '../../../typed-text.ts';
import { recentFilters, rememberFilter } from './recent-filters.ts';
import { adjustView, changeView, find, findOf, type StartKind, startKind, type View, withFind } from './view.ts';

const STARTS: readonly (readonly [StartKind, string])[] = [
  ['newest', 'Newest first'],
  ['oldest', 'From the beginning'],
  ['time', 'From a time'],
  ['offset', 'From an offset'],
  ['live', 'Live'],
];
const HOUR_MS = 3_600_000;

export const FILTER_ID = 'record-filter';

/** Where the list begins, and which records it shows. */
export function Toolbar({ view, isSearchable }: { view: View; isSearchable: boolean }) {
  const kind = startKind(view.start);
  const filter = useFilter(view, isSearchable);
  // Each control also applies the text in Find, so that the list is what the whole bar says.
  const typed = withFind(filter.text.trim(), filter.kind);
  const adjust = (changes: Partial<View>): void => adjustView({ ...typed, ...changes });
  const choose = (chosen: StartKind): void => {
    const first = { time: `${new Date(Date.now() - HOUR_MS).toISOString().slice(0, 19)}Z`, offset: '0' };
    changeView({ ...typed, start: chosen === 'time' || chosen === 'offset' ? first[chosen] : chosen });
  };
  return (
    <div class="messages-bar">
      <Select label="Show" value={kind} options={STARTS} onChange={choose} />
      {kind === 'time' && <TimeField start={view.start} onChange={(start) => adjust({ start })} />}
      {kind === 'offset' && (
        <Field
          label="Offset"
          type="number"
          value={view.start}
          onInput={(start) => /^\d+$/.test(start) && adjust({ start })}
        />
      )}
      <Field
        label="Partitions"
        value={view.partitions}
        placeholder="all"
        onInput={(text) => adjust({ partitions: text.replace(/[^\d,-]/g, '') })}
      />
      <FilterField {...filter} />
    </div>
  );
}

/** A time input in the chosen zone. */
function TimeField({ start, onChange }: { start: string; onChange: (start: string) => void }) {
  const isUtc = timeZone.value === 'utc';
  const ms = Date.parse(start);
  const shift = isUtc ? 0 : new Date(ms).getTimezoneOffset() * 60_000;
  const value = Number.isNaN(ms) ? '' : new Date(ms - shift).toISOString().slice(0, 19);
  const change = (text: string): void => {
    const chosen = Date.parse(isUtc ? `${text}Z` : text);
    if (!Number.isNaN(chosen)) onChange(new Date(chosen).toISOString());
  };
  return <Field label={isUtc ? 'Time (UTC)' : 'Time'} type="datetime-local" value={value} onInput={change} />;
}

/** The text in Find. Its kind follows from what is typed, unless the user chooses one. */
function useFilter(view: View, isSearchable: boolean) {
  const applied = findOf(view);
  const [text, setText] = typedText('find', applied.text);
  const [chosen, setChosen] = useState<FindKind>();
  const isApplied = text.trim() === applied.text.trim();
  // A filter from the URL keeps its kind, whatever its text looks like.
  const kind = text !== '' && isApplied ? applied.kind : (chosen ?? kindOf(text, isSearchable));
  return { text, setText, kind, setChosen, isApplied };
}

/** One field for a text, a query and JavaScript. */
function FilterField({ text, setText, kind, setChosen, isApplied }: ReturnType<typeof useFilter>) {
  const apply = (wanted: FindKind): void => {
    rememberFilter(text.trim());
    find(text.trim(), wanted);
  };
  return (
    <form
      class="field filter"
      onSubmit={(event) => {
        event.preventDefault();
        apply(kind);
      }}
    >
      <label for={FILTER_ID}>
        Find <kbd>/</kbd>
      </label>
      <div class="filter-box">
        <input
          id={FILTER_ID}
          type="search"
          class="code"
          value={text}
          list={`${FILTER_ID}-recent`}
          placeholder="a text, status:failed or total > 100"
          title="A text in keys, values and headers, a query as in Search, or JavaScript such as value.name.startsWith('A')"
          spellcheck={false}
          autocomplete="off"
          onInput={(event) => {
            const { value } = event.currentTarget;
            setText(value);
            if (value === '') {
              setChosen(undefined);
              find('');
            }
          }}
          onKeyDown={(event) => event.key === 'Escape' && event.currentTarget.blur()}
        />
        {text !== '' && (
          <select
            class="kind"
            aria-label="Kind of filter"
            value={kind}
            onChange={(event) => {
              const wanted = event.currentTarget.value as FindKind;
              setChosen(wanted);
              apply(wanted);
            }}
          >
            <option value="search">Text</option>
            <option value="q">Query</option>
            <option value="filter">JavaScript</option>
          </select>
        )}
        <button type="submit" class={isApplied ? '' : 'primary'}>
          Find
        </button>
      </div>
      <datalist id={`${FILTER_ID}-recent`}>
        {recentFilters().map((each) => (
          <option key={each} value={each} />
        ))}
      </datalist>
    </form>
  );
}
