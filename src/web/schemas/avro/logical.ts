import { type JsonObject, numberOf } from '../json-text.ts';

/** What an Avro type's bytes mean beyond the type itself. `units` is that of times, per second. */
export interface Logical {
  readonly kind: 'date' | 'time' | 'timestamp' | 'local-timestamp' | 'decimal' | 'uuid' | 'duration';
  readonly units: number;
  readonly scale: number;
}

const UNITS: Readonly<Record<string, number>> = { millis: 1_000, micros: 1_000_000, nanos: 1_000_000_000 };

/** Unknown logical types, and those on a type where they mean nothing, are ignored, as Avro's specification asks. */
export function logicalOf(json: JsonObject): Logical | undefined {
  const name = String(json['logicalType']);
  const type = json['type'];
  const [, kind, unit = ''] = /^(timestamp|local-timestamp|time)-(millis|micros|nanos)$/.exec(name) ?? [];
  if (kind !== undefined && (type === 'long' || type === 'int'))
    return { kind: kind as Logical['kind'], units: UNITS[unit]!, scale: 0 };
  const scale = numberOf(json['scale']) ?? Number(json['scale'] ?? 0);
  const fits =
    (name === 'date' && type === 'int') ||
    (name === 'decimal' &&
      (type === 'bytes' || type === 'fixed') &&
      Number.isInteger(scale) &&
      scale >= 0 &&
      scale <= 1_000) ||
    (name === 'uuid' && (type === 'string' || (type === 'fixed' && json['size'] === 16))) ||
    (name === 'duration' && type === 'fixed' && json['size'] === 12);
  return fits ? { kind: name as Logical['kind'], units: 1, scale } : undefined;
}
