import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { mayChange, type Needs } from '../access.ts';
import { place, setQuery } from '../navigation.ts';
import { Hint } from './hint.tsx';

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** Name by which the table is sorted; without it the column can't be sorted. */
  readonly sort?: string;
  /** Makes the browser sort the rows by this value, instead of the server. */
  readonly value?: (row: Row) => string | number | null | undefined;
  /** Explains the column. */
  readonly hint?: string;
  readonly isNumber?: boolean;
  /** Left out on narrow screens. */
  readonly isMinor?: boolean;
  /** Left out on all but wide screens. */
  readonly isExtra?: boolean;
  /** Takes the width that others leave; what does not fit is cut. For names, of which each row shows only one. */
  readonly isWide?: boolean;
  /** For a column of changes: it is not shown to users who may not make them. */
  readonly needs?: Needs;
}

interface TableProps<Row> {
  /** What the table contains, for screen readers. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  /** The total, if `rows` begins at `firstRow` of a longer list that the server has. */
  readonly rowCount?: number;
  readonly firstRow?: number;
  /** A key for the table's content; when it changes, the table scrolls to the top. */
  readonly view?: string;
  /** Called with the rows that are visible, so that others can be loaded. */
  readonly onVisible?: (first: number, last: number) => void;
  readonly onRowClick?: (row: Row) => void;
  /** The sort order if the URL has none. */
  readonly defaultSort?: string;
  readonly empty?: ComponentChildren;
}

/** Row height in pixels, also in styles/table.css. Rows do not wrap, so that only the visible ones are rendered. */
const ROW_HEIGHT = 34;
const MARGIN_ROWS = 12;
/** Shorter tables are rendered completely, without their own scroll box. */
const VIRTUAL_FROM = 100;

/** A table with any number of rows. The URL parameter `sort` names the sort column; `-size` is descending. */
export function Table<Row>(props: TableProps<Row>) {
  const { label, keyOf, onVisible, onRowClick, firstRow = 0, rowCount = props.rows.length, empty } = props;
  const columns = props.columns.filter(({ needs }) => mayChange(needs));
  const rows = sorted(props.rows, columns, place.value.query.get('sort') ?? props.defaultSort ?? '');
  const box = useRef<HTMLElement>(null);
  const isVirtual = rowCount > VIRTUAL_FROM;
  const [[first, last], setVisible] = useState([0, VIRTUAL_FROM]);
  useSteadyColumns(box, isVirtual);
  useEffect(() => box.current?.scrollTo({ top: 0 }), [props.view]);

  useEffect(() => {
    const element = box.current;
    if (!isVirtual || element === null) return;
    const look = (): void => {
      const top = Math.max(0, Math.floor(element.scrollTop / ROW_HEIGHT) - MARGIN_ROWS);
      const bottom = Math.min(
        rowCount,
        Math.ceil((element.scrollTop + element.clientHeight) / ROW_HEIGHT) + MARGIN_ROWS,
      );
      setVisible((before) => (before[0] === top && before[1] === bottom ? before : [top, bottom]));
      onVisible?.(top, bottom);
    };
    look();
    element.addEventListener('scroll', look, { passive: true });
    const resized = new ResizeObserver(look);
    resized.observe(element);
    return () => {
      element.removeEventListener('scroll', look);
      resized.disconnect();
    };
  }, [isVirtual, rowCount, onVisible]);

  if (rowCount === 0) return <div class="empty">{empty ?? 'Nothing here.'}</div>;
  // A keyboard scrolls the table from a control in it, such as a sort button, or else from the table itself.
  const isSortable = columns.some(({ sort }) => sort !== undefined);
  const from = isVirtual ? first : 0;
  const to = isVirtual ? last : rowCount;
  const shown = Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index);
  return (
    <section
      ref={box}
      class={isVirtual ? 'table virtual' : 'table'}
      tabIndex={isVirtual || !isSortable ? 0 : undefined}
      aria-label={label}
    >
      <table aria-rowcount={rowCount + 1}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} defaultSort={props.defaultSort} />
            ))}
          </tr>
        </thead>
        <tbody>
          {from > 0 && <Gap rows={from} columns={columns.length} />}
          {shown.map((index) => {
            const row = rows[index - firstRow];
            if (row === undefined) return <Gap key={`gap-${index}`} rows={1} columns={columns.length} />;
            return (
              <tr
                key={keyOf(row)}
                aria-rowindex={index + 2}
                class={onRowClick === undefined ? '' : 'clickable'}
                onClick={() => onRowClick?.(row)}
              >
                {columns.map((column) => (
                  <td key={column.title} class={classOf(column)}>
                    {column.isWide ? <div class="fitting">{column.cell(row)}</div> : column.cell(row)}
                  </td>
                ))}
              </tr>
            );
          })}
          {to < rowCount && <Gap rows={rowCount - to} columns={columns.length} />}
        </tbody>
      </table>
    </section>
  );
}

function Gap({ rows, columns }: { rows: number; columns: number }) {
  return (
    <tr style={{ height: `${rows * ROW_HEIGHT}px` }}>
      <td colSpan={columns} />
    </tr>
  );
}

function classOf<Row>({ isNumber, isMinor, isExtra, isWide }: Column<Row>): string {
  const classes = { number: isNumber, minor: isMinor, extra: isExtra, wide: isWide };
  return Object.entries(classes)
    .flatMap(([name, has]) => (has ? [name] : []))
    .join(' ');
}

/** Lets columns only grow as rows come into view, so that they do not shift during scrolling. */
function useSteadyColumns(box: { readonly current: HTMLElement | null }, isVirtual: boolean): void {
  const boxWidth = useRef(0);
  useEffect(() => {
    const element = box.current;
    if (!isVirtual || element === null) return;
    const headings = element.querySelectorAll<HTMLElement>('th:not(.wide)');
    if (boxWidth.current !== element.clientWidth) for (const heading of headings) heading.style.minWidth = '';
    boxWidth.current = element.clientWidth;
    const widths = [...headings].map(({ offsetWidth }) => offsetWidth);
    for (const [at, heading] of headings.entries()) heading.style.minWidth = `${widths[at]}px`;
  });
}

function Heading<Row>({ column, defaultSort }: { column: Column<Row>; defaultSort: string | undefined }) {
  const { sort, title } = column;
  const current = place.value.query.get('sort') ?? defaultSort;
  const hint = column.hint !== undefined && <Hint text={column.hint} />;
  if (sort === undefined)
    return (
      <th scope="col" class={classOf(column)}>
        {title}
        {hint}
      </th>
    );
  const order = current === sort ? 'ascending' : current === `-${sort}` ? 'descending' : 'none';
  // The first click sorts numbers descending and text ascending.
  const isDescendingNext = order === 'none' ? column.isNumber === true : order === 'ascending';
  return (
    <th scope="col" class={classOf(column)} aria-sort={order}>
      <button type="button" class="sort" onClick={() => setQuery({ sort: isDescendingNext ? `-${sort}` : sort })}>
        {title}
      </button>
      {hint}
    </th>
  );
}

function sorted<Row>(rows: readonly Row[], columns: readonly Column<Row>[], sort: string): readonly Row[] {
  const name = sort.replace(/^-/, '');
  const value = columns.find((column) => column.sort === name)?.value;
  if (value === undefined) return rows;
  const sign = sort.startsWith('-') ? -1 : 1;
  return rows.toSorted((a, b) => {
    const [left, right] = [value(a) ?? Number.NEGATIVE_INFINITY, value(b) ?? Number.NEGATIVE_INFINITY];
    return left === right ? 0 : left < right ? -sign : sign;
  });
}
