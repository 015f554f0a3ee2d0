// Kafka Connect and Debezium send dates, times and decimals as numbers and bytes, and say so in the name of the type.
import type { AvroType, Logical } from '../../schemas/index.ts';
import { decimalOfBytes } from '../avro/logical.ts';
import { SCALE_MAX } from '../values/big-numbers.ts';
import { bytesOf, isObject } from '../values/byte-writer.ts';
import { clockText, dateText, momentText } from '../values/moments.ts';

/** Returns a value that it cannot convert unchanged. */
export type Convert = (value: unknown) => unknown;

export interface Meaning {
  readonly logical: Logical;
  readonly convert?: Convert;
}

const [MILLIS, MICROS, NANOS] = [1_000, 1_000_000, 1_000_000_000];
/** For decimals without a precision, as JDBC connectors send them. Most engines have no more digits. */
const USUAL_DIGITS = 38;

const meaning = (kind: Logical['kind'], units: number, convert?: Convert): Meaning => ({
  logical: { kind, units, scale: 0 },
  ...(convert && { convert }),
});
const ofInteger =
  (convert: (value: number | bigint) => unknown): Convert =>
  (value) =>
    typeof value === 'bigint' || Number.isSafeInteger(value) ? convert(value as number | bigint) : value;

const DATE = meaning('date', 1, ofInteger(dateText));
const time = (units: number): Meaning =>
  meaning(
    'time',
    units,
    ofInteger((value) => durationText(value, units)),
  );
/** Debezium takes a time without a zone for UTC, and the text says so. */
const timestamp = (kind: 'timestamp' | 'local-timestamp', units: number): Meaning =>
  meaning(
    kind,
    units,
    ofInteger((value) => momentText(value, units)),
  );

const MEANINGS: ReadonlyMap<string, Meaning> = new Map(
  Object.entries({
    'org.apache.kafka.connect.data.Date': DATE,
    'org.apache.kafka.connect.data.Time': time(MILLIS),
    'org.apache.kafka.connect.data.Timestamp': timestamp('timestamp', MILLIS),
    'io.debezium.time.Date': DATE,
    'io.debezium.time.Time': time(MILLIS),
    'io.debezium.time.MicroTime': time(MICROS),
    'io.debezium.time.NanoTime': time(NANOS),
    'io.debezium.time.Timestamp': timestamp('local-timestamp', MILLIS),
    'io.debezium.time.MicroTimestamp': timestamp('local-timestamp', MICROS),
    'io.debezium.time.NanoTimestamp': timestamp('local-timestamp', NANOS),
    'io.debezium.time.ZonedTimestamp': meaning('timestamp', MICROS),
    'io.debezium.time.IsoTimestamp': meaning('local-timestamp', MICROS),
    'io.debezium.time.IsoDate': meaning('date', 1, (value) =>
      typeof value === 'string' ? value.replace(/Z$/, '') : value,
    ),
    'io.debezium.data.VariableScaleDecimal': meaning('big-decimal', 1, (value) =>
      isObject(value) ? (decimal(value['value'], value['scale']) ?? value) : value,
    ),
  }),
);

export function meaningOf(type: AvroType): Meaning | undefined {
  if (type.kind === 'union') return undefined;
  const { 'connect.name': name, 'connect.parameters': parameters } = Object.fromEntries(type.properties);
  if (name !== 'org.apache.kafka.connect.data.Decimal') return MEANINGS.get(name as string);
  const numberOf = (key: string): number | undefined => {
    const given = isObject(parameters) ? parameters[key] : undefined;
    return typeof given === 'string' && /^-?\d+$/.test(given) ? Number(given) : undefined;
  };
  const [scale, digits = USUAL_DIGITS] = [numberOf('scale'), numberOf('connect.decimal.precision')];
  if (scale === undefined || Math.abs(scale) > SCALE_MAX) return undefined;
  const precision = scale < 0 ? digits - scale : Math.max(digits, scale);
  return {
    logical: { kind: 'decimal', units: 1, scale: Math.max(0, scale), precision },
    convert: (value) => decimal(value, scale) ?? value,
  };
}

function decimal(digits: unknown, scale: unknown): unknown {
  const bytes = bytesOf(digits);
  return bytes !== undefined && Number.isInteger(scale) ? decimalOfBytes(bytes, scale as number) : undefined;
}

/** Databases also have the time 24:00:00, and some have longer and negative ones. */
function durationText(value: number | bigint, units: number): unknown {
  if (typeof value === 'bigint') return value;
  const rest = Math.abs(value) % units;
  return `${value < 0 ? '-' : ''}${clockText((Math.abs(value) - rest) / units, rest, units)}`;
}
