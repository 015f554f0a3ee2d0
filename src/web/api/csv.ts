/** Spreadsheets treat text with this beginning as a formula. A leading apostrophe prevents that. */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/;

/** One cell of a CSV file. Null is an empty cell, and empty text is in quotes. */
export function csvCell(text: string | null, isNumber = false): string {
  if (text === null) return '';
  const safe = !isNumber && FORMULA.test(text) ? `'${text}` : text;
  // Some spreadsheets also divide cells at semicolons and tabs.
  return safe === '' || /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
