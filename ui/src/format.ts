const count = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

/** 1234567 is 1,234,567. */
export function formatCount(value: number | null | undefined): string {
  return value === null || value === undefined ? '–' : count.format(value);
}

/** `formatCounted(1200, 'partition')` is "1,200 partitions". */
export function formatCounted(value: number, noun: string): string {
  return `${count.format(value)} ${noun}${value === 1 ? '' : 's'}`;
}

/** In powers of 1000, as in the commands; 999,600 is 1.0 MB. */
export function formatBytes(bytes: number | null | undefined): string {
  if (bytes === null || bytes === undefined) return '–';
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, bytes + bytes / 2_000)) / 3));
  const value = bytes / 1_000 ** power;
  return `${value < 9.95 && power > 0 ? value.toFixed(1) : Math.round(value)} ${UNITS[power]}`;
}

/** A total of an answer: marked as a lower bound, or as unknown, if `incomplete` names it. */
export function formatTotal<Name extends string>(
  answer: (Readonly<Record<NoInfer<Name>, number | null>> & { readonly incomplete: readonly string[] }) | undefined,
  name: Name,
  format: (value: number | null | undefined) => string = formatCount,
): string {
  const value = answer?.[name];
  if (answer?.incomplete.includes(name) !== true) return format(value);
  return value === null || value === 0 ? 'unknown' : `≥ ${format(value)}`;
}

/** A rate per second with a reasonable number of digits. */
export function formatRate(value: number | null | undefined): string {
  if (value === null || value === undefined) return '–';
  return value > 0 && value < 10 ? value.toFixed(1) : count.format(value);
}

/** 90000 is 1 min 30 s. */
export function formatDuration(ms: number | null | undefined): string {
  if (ms === null || ms === undefined) return '–';
  if (ms < 0) return 'unlimited';
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1_000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([value]) => value > 0);
  return parts
    .slice(first, first + 2)
    .filter(([value]) => value > 0)
    .map(([value, unit]) => `${value} ${unit}`)
    .join(' ');
}
