import { parseIsoTime } from '../../../base/index.ts';

/** The years whose microseconds a double holds exactly. */
const [FROM_MS, TO_MS] = [Date.UTC(1690, 0), Date.UTC(2250, 0)];

interface Times {
  readonly micros: number[];
  readonly nanos: number[];
  /** Some of them name their zone. */
  hasZones: boolean;
}

/** Parses strings as times; undefined if one of them is none. */
export function timesOf(texts: readonly string[]): Times | undefined {
  const times: Times = { micros: [], nanos: [], hasZones: false };
  for (const text of texts) {
    const time = parseIsoTime(text);
    if (time === undefined || time.ms < FROM_MS || time.ms >= TO_MS || text[4] !== '-') return undefined;
    times.micros.push(time.ms * 1_000 + Math.floor(time.nanos / 1_000));
    times.nanos.push(time.nanos % 1_000);
    times.hasZones ||= time.hasZone;
  }
  return times;
}
