import { type Decimal, DOUBLE_DIGITS, decimalText, rounded } from './decimals.ts';
import { unsupported } from './failures.ts';

/** The formats of digits with separators, and signs such as `$` or `%` around them. */
const FORMAT = /^(FM)?([$€£#(]*)([90](?:[,G]?[90])*)(?:[.D]([90]+))?([%€£) ]*)$/i;

/** `to_char` of a number. */
export function formatNumber(number: Decimal, format: string, isFloat: boolean): string {
  const [, bare, before, whole, fraction = '', after] = FORMAT.exec(format) ?? [];
  if (whole === undefined) throw unsupported(`the number format "${format}"`, 'use FM, 9, 0, a point and commas');
  const text = decimalText(rounded(number, fraction.length, isFloat ? 'even' : 'round'));
  const [digits, decimals = ''] = text.replace('-', '').split('.') as [string, string?];
  const places = whole.replaceAll(/[,G]/gi, '');
  if (digits.length > places.length) throw unsupported(`to_char of ${text}, which "${format}" has no room for,`);
  if (isFloat && digits.length + decimals.length > DOUBLE_DIGITS)
    throw unsupported(`to_char of a float with more than ${DOUBLE_DIGITS} digits`, 'cast it to numeric');
  // Zeros are shown from the format's first 0 on. A lone zero before the point needs one.
  const zeros = places.includes('0') ? places.length - places.indexOf('0') : 0;
  const kept = bare === undefined ? decimals : decimals.replace(/0+$/, '').padEnd(fraction.lastIndexOf('0') + 1, '0');
  const shown = [...(digits === '0' && kept !== '' ? '' : digits).padStart(zeros, '0')];
  let filled = '';
  for (const place of [...whole].reverse())
    if (shown.length > 0) filled = (/\d/.test(place) ? shown.pop() : ',') + filled;
  const signed = ((text.startsWith('-') ? '-' : '') + filled).padStart(bare === undefined ? whole.length + 1 : 0);
  return `${before}${signed}${fraction === '' ? '' : '.'}${kept}${after}`;
}
