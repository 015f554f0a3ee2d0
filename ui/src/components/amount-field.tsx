import { formatBytes, formatCount, formatDuration } from '../format.ts';
import { millisecondsOf, readAmount, type Unit } from '../units.ts';
import { Field } from './field.tsx';

interface AmountProps {
  readonly label: string;
  readonly unit: Unit;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly placeholder?: string;
  /** Text shown after the parsed amount. */
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
}

/** A field for a duration or size that shows how it was parsed. Its form sends `readAmount(value, unit)`. */
export function AmountField({ unit, hint, ...field }: AmountProps) {
  const { value = '', error } = readAmount(field.value, unit);
  return <Field {...field} error={error ?? field.error} hint={`${understood(value, unit)} ${hint ?? ''}`} />;
}

function understood(value: string, unit: Unit): string {
  const number = Number(value);
  if (!(number > 0 && Number.isSafeInteger(number)))
    return unit === 'bytes' ? 'For example 500 KB or 64 MiB.' : 'For example 12 h or 3 d.';
  const exact = `${formatCount(number)} ${unit}`;
  const short = unit === 'bytes' ? formatBytes(number) : formatDuration(number * millisecondsOf(unit));
  return short === exact ? `= ${exact}.` : `= ${exact} (${short}).`;
}
