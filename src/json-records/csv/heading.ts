import { looksNumeric } from './column.ts';
import { hasContent, type Row } from './rows.ts';

const YEAR = /^(?:19|20)\d\d$/;
/** Values that are alike although their letters differ. */
const KINDS = [YEAR, /^(?:true|false|yes|no)$/i, /^\S+@\S+\.\w+$/, /^\w+:\/\//, /^(?=.*\d)[\da-f-]{12,}$/i];

/** Why a row seems to hold values instead of names; undefined if it can be a heading. `below` are the next rows. */
export function signOfData({ cells }: Row, below: readonly Row[]): string | undefined {
  const number = cells.find((cell) => looksNumeric(cell) && !YEAR.test(cell.trim()));
  if (number !== undefined) return `it has the number ${number}`;
  // Files that were joined repeat their heading.
  const others = below.filter((row) => cells.some((cell, at) => cell.trim() !== row.cells[at]?.trim()));
  const value = cells.find((cell, at) => {
    const column = others.map((row) => row.cells[at] ?? '').filter(hasContent);
    const shape = shapeOf(cell);
    return 2 * column.filter((each) => shapeOf(each) === shape).length > column.length;
  });
  return value === undefined ? undefined : `${JSON.stringify(value)} looks like the values below it`;
}

/** A cell's pattern, which is the same for U-17 and U-204, or for two dates. */
function shapeOf(cell: string): string | RegExp {
  const text = cell.trim();
  return KINDS.find((kind) => kind.test(text)) ?? text.replace(/\d+/g, '0');
}
