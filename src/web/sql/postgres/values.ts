// DuckDB's values in PostgreSQL's text and binary formats.
import type { DuckDBListValue, DuckDBStructValue, DuckDBType, DuckDBValue } from '@duckdb/node-api';
import { jsonOf, textOf } from '../duck/values.ts';
import { arrayText } from './computed/input.ts';
import { doubleText, floatText, numericBytes } from './numbers.ts';
import { DAY_MICROS, dateParts, EPOCH_DAYS, intervalText, Timestamps, timeText } from './times.ts';
import { EXACT_NUMERIC, isVaryingScale, type PostgresType, postgresType, type ScalarName } from './types.ts';
import { int16, int32, sized } from './wire.ts';

/** Writes values that are not null. */
export interface Format<Value = DuckDBValue> {
  text(value: Value): string;
  binary(value: Value): Uint8Array;
}

interface Interval {
  readonly months: number;
  readonly days: number;
  readonly micros: bigint;
}

/** DuckDB has a timestamp class for each unit. */
type Timestamp = Partial<Record<'seconds' | 'millis' | 'micros' | 'nanos', bigint>>;

/** With these, DuckDB means infinity. PostgreSQL's minus infinity is one less than DuckDB's. */
const [INT32_MAX, INT64_MAX] = [2 ** 31 - 1, 2n ** 63n - 1n];
const EPOCH_MICROS = BigInt(EPOCH_DAYS * DAY_MICROS);

function packed(size: number, write: (bytes: Buffer) => unknown): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  write(bytes);
  return bytes;
}

const int64 = (value: bigint): Buffer => packed(8, (bytes) => bytes.writeBigInt64BE(value));

const PLAIN: Partial<Record<ScalarName, Format<never>>> = {
  bool: { text: (value: boolean) => (value ? 't' : 'f'), binary: (value: boolean) => Buffer.of(Number(value)) },
  int2: { text: String, binary: int16 },
  int4: { text: String, binary: int32 },
  int8: { text: String, binary: (value: number | bigint) => int64(BigInt(value)) },
  float4: { text: floatText, binary: (value) => packed(4, (bytes) => bytes.writeFloatBE(value)) },
  float8: { text: (value) => doubleText(value), binary: (value) => packed(8, (bytes) => bytes.writeDoubleBE(value)) },
  bytea: {
    text: ({ bytes }: { bytes: Uint8Array }) => `\\x${Buffer.from(bytes).toString('hex')}`,
    binary: ({ bytes }: { bytes: Uint8Array }) => bytes,
  },
  date: {
    text: ({ days }: Interval) => (Math.abs(days) === INT32_MAX ? infinity(days) : dateParts(days).join('')),
    binary: ({ days }: Interval) => int32(days === INT32_MAX ? days : Math.max(days - EPOCH_DAYS, -INT32_MAX - 1)),
  },
  time: { text: ({ micros }: Interval) => timeText(micros), binary: ({ micros }: Interval) => int64(micros) },
  interval: {
    text: ({ months, days, micros }: Interval) => intervalText(months, days, micros),
    binary: ({ months, days, micros }: Interval) => Buffer.concat([int64(micros), int32(days), int32(months)]),
  },
  uuid: { text: String, binary: (value) => Buffer.from(String(value).replaceAll('-', ''), 'hex') },
};

/** The format of a column that has `own` in the engine, and is sent as `type`. */
export function formatOf(own: DuckDBType, type: PostgresType, zone: string): Format {
  const { scalar, isArray } = type;
  if (isArray) {
    const item = postgresType(scalar);
    return arrayFormat(formatOf((own as { valueType: DuckDBType }).valueType, item, zone), item.oid) as Format;
  }
  if (scalar === 'timestamp' || scalar === 'timestamptz')
    return timestampFormat(new Timestamps(scalar === 'timestamp' ? undefined : zone)) as Format;
  if (scalar === 'numeric') return numericFormat(own);
  const text = (value: DuckDBValue): string => (scalar === 'json' ? jsonOf : textOf)(value, own, true)!;
  return (PLAIN[scalar] as Format | undefined) ?? { text, binary: (value) => Buffer.from(text(value)) };
}

function numericFormat(own: DuckDBType): Format {
  const isVarying = isVaryingScale(String(own));
  const text = (value: DuckDBValue): string => {
    const exact = (value as DuckDBStructValue).entries?.[EXACT_NUMERIC];
    // DuckDB leaves out the zero of `0.5` if the type has no digit for it.
    const digits = String(exact ?? value).replace(/^(-?)\./, '$10.');
    return isVarying ? digits.replace(/\.?0*$/, '') : digits;
  };
  return { text, binary: (value) => numericBytes(text(value)) };
}

function infinity(sign: number | bigint): string {
  return sign > 0 ? 'infinity' : '-infinity';
}

function timestampFormat(timestamps: Timestamps): Format<Timestamp> {
  const isInfinite = (count: bigint): boolean => count === INT64_MAX || count === -INT64_MAX;
  const microsOf = ({ seconds, millis, micros, nanos }: Timestamp): bigint => {
    const count = (micros ?? nanos ?? millis ?? seconds)!;
    if (micros !== undefined || isInfinite(count)) return count;
    if (nanos !== undefined) return (count < 0n ? count - 999n : count) / 1_000n;
    return count * (millis === undefined ? 1_000_000n : 1_000n);
  };
  return {
    text(value) {
      const micros = microsOf(value);
      return isInfinite(micros) ? infinity(micros) : timestamps.text(micros);
    },
    binary(value) {
      const micros = microsOf(value);
      if (isInfinite(micros)) return int64(micros > 0n ? micros : micros - 1n);
      return int64(micros - EPOCH_MICROS);
    },
  };
}

function arrayFormat(item: Format, oid: number): Format<DuckDBListValue> {
  return {
    text: ({ items }) => arrayText(items.map((each) => (each === null ? null : item.text(each)))),
    binary({ items }) {
      // The number of dimensions, whether there is a null, the type, and each dimension's length and first index.
      const head = items.length === 0 ? [0, 0, oid] : [1, Number(items.includes(null)), oid, items.length, 1];
      return Buffer.concat([
        ...head.map(int32),
        ...items.map((each) => sized(each === null ? null : item.binary(each))),
      ]);
    },
  };
}
