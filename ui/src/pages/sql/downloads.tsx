import { useEffect, useState } from 'preact/hooks';
import { bareStatement } from '../../../../src/web/sql/statement-text.ts';
import { Button, ErrorNotice, Menu } from '../../components/index.ts';
import { send } from '../../request.ts';
import { saveFile } from '../../save-file.ts';
import { csvOf, jsonLinesOf } from './result-files.ts';
import type { Run } from './run.ts';

const FORMATS = [
  ['csv', 'CSV'],
  ['ndjson', 'JSON lines'],
  ['parquet', 'Parquet'],
] as const;
/** Asks for the longest time that the server allows. */
const TIMEOUT_SECONDS = 0;

/** The column by which the table is sorted. */
export interface Order {
  readonly index: number;
  readonly isDescending: boolean;
}

/** Saves the rows as they are shown, or runs the query again for a file of all its rows. */
export function Downloads({ shown, order }: { shown: Run; order: Order | undefined }) {
  const [format, setFormat] = useState<string>();
  const [error, setError] = useState<Error>();
  useEffect(() => {
    if (format === undefined) return;
    const controller = new AbortController();
    const sort = order && `${order.index + 1} ${order.isDescending ? 'desc' : 'asc'} nulls last`;
    const query = sort === undefined ? shown.query : `select * from (${bareStatement(shown.query)}) order by ${sort}`;
    const body = { query, ...shown.options, format, timeout_secs: TIMEOUT_SECONDS };
    setError(undefined);
    send('_sql', { method: 'POST', body, signal: controller.signal })
      .then(async (response) => saveFile(await response.blob(), `query.${format}`))
      .catch(
        (reason: Error) => controller.signal.aborted || setError(new Error(`No file was saved: ${reason.message}`)),
      )
      .finally(() => controller.signal.aborted || setFormat(undefined));
    return () => controller.abort();
  }, [format]);
  return (
    <>
      <div class="actions">
        <span class="hint">Save these rows:</span>
        <Button kind="quiet" onClick={() => saveFile(new Blob([csvOf(shown)]), 'query.csv')}>
          CSV
        </Button>
        <Button kind="quiet" onClick={() => saveFile(new Blob([jsonLinesOf(shown)]), 'query.ndjson')}>
          JSON lines
        </Button>
        {format === undefined ? (
          <Menu
            title="Run again for a file"
            items={FORMATS.map(([each, title]) => ({ title: `All rows as ${title}`, onClick: () => setFormat(each) }))}
          />
        ) : (
          <Button onClick={() => setFormat(undefined)}>Cancel the file</Button>
        )}
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}
