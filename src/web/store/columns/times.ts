import { parseIsoTime } from '../../../base/index.ts';
import { isText } from '../../values/index.ts';
import type { Texts } from './texts.ts';

/** The years whose microseconds a double holds exactly. */
const [FROM_MS, TO_MS] = [Date.UTC(1690, 0), Date.UTC(2250, 0)];

interface Times {
  readonly micros: Float64Array;
  readonly nanos: Float64Array;
  /** Some of them name their zone. */
  hasZones: boolean;
  /** Some of them have words too. */
  hasText: boolean;
}

/** Parses strings as times; undefined if one of them is none. */
export function timesOf(texts: Texts): Times | undefined {
  if (texts.length > 0 && parseIsoTime(texts.at(0)) === undefined) return undefined;
  const [micros, nanos] = [new Float64Array(texts.length), new Float64Array(texts.length)];
  const times: Times = { micros, nanos, hasZones: false, hasText: false };
  // Times are in ASCII, and one call decodes all of them much faster than a call for each.
  const all = texts.encoded.toString('latin1');
  for (let at = 0; at < texts.length; at++) {
    const text = all.slice(texts.startOf(at), texts.endOf(at));
    const time = parseIsoTime(text);
    if (time === undefined || time.ms < FROM_MS || time.ms >= TO_MS || text[4] !== '-') return undefined;
    micros[at] = time.ms * 1_000 + Math.floor(time.nanos / 1_000);
    nanos[at] = time.nanos % 1_000;
    times.hasZones ||= time.hasZone;
    times.hasText ||= text[10] === ' ' && isText(text);
  }
  return times;
}
