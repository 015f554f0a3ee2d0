/** Numbers with fewer decimals are not rounded, since their digits may be real, such as microseconds. */
const DECIMALS_MIN = 8;
/** The relative error of a sum of about a million doubles. */
const ERROR_MAX = 1e-13;

/** Removes a sum's rounding error: 158325.4399999997 becomes 158325.44. Other numbers are unchanged. */
export function withoutNoise(text: string): string {
  const [, decimals = '', kept = ''] = /^-?\d+\.((\d*?)(?:0{4,}|9{4,})\d{1,4})$/.exec(text) ?? [];
  if (decimals.length < DECIMALS_MIN) return text;
  const rounded = Number(text).toFixed(kept.length);
  return Math.abs(Number(rounded) / Number(text) - 1) < ERROR_MAX ? rounded : text;
}

const exact = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 });
const short = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 6 });
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 4 });

/** Formats a value for a bar's label. */
export function barText(value: number): string {
  return (Math.abs(value) < 1 ? short : exact).format(value);
}

/** Formats a value briefly, for a chart's axis. */
export function axisText(value: number): string {
  return (Math.abs(value) < 100_000 ? short : compact).format(value);
}
