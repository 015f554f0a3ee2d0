import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatBytes, formatCounted } from '../../../format.ts';
import { timeZone } from '../../../preferences.ts';
import { cellOf } from './fields.ts';
import type { Held } from './held-note.tsx';
import { RowTime } from './row-time.tsx';
import { keyOf, type RecordRow } from './types.ts';
import { FieldLine, ValueLine } from './value-line.tsx';

/** Height of a row in pixels, also in styles/messages.css. */
const ROW_HEIGHT = 30;
const MARGIN_ROWS = 15;
/** More records are loaded when this many rows are left below. */
const AHEAD_ROWS = 40;
/** Minimum width of a field's column, in characters. */
const FIELD_WIDTH_MIN = 4;
const FIELD_WIDTH_MAX = 28;
/** The bold letters of a heading are wider than those of its values. */
const HEADING_RATIO = 1.15;

interface RecordTableProps {
  readonly records: readonly RecordRow[];
  /** `partition:offset` of the open record. */
  readonly open: string | undefined;
  readonly onOpen: (record: RecordRow) => void;
  readonly onEnd: () => void;
  /** Whether the first rows are visible. */
  readonly onTop: (isTop: boolean) => void;
  /** Grows when records are put before the others; the list then shows where the two meet. */
  readonly earlierCount: number;
  readonly isStale: boolean;
  /** The search text, which is highlighted in the values. */
  readonly searched: string;
  /** Names of the fields that have a column. */
  readonly columns: readonly string[];
  /** Offset ranges held by open transactions; their rows are marked. */
  readonly held: readonly Held[];
}

/** Any number of records, of which only the visible ones are drawn. */
export function RecordTable(props: RecordTableProps) {
  const { records, open, onOpen, onEnd, onTop, earlierCount, isStale, searched, columns, held } = props;
  const box = useRef<HTMLElement>(null);
  const [[first, last], setVisible] = useState([0, 60]);
  const count = records.length;
  const openIndex = open === undefined ? -1 : records.findIndex((record) => keyOf(record) === open);

  useEffect(() => {
    const element = box.current!;
    const look = (): void => {
      const top = Math.floor(element.scrollTop / ROW_HEIGHT);
      const bottom = Math.ceil((element.scrollTop + element.clientHeight) / ROW_HEIGHT);
      const range: [number, number] = [Math.max(0, top - MARGIN_ROWS), bottom + MARGIN_ROWS];
      setVisible((before) => (before[0] === range[0] && before[1] === range[1] ? before : range));
      onTop(top === 0);
      if (bottom + AHEAD_ROWS > count) onEnd();
    };
    look();
    element.addEventListener('scroll', look, { passive: true });
    const resized = new ResizeObserver(look);
    resized.observe(element);
    return () => {
      element.removeEventListener('scroll', look);
      resized.disconnect();
    };
  }, [count, onEnd, onTop]);

  // The next list begins at its top.
  useEffect(() => () => onTop(true), []);

  const known = useRef(earlierCount);
  useLayoutEffect(() => {
    const [element, added] = [box.current!, earlierCount - known.current];
    if (added > 0) element.scrollTop = added * ROW_HEIGHT - element.clientHeight / 2;
    known.current = earlierCount;
  }, [earlierCount]);

  // Keeps the open record visible while the user goes through the records by keyboard.
  useLayoutEffect(() => {
    const element = box.current!;
    if (openIndex < 0) return;
    const [top, room] = [openIndex * ROW_HEIGHT, element.clientHeight - 2 * ROW_HEIGHT];
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top > element.scrollTop + room) element.scrollTop = top - room;
  }, [open]);

  const end = Math.min(last, count);
  const start = Math.min(first, end);
  const rows = records.slice(start, end);
  const fields = useFieldColumns(columns, rows);
  // Like the columns of fields, that of keys only grows.
  const keyLength = useRef(FIELD_WIDTH_MIN);
  keyLength.current = Math.max(keyLength.current, ...rows.map(({ key }) => key?.length ?? 0));
  const isHeld = ({ partition, offset }: RecordRow): boolean =>
    held.some((each) => each.partition === partition && offset >= each.offset && offset < each.offset + each.records);
  return (
    <section
      ref={box}
      class={`message-list ${timeZone.value} ${isStale ? 'stale' : ''} ${fields.length > 0 ? 'with-fields' : ''}`}
      tabIndex={count > 0 ? 0 : undefined}
      aria-label="Records"
    >
      <table
        aria-rowcount={count + 1}
        style={{
          '--fields': `calc(${fields.map(({ width }) => width).join(' + ') || '0px'})`,
          '--key': widthOf(keyLength.current),
        }}
      >
        <thead>
          <tr>
            <th scope="col" class="time">
              Time
            </th>
            <th scope="col" class="number partition">
              <abbr title="Partition">P</abbr>
            </th>
            <th scope="col" class="number offset">
              Offset
            </th>
            <th scope="col" class="key">
              Key
            </th>
            {fields.map(({ name, width, isNumber }) => (
              <th key={name} scope="col" class={isNumber ? 'number' : ''} title={name} style={{ width }}>
                {name}
              </th>
            ))}
            <th scope="col" class="value">
              Value
            </th>
          </tr>
        </thead>
        <tbody>
          {start > 0 && <Gap rows={start} />}
          {rows.map((record, index) => (
            <tr
              key={keyOf(record)}
              aria-rowindex={start + index + 2}
              aria-selected={start + index === openIndex}
              class={isHeld(record) ? 'held' : ''}
              title={isHeld(record) ? 'Held back by an open transaction' : undefined}
              onClick={() => onOpen(record)}
            >
              <td class="time">
                <RowTime ms={record.timestamp} />
              </td>
              <td class="number partition">{record.partition}</td>
              <td class="number offset">{record.offset}</td>
              <td class="key">
                <ValueLine text={record.key} format={record.keyFormat} searched={searched} />
              </td>
              {fields.map(({ name, isNumber }) => (
                <td key={name} class={isNumber ? 'cell number' : 'cell'}>
                  <FieldLine cell={cellOf(record, name)} searched={searched} />
                </td>
              ))}
              <td class="value" title={`${record.valueFormat}, ${formatBytes(record.valueSize)}`}>
                <ValueLine text={record.value} format={record.valueFormat} searched={searched} isValue />
              </td>
            </tr>
          ))}
          {end < count && <Gap rows={count - end} />}
        </tbody>
      </table>
      <p class="hidden" role="status">
        {formatCounted(count, 'record')}
      </p>
    </section>
  );
}

/** Columns as wide as their values. They only grow, so that the table does not shift during scrolling. */
function useFieldColumns(names: readonly string[], rows: readonly RecordRow[]) {
  const lengths = useRef(new Map<string, number>()).current;
  return names.map((name) => {
    const cells = rows.map((record) => cellOf(record, name).leaves);
    const texts = cells.map((leaves) => leaves.reduce((sum, { text }) => sum + text.length + 2, -2));
    const length = Math.max(lengths.get(name) ?? FIELD_WIDTH_MIN, name.length * HEADING_RATIO, ...texts);
    lengths.set(name, length);
    const kinds = new Set(cells.flat().map(({ kind }) => kind));
    const isNumber = kinds.has('number') && !kinds.has('string');
    return { name, width: widthOf(length), isNumber };
  });
}

function widthOf(characters: number): string {
  return `calc(${Math.min(characters, FIELD_WIDTH_MAX) * 0.56}rem + 1.1rem)`;
}

/** A spacer for the rows that are not rendered. */
function Gap({ rows }: { rows: number }) {
  return (
    <tr class="gap" style={{ height: `${rows * ROW_HEIGHT}px` }}>
      <td />
    </tr>
  );
}
