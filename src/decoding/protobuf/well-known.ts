import { decimalParts, SCALE_MAX, scaled, signedBytes, signedInteger } from '../values/big-numbers.ts';
import { isObject, numberText } from '../values/byte-writer.ts';
import { momentText, parseMoment } from '../values/moments.ts';

type Fields = Record<string, unknown>;

/** A well-known message type with a special JSON representation. */
interface WellKnown {
  /** Returns undefined if the value must be shown like an ordinary message. */
  fromMessage(fields: Fields): unknown;
  /** Returns undefined if the value does not have the expected JSON format. */
  toMessage(value: unknown): Fields | undefined;
  /** The expected JSON format, for error messages. */
  readonly expected?: string;
}

export const ANY = 'google.protobuf.Any';

const NANOS = 1_000_000_000;
/** Valid range of a Timestamp: the years 1 to 9999. */
const [SECONDS_MIN, SECONDS_MAX] = [-62_135_596_800, 253_402_300_799];
/** 10,000 years. */
const DURATION_SECONDS_MAX = 315_576_000_000;

const wrapper: WellKnown = {
  fromMessage: ({ value }) => value,
  toMessage: (value) => ({ value }),
};

const WELL_KNOWN: Readonly<Record<string, WellKnown>> = {
  Timestamp: {
    expected: 'a time such as 2026-01-31T12:30:00Z, in the years 1 to 9999',
    fromMessage: (fields) => {
      const [seconds, nanos] = [BigInt(fields['seconds'] as number), fields['nanos'] as number];
      if (nanos < 0 || nanos >= NANOS || seconds < SECONDS_MIN || seconds > SECONDS_MAX) return undefined;
      return nanos % 1_000_000 === 0
        ? momentText(seconds * 1_000n + BigInt(nanos / 1_000_000), 1_000)
        : momentText(seconds * BigInt(NANOS) + BigInt(nanos), NANOS);
    },
    toMessage: (value) => {
      const total = typeof value === 'string' ? parseMoment(value, NANOS) : undefined;
      if (total === undefined) return undefined;
      const nanos = ((total % BigInt(NANOS)) + BigInt(NANOS)) % BigInt(NANOS);
      const seconds = (total - nanos) / BigInt(NANOS);
      return seconds < SECONDS_MIN || seconds > SECONDS_MAX ? undefined : { seconds, nanos };
    },
  },
  Duration: {
    expected: 'a duration such as "1.5s", of 10,000 years at most',
    fromMessage: (fields) => {
      const [seconds, nanos] = [Number(fields['seconds']), Number(fields['nanos'])];
      if (seconds * nanos < 0 || Math.abs(nanos) >= NANOS || Math.abs(seconds) > DURATION_SECONDS_MAX) return undefined;
      const fraction = String(Math.abs(nanos)).padStart(9, '0').replace(/0+$/, '');
      return `${seconds < 0 || nanos < 0 ? '-' : ''}${Math.abs(seconds)}${fraction === '' ? '' : `.${fraction}`}s`;
    },
    toMessage: (value) => {
      const text = typeof value === 'string' ? value : '';
      const [, sign, seconds, fraction = ''] = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text) ?? [];
      if (seconds === undefined || Number(seconds) > DURATION_SECONDS_MAX) return undefined;
      return { seconds: Number(`${sign}${seconds}`), nanos: Number(`${sign}${fraction.padEnd(9, '0')}`) };
    },
  },
  FieldMask: {
    expected: 'a text of paths with commas between them',
    fromMessage: ({ paths }) => (paths as string[]).join(','),
    toMessage: (value) => {
      if (typeof value !== 'string') return undefined;
      // Protobuf's JSON mapping writes the paths in camel case.
      const paths = value.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
      return { paths: paths === '' ? [] : paths.split(',') };
    },
  },
  Struct: {
    fromMessage: ({ fields }) => fields,
    toMessage: (value) => ({ fields: value }),
  },
  ListValue: {
    fromMessage: ({ values }) => values,
    toMessage: (value) => ({ values: value }),
  },
  Value: {
    fromMessage: (fields) => {
      const [name, value] = Object.entries(fields)[0] ?? [];
      return name === undefined || name === 'null_value' ? null : value;
    },
    toMessage: (value) => {
      if (value === null) return { null_value: 0 };
      if (typeof value === 'string') return { string_value: value };
      if (typeof value === 'boolean') return { bool_value: value };
      if (Array.isArray(value)) return { list_value: value };
      return isObject(value) ? { struct_value: value } : { number_value: value };
    },
  },
  DoubleValue: wrapper,
  FloatValue: wrapper,
  Int64Value: wrapper,
  UInt64Value: wrapper,
  Int32Value: wrapper,
  UInt32Value: wrapper,
  BoolValue: wrapper,
  StringValue: wrapper,
  BytesValue: wrapper,
};

const decimal: WellKnown = {
  expected: 'a number',
  fromMessage: ({ value, scale }) => {
    const number = signedInteger(value as Buffer);
    return number === undefined || Math.abs(Number(scale)) > SCALE_MAX ? undefined : scaled(number, Number(scale));
  },
  toMessage: (value) => {
    const parts = decimalParts(numberText(value) ?? '');
    if (parts === undefined) return undefined;
    const { digits, scale } = parts;
    return { value: signedBytes(digits), precision: String(digits).replace('-', '').length, scale };
  },
};

const BY_NAME: ReadonlyMap<string, WellKnown> = new Map([
  ...Object.entries(WELL_KNOWN).map(([name, known]) => [`google.protobuf.${name}`, known] as const),
  ['confluent.type.Decimal', decimal],
]);

export function wellKnown(name: string): WellKnown | undefined {
  return BY_NAME.get(name);
}

/**
 * Whether a type has a special JSON representation. An Any holds such a message in the field `value`, and the fields of
 * other messages next to `@type`.
 */
export function hasOwnForm(name: string): boolean {
  return name === ANY || BY_NAME.has(name);
}
