export const DAY_MS = 86_400_000;

/** The offset from UTC at a time, in milliseconds. */
export type Zone = (ms: number) => number;

export const UTC: Zone = () => 0;

/** Parses `Z`, `+02:00`, `-0530` or `UTC+2`; undefined for anything else. */
export function parseOffset(text: string): number | undefined {
  if (text === 'Z' || text === 'UTC' || text === 'GMT') return 0;
  const found = /^(?:UTC|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?$/.exec(text);
  if (found === null || Number(found[2]) > 18) return undefined;
  const minutes = Number(found[2]) * 60 + Number(found[3] ?? 0);
  return (found[1] === '-' ? -minutes : minutes) * 60_000;
}

/** Converts local time to UTC. If it is ambiguous, returns the earlier time, or the one with the `preferred` offset. */
export function fromLocal(localMs: number, zone: Zone, preferred?: number): number {
  if (preferred !== undefined && zone(localMs - preferred) === preferred) return localMs - preferred;
  const [before, after] = [zone(localMs - DAY_MS), zone(localMs + DAY_MS)];
  // A time that the clocks skip is read with the offset before the change.
  return localMs - (zone(localMs - before) === before || zone(localMs - after) !== after ? before : after);
}
