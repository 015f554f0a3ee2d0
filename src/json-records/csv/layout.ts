import { HttpError, maxOf } from '../../base/index.ts';
import { looksNumeric } from './column.ts';
import { type Dialect, hasContent, type Row, rowsOf } from './rows.ts';

/** How a file is divided, and which row names the columns. */
export interface Layout extends Dialect {
  readonly heading: Row;
  /** Lines with content before the heading. */
  readonly titles: number;
}

const SEPARATORS = ['\t', ';', ',', '|'];
/** The layout follows from this many rows. */
const SAMPLE_ROWS = 100;
const SAMPLE_BYTES = 1024 * 1024;
const TITLES_MAX = 10;
const YEAR = /^(?:19|20)\d\d$/;
/** Excel reads the separator from such a first line. */
const DECLARED = /^"?sep=(.)"?\s*[\r\n]/i;

/** Finds what `given` leaves open. Throws HttpError rather than take data for the heading. */
export async function layoutOf(
  bytes: Buffer,
  given: { readonly separator?: string | undefined; readonly heading?: number | undefined },
): Promise<Layout> {
  const declared = DECLARED.exec(bytes.toString('latin1', 0, 16))?.[1];
  const named = given.separator ?? declared;
  let best: (Layout & { readonly fit: number }) | undefined;
  let failure: unknown;
  for (const separator of named === undefined ? SEPARATORS : [named]) {
    const { rows: all, error } = await sampleOf(bytes, { separator, isSpaced: false });
    if (error !== undefined && all.length === 0) failure ??= error;
    const rows = all.filter(({ line }) => declared === undefined || line > 1);
    const titles =
      given.heading === undefined ? titleCount(rows) : rows.findIndex(({ line }) => line === given.heading);
    const heading = rows[titles];
    if (heading === undefined) continue;
    const width = heading.cells.length;
    // A separator fits by the rows that it divides as it does the heading. Of two that divide all, the one with more columns.
    const alike = rows.slice(titles).filter(({ cells }) => cells.length === width).length;
    const fit = width === 1 ? 0 : alike + 1 - 1 / width;
    const isSpaced = width > 1 && heading.cells.slice(1).every((cell) => cell.startsWith(' '));
    if (best === undefined || fit > best.fit) best = { separator, isSpaced, heading, titles, fit };
  }
  if (best === undefined)
    throw (
      failure ??
      new HttpError(400, given.heading === undefined ? 'the file is empty' : `no row begins in line ${given.heading}`)
    );
  if (given.heading === undefined) checkHeading(best);
  return best;
}

async function sampleOf(bytes: Buffer, dialect: Dialect): Promise<{ rows: readonly Row[]; error?: unknown }> {
  let rows: readonly Row[] = [];
  try {
    for await (const more of rowsOf(bytes.subarray(0, SAMPLE_BYTES), dialect)) {
      rows = rows.concat(more).slice(0, SAMPLE_ROWS);
      if (rows.length === SAMPLE_ROWS) break;
    }
    return { rows };
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    return { rows, error };
  }
}

/** A title fills at most half as many cells as the fullest row. */
function titleCount(rows: readonly Row[]): number {
  const filled = rows.map(({ cells }) => cells.filter(hasContent).length);
  const most = maxOf(filled);
  // The first column of a data frame has no name.
  return rows.findIndex(
    ({ cells }, at) => 2 * filled[at]! > most || (most === 2 && cells.length === 2 && !hasContent(cells[0]!)),
  );
}

function checkHeading({ heading: { line, cells }, titles }: Layout): void {
  const number = cells.find((cell) => looksNumeric(cell) && !YEAR.test(cell.trim()));
  const advice = 'give the line of the heading with the option heading';
  if (number !== undefined)
    throw new HttpError(
      400,
      `line ${line} seems to be no heading, since it has the number ${number}: add a line that names the columns, or ${advice}`,
    );
  // This is also what a single column looks like, if some of its cells have the separator.
  if (titles > TITLES_MAX || (titles > 0 && titles === line - 1 && cells.length === 2))
    throw new HttpError(400, `the heading may be in line 1 or, after a title, in line ${line}: ${advice}`);
}
