/** A group's starting position in a partition: the end, the start, or the records of the last `durationMs`. */
export type OffsetReset = 'latest' | 'earliest' | { readonly durationMs: number };

const MS_PER_SECOND = 1_000;
const MS_PER_MINUTE = 60 * MS_PER_SECOND;
const MS_PER_HOUR = 60 * MS_PER_MINUTE;
const MS_PER_DAY = 24 * MS_PER_HOUR;

/** Parses a value of share.auto.offset.reset; undefined if it is not valid. */
export function parseOffsetReset(value: string): OffsetReset | undefined {
  const text = value.toLowerCase();
  if (text === 'latest' || text === 'earliest') return text;
  const parts = /^by_duration:\+?p(?=.)(?:(\d+)d)?(?:t(?=.)(?:(\d+)h)?(?:(\d+)m)?(?:(\d+(?:\.\d{1,9})?)s)?)?$/.exec(
    text,
  );
  if (parts === null) return undefined;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = parts.slice(1).map((part) => Number(part ?? 0));
  const durationMs = days * MS_PER_DAY + hours * MS_PER_HOUR + minutes * MS_PER_MINUTE + seconds * MS_PER_SECOND;
  return { durationMs: Math.round(durationMs) };
}
