import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button, HeldQuery, Notice, Page } from '../../components/index.ts';
import { formatBytes, formatCount } from '../../format.ts';
import { useSettled } from '../../load.ts';
import { place, pushQuery } from '../../navigation.ts';
import { submitQuery, typedText } from '../../typed-text.ts';
import { SaveButtons } from '../queries/save-dialog.tsx';
import { Editor, insertText } from './editor.tsx';
import { ExampleList } from './example-list.tsx';
import { remember } from './queries.ts';
import { QueriesDialog } from './query-dialogs.tsx';
import { Results } from './results.tsx';
import { type Problem, type Progress, useRun } from './run.ts';
import { TableList } from './table-list.tsx';
import { columnsOf, forgetColumns, loadColumns, useTables } from './tables.ts';

/** The SQL page. The URL parameter `q` holds the query whose result is shown. */
export default function Sql() {
  const { isHeld } = place.value;
  const asked = place.value.query.get('q') ?? '';
  const [text, setText] = typedText('q', asked);
  const allowsPartial = place.value.query.has('partial');
  const [dialog, setDialog] = useState<'queries'>();
  const field = useRef<HTMLTextAreaElement>(null);
  const { run, isRunning, stop } = useRun(isHeld ? '' : asked, allowsPartial);
  const listed = useTables('').tables;
  const tables = useMemo(() => listed?.map(({ name }) => name) ?? [], [listed]);
  useEffect(forgetColumns, []);
  const used = useUsedTables(text, tables, isRunning);
  const columns = new Map(used.map((name) => [name, columnsOf.value.get(name) ?? []]));

  const ask = (query = text): void => {
    if (query.trim() === '') return;
    remember(query.trim());
    submitQuery({ q: query, ...(query !== asked && { sort: null, partial: null }) });
  };
  const choose = (query: string): void => {
    setDialog(undefined);
    ask(query);
  };

  const actions = (
    <>
      <Button onClick={() => setDialog('queries')}>Queries</Button>
      <SaveButtons definition={text.trim() === '' ? undefined : { sql: text.trim() }} />
    </>
  );
  return (
    <Page title="SQL" actions={actions}>
      <div class="sql">
        <div class="sql-main">
          <Editor field={field} value={text} onInput={setText} onRun={ask} tables={tables} columns={columns} />
          <div class="actions sql-run">
            {isRunning ? (
              <Button kind="danger" onClick={stop}>
                Stop
              </Button>
            ) : (
              <Button kind="primary" onClick={() => ask()} disabled={text.trim() === ''}>
                Run
              </Button>
            )}
            {isRunning ? <Reading progress={run?.progress} /> : <span class="hint">Ctrl + Enter</span>}
            {run !== undefined && text.trim() !== run.query.trim() && (
              <span class="hint">The result is that of the query before your changes.</span>
            )}
          </div>
          {asked.trim() === '' ? <ExampleList onChoose={choose} /> : isHeld && <HeldQuery />}
          {run?.isStopped === true && <Notice>Stopped. These are the rows until then.</Notice>}
          {run?.problem !== undefined && (
            <Mistake
              problem={run.problem}
              query={run.query}
              onAllowPartial={() => pushQuery({ partial: true })}
              onShow={(position) => {
                field.current!.focus();
                field.current!.setSelectionRange(position, position);
              }}
            />
          )}
          {run !== undefined && run.columns.length > 0 && <Results run={run} />}
        </div>
        <TableList onInsert={(name) => insertText(field.current!, name)} />
      </div>
      {dialog === 'queries' && <QueriesDialog onChoose={choose} onClose={() => setDialog(undefined)} />}
    </Page>
  );
}

/** The tables that the text names. Their columns are read, for completion. */
function useUsedTables(text: string, tables: readonly string[], isRunning: boolean): readonly string[] {
  const settled = useSettled(text, 600);
  const used = useMemo(() => {
    const words = new Set(settled.toLowerCase().match(/"[^"]+"|[\w.]+/g) ?? []);
    return tables.filter((name) => words.has(name.toLowerCase())).slice(0, 5);
  }, [settled, tables]);
  useEffect(() => {
    // Do not compete with a running query for the CPU.
    if (!isRunning) for (const name of used) void loadColumns(name);
  }, [used, isRunning]);
  return used;
}

function Reading({ progress }: { progress: Progress | undefined }) {
  const { scanned_records: done = 0, total_records: total = 0, scanned_bytes: bytes = 0 } = progress ?? {};
  // The engine ends when nobody has used it for a minute.
  if (progress === undefined) return <span class="hint">starting the SQL engine…</span>;
  if (total === 0) return <span class="hint">running…</span>;
  return (
    <>
      <progress aria-label="Records read" value={done} max={total} />
      <span class="hint">
        {formatCount(done)} of {formatCount(total)} records, {formatBytes(bytes)}
      </span>
    </>
  );
}

function Mistake(props: {
  problem: Problem;
  query: string;
  onShow: (position: number) => void;
  onAllowPartial: () => void;
}) {
  const { error, position, hint } = props.problem;
  const line = position === undefined ? undefined : props.query.slice(0, position).split('\n').length;
  return (
    <Notice tone="bad">
      <span class="mistake">
        {error}
        {hint !== undefined && <small>{hint}</small>}
      </span>
      {['PartitionUnavailable', 'UndecodableRecord'].includes(props.problem.error_type ?? '') && (
        <Button onClick={props.onAllowPartial}>Allow a partial result</Button>
      )}
      {position !== undefined && <Button onClick={() => props.onShow(position)}>Show in line {line}</Button>}
    </Notice>
  );
}
