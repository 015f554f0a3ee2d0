import { displayWidth, wrapText } from './display-text.ts';

/** Spaces between two columns. */
const GAP = 2;
/** Minimum width to which a text column is narrowed to make room for others. */
const NARROWEST = 16;

export interface Table {
  readonly headings: readonly string[];
  /** The cells; each row has one for each heading. */
  readonly rows: readonly (readonly string[])[];
  /** For each column, whether it is right-aligned. */
  readonly rightAligned: readonly boolean[];
  /** Columns of the terminal; infinite where the table is not shown on one. */
  readonly widthMax: number;
}

/** Gives one cell of a line its colour. `row` is -1 for the headings. */
export type PaintCell = (text: string, row: number, column: number) => string;

/**
 * Formats a table as lines. If it is too wide, wraps its widest columns; if it still does not fit, splits it into
 * several tables that each repeat the first column. Nothing is cut off.
 */
export function tableLines(table: Table, paint: PaintCell): string[] {
  const widths = naturalWidths(table);
  return columnGroups(widths, table.widthMax).flatMap((columns, index) => [
    ...(index === 0 ? [] : ['']),
    ...groupLines(table, columns, fitted(columns, widths, table.widthMax), paint),
  ]);
}

/** The lines of some of the columns, in these widths. */
function groupLines(
  { headings, rows, rightAligned }: Table,
  columns: readonly number[],
  widths: readonly number[],
  paint: PaintCell,
): string[] {
  const lines = (cells: readonly string[], row: number): string[] => {
    const wrapped = columns.map((column, index) => wrapText(cells[column]!, widths[index]!));
    return Array.from({ length: Math.max(...wrapped.map((each) => each.length)) }, (_, line) =>
      columns
        .map((column, index) => {
          const text = wrapped[index]![line] ?? '';
          const padding = ' '.repeat(Math.max(0, widths[index]! - displayWidth(text)));
          const painted = paint(text, row, column);
          return rightAligned[column] ? padding + painted : painted + padding;
        })
        .join(' '.repeat(GAP))
        .trimEnd(),
    );
  };
  return [headings, ...rows].flatMap((cells, index) => lines(cells, index - 1));
}

function naturalWidths({ headings, rows }: Table): number[] {
  return headings.map((heading, column) =>
    rows.reduce((widest, row) => Math.max(widest, displayWidth(row[column]!)), displayWidth(heading)),
  );
}

/** Splits the columns into tables, each with as many as fit beside the first column at their minimum width. */
function columnGroups(widths: readonly number[], widthMax: number): number[][] {
  const groups: number[][] = [[0]];
  let used = narrowest(widths[0]!, widthMax);
  for (let column = 1; column < widths.length; column++) {
    const more = GAP + narrowest(widths[column]!, widthMax);
    if (used + more > widthMax && groups.at(-1)!.length > 1) {
      groups.push([0]);
      used = narrowest(widths[0]!, widthMax);
    }
    groups.at(-1)!.push(column);
    used += more;
  }
  return groups;
}

/** The width below which a column is not wrapped; two of them fit on any terminal. */
function narrowest(width: number, widthMax: number): number {
  return Math.min(width, NARROWEST, Math.max(1, Math.floor((widthMax - GAP) / 2)));
}

/** Widths with which the columns fit: all that are wider than a common limit are cut down to it. */
function fitted(columns: readonly number[], widths: readonly number[], widthMax: number): number[] {
  const free = widthMax - GAP * (columns.length - 1);
  const limited = (limit: number): number[] =>
    columns.map((column) => Math.max(narrowest(widths[column]!, widthMax), Math.min(widths[column]!, limit)));
  let limit = Math.max(...columns.map((column) => widths[column]!));
  while (limit > 1 && limited(limit).reduce((sum, each) => sum + each, 0) > free) limit--;
  return limited(limit);
}
