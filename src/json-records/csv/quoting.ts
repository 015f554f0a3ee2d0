import { HttpError } from '../../base/index.ts';
import { rowsOf } from './rows.ts';

export interface Quoting {
  readonly isQuoted: boolean;
  /** What happens to the quotes of the file, if that was not obvious. */
  readonly quoteNote?: string;
}

/**
 * Databases write tab-separated text without quoting, and spreadsheets with it. Quotes enclose cells only if all of them
 * fit that rule. Throws HttpError if both readings give a table, and their rows differ.
 */
export async function tabQuoting(bytes: Buffer): Promise<Quoting> {
  if (!bytes.includes('"')) return { isQuoted: false };
  let [width, joinedLine] = [0, 0];
  try {
    for await (const rows of rowsOf(bytes, { separator: '\t', isSpaced: false, isQuoted: true }))
      for (const { line, cells } of rows) {
        width = Math.max(width, cells.length);
        if (joinedLine === 0 && cells.length > 1 && seemsSeveralRows(cells)) joinedLine = line;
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
  return { isQuoted: true, ...(width > 1 && { quoteNote }) };
}

/** Whether the row has several lines, each with as many tabs as a row. */
function seemsSeveralRows(cells: readonly string[]): boolean {
  const lines = cells.join('\t').split(/[\r\n]+/);
  return lines.length > 1 && lines.every((line) => line.split('\t').length === cells.length);
}
