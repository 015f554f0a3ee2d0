const PERIODS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
] as const;
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

let format: Intl.NumberFormat | undefined;

/** The formatter is created at its first use, because it loads locale data that a server does not need. */
function grouped(value: number): string {
  format ??= new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
  return format.format(value);
}

/** `counted(1200, 'record')` is "1,200 records". */
export function counted(value: number, noun: string, plural = `${noun}s`): string {
  return `${grouped(value)} ${value === 1 ? noun : plural}`;
}

/** A duration rounded to one unit, since smaller ones would change with every refresh: 245000 is "4 min". */
export function roughly(ms: number): string {
  const unitMs = [86_400_000, 3_600_000, 60_000, 1_000].find((each) => ms >= 2 * each) ?? 1_000;
  return period(Math.max(1, Math.round(ms / unitMs)) * unitMs);
}

/** 90000000 is "1 d 1 h". */
export function period(ms: number): string {
  const parts: string[] = [];
  let rest = ms;
  for (const [length, unit] of PERIODS) {
    const whole = Math.floor(rest / length);
    rest -= whole * length;
    if (whole > 0) parts.push(`${grouped(whole)} ${unit}`);
  }
  return parts.length === 0 ? `${ms} ms` : parts.slice(0, 2).join(' ');
}

/** Formats a size for display, in powers of 1000; 999,600 is "1.0 MB". */
export function bytesText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  for (; value >= 999.5 && unit < UNITS.length - 1; unit++) value /= 1_000;
  return `${unit > 0 && value < 9.95 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

/** "a, b, c and 4 more". */
export function listed(names: readonly (string | number)[], shownMax = 3): string {
  if (names.length === 1) return String(names[0]);
  if (names.length <= shownMax) return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return `${names.slice(0, shownMax).join(', ')} and ${names.length - shownMax} more`;
}

/** "node 3", or "nodes 1 and 2". */
export function nodesText(nodeIds: Iterable<number>): string {
  const ids = [...new Set(nodeIds)].sort((a, b) => a - b);
  return `${ids.length === 1 ? 'node' : 'nodes'} ${listed(ids)}`;
}
