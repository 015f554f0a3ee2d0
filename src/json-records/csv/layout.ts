import { HttpError, maxOf } from '../../base/index.ts';
import type { DecimalMark } from './column.ts';
import { signOfData } from './heading.ts';
import { type Quoting, tabQuoting } from './quoting.ts';
import { type Dialect, hasContent, type Row, rowsOf } from './rows.ts';

/** How a file is divided, and which row names the columns. */
export interface Layout extends Dialect, Quoting {
  /** In a file without a heading, its first row. */
  readonly heading: Row;
  /** Lines with content before the heading. */
  readonly titles: number;
}

export interface LayoutOptions {
  readonly separator?: string | undefined;
  readonly decimal?: DecimalMark | undefined;
  /** The line that names the columns, from 1; 0 if there is none. */
  readonly heading?: number | undefined;
  /** Whether quotes enclose cells, or are text. */
  readonly quotes?: 'enclose' | 'text' | undefined;
}

interface Candidate extends Layout {
  readonly fit: number;
  readonly below: readonly Row[];
}

const SEPARATORS = ['\t', ';', ',', '|'];
/** The layout follows from this many rows. */
const SAMPLE_ROWS = 100;
const SAMPLE_BYTES = 1024 * 1024;
const TITLES_MAX = 10;
/** Excel reads the separator from such a first line. */
const DECLARED = /^"?sep=(.)"?\s*[\r\n]/i;

/** Finds what `given` leaves open. Throws HttpError rather than take data for the heading. */
export async function layoutOf(bytes: Buffer, given: LayoutOptions): Promise<Layout> {
  const declared = DECLARED.exec(bytes.toString('latin1', 0, 16))?.[1];
  let named = given.separator ?? declared;
  if (given.decimal === ',') named ??= (await bestLayout(withoutDecimalCommas(bytes), given)).separator;
  const best = await bestLayout(bytes, { ...given, separator: named }, declared);
  if (given.heading === undefined) checkHeading(best, best.below);
  return best;
}

/** The start of a file, in which no comma between digits can be taken for the separator. */
function withoutDecimalCommas(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString('latin1', 0, SAMPLE_BYTES).replace(/(?<=\d),(?=\d)/g, '.'), 'latin1');
}

async function bestLayout(bytes: Buffer, given: LayoutOptions, declared?: string): Promise<Candidate> {
  let best: Candidate | undefined;
  let failure: unknown;
  for (const separator of given.separator === undefined ? SEPARATORS : [given.separator]) {
    const quoting =
      separator === '\t' && given.quotes === undefined
        ? await tabQuoting(bytes)
        : { isQuoted: given.quotes !== 'text' };
    const { rows: all, error } = await sampleOf(bytes, { separator, isSpaced: false, ...quoting });
    if (error !== undefined && all.length === 0) failure ??= error;
    const rows = all.filter(({ line }) => declared === undefined || line > 1);
    const titles =
      given.heading === undefined
        ? titleCount(rows)
        : rows.findIndex(({ line }) => line === given.heading || given.heading === 0);
    const heading = rows[titles];
    if (heading === undefined) continue;
    const width = heading.cells.length;
    const below = rows.slice(titles + 1);
    // A separator fits by the rows that it divides as it does the heading. Of two that divide all, the one with more columns.
    const alike = below.filter(({ cells }) => cells.length === width).length;
    const fit = width === 1 ? 0 : alike + 2 - 1 / width;
    const isSpaced = width > 1 && heading.cells.slice(1).every((cell) => cell.startsWith(' '));
    if (best === undefined || fit > best.fit) best = { separator, isSpaced, ...quoting, heading, titles, fit, below };
  }
  // A wrong quote in the first row must not turn each line into one cell.
  if (failure !== undefined && (best?.fit ?? 0) === 0 && best?.isQuoted !== true && hasSeparator(best)) throw failure;
  if (best === undefined)
    throw new HttpError(400, given.heading ? `no row begins in line ${given.heading}` : 'the file is empty');
  return best;
}

function hasSeparator(layout: Layout | undefined): boolean {
  return layout === undefined || SEPARATORS.some((separator) => layout.heading.cells[0]!.includes(separator));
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

function checkHeading({ heading, titles }: Layout, below: readonly Row[]): void {
  const { line, cells } = heading;
  const sign = signOfData(heading, below);
  const advice = 'set the option heading to the line that names the columns, or to 0 if there is none';
  if (sign !== undefined) throw new HttpError(400, `line ${line} seems to be no heading, since ${sign}: ${advice}`);
  // This is also what a single column looks like, if some of its cells have the separator.
  if (titles > TITLES_MAX || (titles > 0 && titles === line - 1 && cells.length === 2))
    throw new HttpError(400, `the heading may be in line 1 or, after a title, in line ${line}: ${advice}`);
}
