import { useState } from 'preact/hooks';
import { Button, ErrorNotice, Name, SearchBox } from '../../components/index.ts';
import { useSettled } from '../../load.ts';
import { asName } from './complete.ts';
import { columnsOf, loadColumns, useTables } from './tables.ts';

/** The tables beside the editor. What is clicked is written into the query. */
export function TableList({ onInsert }: { onInsert: (text: string) => void }) {
  const [filter, setFilter] = useState('');
  const { tables, moreCount, error, reload } = useTables(useSettled(filter));
  return (
    <aside class="sql-tables" aria-label="Tables">
      <SearchBox label="Filter tables" value={filter} onInput={setFilter} />
      {error !== undefined && tables === undefined && <ErrorNotice error={error} onRetry={reload} />}
      <div class="list">
        {tables?.map(({ name }) => (
          <TableItem key={name} name={name} onInsert={onInsert} />
        ))}
        {moreCount > 0 && <p class="hint">and {moreCount} more: filter them</p>}
        {tables?.length === 0 && <p class="hint">No table has this in its name.</p>}
      </div>
    </aside>
  );
}

function TableItem({ name, onInsert }: { name: string; onInsert: (text: string) => void }) {
  const columns = columnsOf.value.get(name);
  return (
    <details
      onToggle={(event) => {
        if (event.currentTarget.open) void loadColumns(name);
      }}
    >
      <summary aria-label={name}>
        <Name text={name} />
      </summary>
      <ul>
        {/__current"?$/.test(name) && <li class="hint">Only the current record of each key</li>}
        <li>
          <Button kind="quiet" onClick={() => onInsert(name)}>
            insert the name
          </Button>
        </li>
        {columns === undefined && <li class="hint">reading…</li>}
        {columns?.map((column) => (
          <li key={column.name}>
            <button type="button" class="quiet column" onClick={() => onInsert(asName(column.name))}>
              <span>{column.name}</span> <small>{column.data_type.toLowerCase().replace(/\(.*/, '')}</small>
            </button>
          </li>
        ))}
      </ul>
    </details>
  );
}
