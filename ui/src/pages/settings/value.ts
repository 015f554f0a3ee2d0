import { formatBytes, formatDuration } from '../../format.ts';
import { millisecondsOf, unitOf } from '../../units.ts';
import type { Setting } from './types.ts';

/** A readable form of a value: `604800000` for retention.ms is 7 d. Undefined if the number needs none. */
export function meaningOf(name: string, value: string | null): string | undefined {
  const number = Number(value);
  const unit = unitOf(name);
  if (unit === undefined || value === null || value === '' || !Number.isFinite(number)) return undefined;
  if (number === -1 || number > Number.MAX_SAFE_INTEGER) return 'no limit';
  if (unit === 'bytes') return number >= 1_000 ? formatBytes(number) : undefined;
  const ms = number * millisecondsOf(unit);
  return ms >= 1_000 ? formatDuration(ms) : undefined;
}

/** What may be entered, in a few words. */
export function allowedText({ choices, min, max, type }: Setting): string | undefined {
  if (choices !== null) return `${type === 'list' ? 'any of' : 'one of'} ${choices.join(', ')}`;
  if (type === 'boolean') return 'true or false';
  if (min !== null && max !== null) return `${min} to ${max}`;
  if (min !== null) return `${min} or more`;
  return max === null ? undefined : `at most ${max}`;
}
