import { type DateParser, parseDate, UTC, type Zone } from '../../values/index.ts';
import { SearchError } from '../request/search-error.ts';
import { added, calendarGrid, type Unit } from './calendar.ts';

const MATH = /([+-]\d*|\/)([yMwdhHms])/y;

export interface DateOptions {
  readonly nowMs: number;
  readonly zone?: Zone | undefined;
  readonly parse?: DateParser | undefined;
  /** Rounding (`now/d`) and a date without a time give the last millisecond instead of the first. */
  readonly roundsUp?: boolean;
}

/**
 * Parses a date or date math: `now-1d/d`, `2026-01-31||+1M`. Undefined if the text begins like neither. Throws
 * SearchError for invalid date math.
 */
export function parseDateMath(text: string, options: DateOptions): number | undefined {
  const { nowMs, zone = UTC, parse = parseDate, roundsUp = false } = options;
  const isNow = /^now(?:$|[+/-])/.test(text);
  const end = text.indexOf('||');
  if (!isNow && end === -1) return parse(text, zone, roundsUp);
  let ms = isNow ? nowMs : parse(text.slice(0, end), zone, false);
  if (ms === undefined) return undefined;
  const math = text.slice(isNow ? 3 : end + 2);
  for (let at = 0; at < math.length; at = MATH.lastIndex) {
    MATH.lastIndex = at;
    const [, amount, letter = ''] = MATH.exec(math) ?? [];
    const unit = (letter === 'H' ? 'h' : letter) as Unit;
    if (amount === undefined) ms = Number.NaN;
    else if (amount === '/') ms = rounded(ms, unit, zone, roundsUp);
    else ms = added(ms, Number(amount.length === 1 ? `${amount}1` : amount), unit, zone);
    if (Number.isNaN(new Date(ms).getTime()))
      throw new SearchError(`[${text}] is no date: calculate as in now-7d/d`, 'illegal_argument_exception');
  }
  return ms;
}

function rounded(ms: number, unit: Unit, zone: Zone, up: boolean): number {
  const start = calendarGrid(unit, zone).startOf(ms);
  return up ? added(start, 1, unit, zone) - 1 : start;
}
