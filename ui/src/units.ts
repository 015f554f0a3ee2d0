/** The unit in which the server takes a number. */
export type Unit = 'ms' | 'seconds' | 'minutes' | 'hours' | 'bytes';

/** The number for the server, as a string so that large ones keep their digits, or a parse error. */
export type Amount =
  { readonly value: string; readonly error?: undefined } | { readonly value?: undefined; readonly error: string };

const PERIODS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, 1_000],
  // A capital M could mean months.
  [/^m$/, 60_000],
  [/^(mins?|minutes?)$/i, 60_000],
  [/^(h|hours?)$/i, 3_600_000],
  [/^(d|days?)$/i, 86_400_000],
  [/^(w|weeks?)$/i, 604_800_000],
];
const PREFIXES = 'kmgtp';

/** The unit that the name of a setting or quota implies. */
export function unitOf(name: string): Unit | undefined {
  if (/\.ms(\.|$)/.test(name)) return 'ms';
  if (/\.(seconds|secs)$/.test(name)) return 'seconds';
  if (name.endsWith('.minutes')) return 'minutes';
  if (name.endsWith('.hours')) return 'hours';
  // Other sizes, such as group.max.size, are counts.
  return /\.bytes(\.|$)|\.(buffer|receive)\.size$|_byte_rate$/.test(name) ? 'bytes' : undefined;
}

export function millisecondsOf(unit: string): number {
  return PERIODS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN;
}

/** Reads `3d`, `1 h 30 min`, `1.5 GB` or `64 MiB`. A number without a unit stays as it is. */
export function readAmount(input: string, unit: Unit): Amount {
  const text = input.trim();
  if (/^([+-]?\d+(\.\d+)?)?$/.test(text)) return { value: text };
  const amount = unit === 'bytes' ? Math.round(bytesIn(text)) : millisecondsIn(text) / millisecondsOf(unit);
  if (Number.isNaN(amount))
    return {
      error:
        unit === 'bytes'
          ? 'Enter a size such as 500 KB, 1.5 GB or 64 MiB.'
          : 'Enter a duration such as 500 ms, 30 s, 15 min, 12 h or 3 d.',
    };
  if (amount > Number.MAX_SAFE_INTEGER) return { error: `${text} is too large.` };
  // 1.1 h is not exact as a binary fraction.
  const whole = Math.round(amount);
  const isWhole = Math.abs(amount - whole) <= amount * 1e-14;
  return isWhole ? { value: String(whole) } : { error: `${text} is not a whole number of ${unit}.` };
}

/** A number of milliseconds in the largest unit that keeps it exact, as `readAmount` reads it. */
export function durationText(ms: string): string {
  if (!/^\d+$/.test(ms)) return ms;
  // Kafka's largest numbers mean no limit.
  if (!Number.isSafeInteger(Number(ms))) return '-1';
  const unit = ['d', 'h', 'min', 's', 'ms'].find((each) => Number(ms) % millisecondsOf(each) === 0)!;
  return `${Number(ms) / millisecondsOf(unit)} ${unit}`;
}

function bytesIn(text: string): number {
  const [, number, prefix, binary] = /^(\d+(?:\.\d+)?) *(?:([kmgtp])(i)?b|b|bytes?)(?:\/s)?$/i.exec(text) ?? [];
  const power = prefix === undefined ? 0 : PREFIXES.indexOf(prefix.toLowerCase()) + 1;
  return Number(number) * (binary === undefined ? 1_000 : 1_024) ** power;
}

function millisecondsIn(text: string): number {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?) *([a-z]+) */gi)];
  if (parts.map(([part]) => part).join('') !== text) return Number.NaN;
  return parts.reduce((sum, [, number, name]) => sum + Number(number) * millisecondsOf(name!), 0);
}
