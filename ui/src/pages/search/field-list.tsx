import { useEffect, useState } from 'preact/hooks';
import { Button, ErrorNotice, SearchBox } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { place, setQuery } from '../../navigation.ts';
import { pending, send } from '../../request.ts';
import { typedText } from '../../typed-text.ts';
import type { Columns } from '../topic/messages/use-columns.ts';
import { type FrequentValue, valuesIn, valuesRequest, withValue } from './frequent-values.ts';
import { searchPath } from './use-search.ts';

/** A longer list can be filtered by name. */
const SHORT_LIST = 15;
const SHOWN_MAX = 200;
/** The values of a field at first, and on request. */
const [FEW_VALUES, MANY_VALUES] = [6, 100];

interface Scope {
  readonly topics: string;
  /** The options of the search that decide which records match. */
  readonly matching: object;
  readonly onQuery: (text: string) => void;
}

interface FieldListProps extends Scope {
  /** Full names, by the names in queries. */
  readonly fields: ReadonlyMap<string, string>;
  readonly columns: Columns;
}

/** The fields of the hits. Each can be a column, and opens to its most frequent values. */
export function FieldList({ fields, columns, ...scope }: FieldListProps) {
  const [typed, setTyped] = useState('');
  const open = place.value.query.get('field');
  const [isShown] = useState(() => open !== null || matchMedia('(min-width: 1001px)').matches);
  const all = [...new Set([...fields.keys(), ...columns.names])];
  const names = all.filter((name) => name.toLowerCase().includes(typed.trim().toLowerCase()));
  return (
    <details class="field-list" open={isShown}>
      <summary>Fields and columns</summary>
      {place.value.query.has('columns') && (
        <Button kind="quiet" onClick={() => setQuery({ columns: null })}>
          Reset the columns
        </Button>
      )}
      {all.length > SHORT_LIST && <SearchBox label="Filter fields" value={typed} onInput={setTyped} />}
      <ul aria-label="Fields">
        {names.slice(0, SHOWN_MAX).map((name) => (
          <li key={name}>
            <div class="field-line">
              <input
                type="checkbox"
                aria-label={`Column ${name}`}
                title="Show as a column"
                checked={columns.names.includes(name)}
                onChange={() => columns.toggle(name)}
              />
              <button
                type="button"
                aria-expanded={open === name}
                title={name}
                onClick={() => setQuery({ field: open === name ? null : name })}
              >
                {name}
              </button>
            </div>
            {open === name && <Values name={name} fullName={fields.get(name) ?? name} {...scope} />}
          </li>
        ))}
      </ul>
      {names.length > SHOWN_MAX && <p class="muted">Type a name to see the other fields.</p>}
    </details>
  );
}

interface Counted {
  readonly values: readonly FrequentValue[];
  readonly total: number;
  readonly isPartial: boolean;
  readonly hasMore: boolean;
}

async function count(topics: string, body: string, signal: AbortSignal): Promise<Counted> {
  pending.value++;
  try {
    const content = { type: 'application/json', data: body };
    const text = await (await send(searchPath(topics), { method: 'POST', content, signal })).text();
    const { hits, aggregations } = JSON.parse(text) as {
      hits: { total: { value: number; relation: string } };
      aggregations?: { values: { sum_other_doc_count: number } };
    };
    const hasMore = (aggregations?.values.sum_other_doc_count ?? 0) > 0;
    return { values: valuesIn(text), total: hits.total.value, isPartial: hits.total.relation !== 'eq', hasMore };
  } finally {
    pending.value--;
  }
}

function Values({
  name,
  fullName,
  topics,
  matching,
  onQuery,
}: Scope & { readonly name: string; readonly fullName: string }) {
  const [counted, setCounted] = useState<Counted | Error>();
  const [size, setSize] = useState(FEW_VALUES);
  const body = JSON.stringify(valuesRequest(matching, fullName, size));
  useEffect(() => {
    const controller = new AbortController();
    setCounted(undefined);
    count(topics, body, controller.signal).then(
      setCounted,
      (error: Error) => controller.signal.aborted || setCounted(error),
    );
    return () => controller.abort();
  }, [topics, body]);
  if (counted === undefined) return <p class="muted">Counting…</p>;
  if (counted instanceof Error) return <ErrorNotice error={counted} />;
  const narrow = (text: string, operator: '==' | '!=') => () =>
    onQuery(withValue(typedText('q', place.value.query.get('q') ?? '')[0], name, text, operator));
  return (
    <>
      <ul class="frequent-values" aria-label={`Most frequent values of ${name}`}>
        {counted.values.map(({ text, count }) => (
          <li key={text}>
            <button
              type="button"
              class="only"
              title={`Only ${text}`}
              style={{ '--share': `${(100 * count) / counted.total}%` }}
              onClick={narrow(text, '==')}
            >
              <span class="code">{text === '' ? '""' : text}</span> <span>{formatCount(count)}</span>
            </button>
            <Button kind="quiet" label={`Without ${text}`} onClick={narrow(text, '!=')}>
              −
            </Button>
          </li>
        ))}
      </ul>
      {counted.hasMore &&
        (size === FEW_VALUES ? (
          <Button kind="quiet" onClick={() => setSize(MANY_VALUES)}>
            More values
          </Button>
        ) : (
          <p class="muted">Rarer values are left out.</p>
        ))}
      {counted.values.length === 0 && <p class="muted">No match has a value here.</p>}
      {counted.isPartial && <p class="muted">Counted in only a part of the records.</p>}
    </>
  );
}
