import { type JsonObject, numberOf } from '../json-text.ts';

/** An Avro logical type. `units` is the number of time units per second. */
export interface Logical {
  readonly kind: 'date' | 'time' | 'timestamp' | 'local-timestamp' | 'decimal' | 'big-decimal' | 'uuid' | 'duration';
  readonly units: number;
  readonly scale: number;
  /** Maximum number of digits of a decimal. */
  readonly precision?: number;
}

const UNITS: Readonly<Record<string, number>> = { millis: 1_000, micros: 1_000_000, nanos: 1_000_000_000 };
const SCALE_MAX = 1_000;

/** Parses a logical type. Unknown, invalid and misplaced ones are ignored, as Avro's specification requires. */
export function logicalOf(json: JsonObject): Logical | undefined {
  const name = String(json['logicalType']);
  const type = json['type'];
  const [, kind, unit = ''] = /^(timestamp|local-timestamp|time)-(millis|micros|nanos)$/.exec(name) ?? [];
  if (kind !== undefined) {
    const fits = name !== 'time-nanos' && type === (name === 'time-millis' ? 'int' : 'long');
    return fits ? { kind: kind as Logical['kind'], units: UNITS[unit]!, scale: 0 } : undefined;
  }
  if (name === 'decimal') return type === 'bytes' || type === 'fixed' ? decimalOf(json) : undefined;
  const fits =
    (name === 'date' && type === 'int') ||
    (name === 'big-decimal' && type === 'bytes') ||
    (name === 'uuid' && (type === 'string' || (type === 'fixed' && json['size'] === 16))) ||
    (name === 'duration' && type === 'fixed' && json['size'] === 12);
  return fits ? { kind: name as Logical['kind'], units: 1, scale: 0 } : undefined;
}

function decimalOf(json: JsonObject): Logical | undefined {
  const attribute = (name: string): number => numberOf(json[name]) ?? Number(json[name] ?? 0);
  const [precision, scale] = [attribute('precision'), attribute('scale')];
  const digitsMax =
    json['type'] === 'fixed' ? Math.floor(Math.log10(2) * (8 * attribute('size') - 1)) : Number.POSITIVE_INFINITY;
  const isValid =
    Number.isInteger(precision) &&
    precision >= 1 &&
    precision <= digitsMax &&
    Number.isInteger(scale) &&
    scale >= 0 &&
    scale <= Math.min(precision, SCALE_MAX);
  return isValid ? { kind: 'decimal', units: 1, scale, precision } : undefined;
}
