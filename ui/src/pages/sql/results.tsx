import { useMemo, useState } from 'preact/hooks';
import { Caveats, type Column, CopyButton, Dialog, Notice, Table, Timestamp } from '../../components/index.ts';
import { formatCount, formatCounted, formatDuration } from '../../format.ts';
import { href, place } from '../../navigation.ts';
import { ResultCharts } from './charts.tsx';
import { Downloads, type Order } from './downloads.tsx';
import { withoutNoise } from './numbers.ts';
import type { ResultRow, Run } from './run.ts';
import { isNumberType, isTimeType } from './series.ts';

/** The rows of a query: charts that suit them, a table, and files. */
export function Results({ run }: { run: Run }) {
  const { columns, end } = run;
  const [opened, setOpened] = useState<ResultRow>();
  const sort = place.value.query.get('sort') ?? '';
  const order = orderOf(run, sort);
  const rows = useMemo(() => sorted(run, order), [run.rows, sort]);
  const shown = { ...run, rows };
  if (columns[0]?.name === 'explain_key') return <Plan run={run} />;
  const recordAt = recordLink(run);
  const tableColumns = columns.map(({ name, type }, index): Column<ResultRow> => {
    const link = name === '_offset' ? recordAt : undefined;
    return {
      title: name,
      sort: name,
      isNumber: isNumberType(type),
      cell: (row) => {
        const text = row.cells[index] ?? null;
        if (text === null) return <span class="null">NULL</span>;
        if (link !== undefined) return <a href={link(row)}>{text}</a>;
        // A time without a zone, like a date, is no instant and stays as it is.
        if (isTimeType(type) && /T[\d:.]+$/.test(text)) return text.replace('T', ' ');
        const ms = isTimeType(type) && text.endsWith('Z') ? Date.parse(text) : Number.NaN;
        if (!Number.isNaN(ms)) return <Timestamp ms={ms} />;
        const short = type === 'DOUBLE' ? withoutNoise(text) : text;
        if (short !== text) return <span title={text}>≈ {short}</span>;
        return <span class="cell">{text.length > 300 ? `${text.slice(0, 300)}…` : text}</span>;
      },
    };
  });
  return (
    <>
      <Caveats of={run} />
      {end !== undefined && <ResultCharts run={shown} />}
      <div class="sql-outcome">
        <p class="hint" role="status">
          {formatCounted(run.rows.length, 'row')}
          {end !== undefined && ` in ${formatDuration(end.execution_time_ms)}`}
          {end?.truncated === true &&
            `; there are more${order === undefined ? '' : ', which the sort does not see'}: give the query a LIMIT, or run it for a file`}
          {columns.some(({ type }) => isTimeType(type)) && ` · times in ${run.options.time_zone}`}
        </p>
        {end !== undefined && <Downloads shown={shown} order={order} />}
      </div>
      <Table
        label="Result"
        columns={tableColumns}
        rows={rows}
        keyOf={({ index }) => index}
        onRowClick={setOpened}
        empty={
          end === undefined
            ? 'No rows yet.'
            : run.options.allow_partial
              ? 'No rows in the partitions that can be read.'
              : 'The query has no rows.'
        }
      />
      {opened !== undefined && <RowDialog run={run} row={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}

function RowDialog({ run, row, onClose }: { run: Run; row: ResultRow; onClose: () => void }) {
  return (
    <Dialog title={`Row ${formatCount(row.index + 1)}`} onClose={onClose} isWide>
      <dl class="row-values">
        {run.columns.map(({ name, type }, index) => {
          const text = row.cells[index] ?? null;
          return (
            <div key={name}>
              <dt>
                {name} <small>{type.toLowerCase()}</small>
              </dt>
              <dd>
                {text === null ? <span class="null">NULL</span> : <pre>{text}</pre>}
                {text !== null && text !== '' && <CopyButton text={text} />}
              </dd>
            </div>
          );
        })}
      </dl>
    </Dialog>
  );
}

function Plan({ run }: { run: Run }) {
  return (
    <>
      {run.rows.map(({ index, cells }) => (
        <figure key={index} class="plan">
          <figcaption>{cells[0]?.replaceAll('_', ' ')}</figcaption>
          <pre>{cells[1]}</pre>
        </figure>
      ))}
      {run.rows.length === 0 && <Notice>There is no plan.</Notice>}
    </>
  );
}

/** The URL of a row's record, if the result has its location. */
function recordLink({ columns }: Run): ((row: ResultRow) => string) | undefined {
  const [topic, partition, offset] = ['_topic', '_partition', '_offset'].map((name) =>
    columns.findIndex((column) => column.name === name),
  ) as [number, number, number];
  if (Math.min(topic, partition, offset) < 0) return undefined;
  return ({ cells }) => href(['topics', cells[topic] ?? ''], { partition: cells[partition], offset: cells[offset] });
}

/** `-name` is descending. */
function orderOf({ columns }: Run, sort: string): Order | undefined {
  const isDescending = sort.startsWith('-') && !columns.some(({ name }) => name === sort);
  const name = isDescending ? sort.slice(1) : sort;
  const index = columns.findIndex((column) => column.name === name);
  return index < 0 ? undefined : { index, isDescending };
}

/** Rows without a value come last. */
function sorted({ columns, rows }: Run, order: Order | undefined): readonly ResultRow[] {
  if (order === undefined) return rows;
  const { index, isDescending } = order;
  const compare = isNumberType(columns[index]!.type) ? compareNumbers : compareTexts;
  return [...rows].sort((a, b) => {
    const [left, right] = [a.cells[index] ?? null, b.cells[index] ?? null];
    if (left === null || right === null) return Number(left === null) - Number(right === null);
    return isDescending ? compare(right, left) : compare(left, right);
  });
}

function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Integers with more digits than a double holds are compared exactly. */
function compareNumbers(a: string, b: string): number {
  const difference = Number(a) - Number(b);
  if (difference !== 0 || a === b || !/^-?\d+$/.test(a + b.replace('-', ''))) return difference;
  return BigInt(a) < BigInt(b) ? -1 : 1;
}
