import { HttpError } from '../../base/index.ts';
import { rowsOf } from './rows.ts';

const LINE_END = /[\r\n]/;

export interface Quoting {
  readonly isQuoted: boolean;
  /** What happens to the quotes of the file, if that was not obvious. */
  readonly quoteNote?: string;
}

/**
 * Databases write tab-separated text without quoting, and spreadsheets with it. Quotes enclose cells only if all of them
 * fit that rule. Throws HttpError if a cell in quotes has both tabs and line ends, since these may be rows.
 */
export async function tabQuoting(bytes: Buffer): Promise<Quoting> {
  if (!bytes.includes('"')) return { isQuoted: false };
  let [isPlainList, joinedLine] = [true, 0];
  try {
    for await (const rows of rowsOf(bytes, { separator: '\t', isSpaced: false, isQuoted: true }))
      for (const { line, cells } of rows) {
        isPlainList &&= cells.length === 1 && !LINE_END.test(cells[0]!);
        if (joinedLine === 0 && cells.some((cell) => cell.includes('\t') && LINE_END.test(cell))) joinedLine = line;
      }
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const [place] = error.message.split(':');
    return { isQuoted: false, quoteNote: `All quotes are stored as text, because those in ${place} enclose no cell.` };
  }
  if (joinedLine > 0)
    throw new HttpError(
      400,
      `the quote in line ${joinedLine} may be text, or enclose a cell of several lines: set the option quotes`,
    );
  const quoteNote = 'Quotes around cells are removed. To keep them, set the option quotes.';
  return { isQuoted: true, ...(!isPlainList && { quoteNote }) };
}
