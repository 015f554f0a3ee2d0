import { scaled, signedBytes, signedInteger, unscaled } from './big-numbers.ts';
import { momentText, parseMoment } from './moments.ts';

type Fields = Record<string, unknown>;

/** A message type with a form of its own in JSON. */
interface WellKnown {
  /** Undefined: as any other message. */
  fromMessage(fields: Fields): unknown;
  /** Undefined if the value is not in that form. */
  toMessage(value: unknown): Fields | undefined;
}

const NANOS = 1_000_000_000;

const wrapper: WellKnown = {
  fromMessage: ({ value }) => value,
  toMessage: (value) => ({ value }),
};

const WELL_KNOWN: Readonly<Record<string, WellKnown>> = {
  Timestamp: {
    fromMessage: ({ seconds, nanos }) =>
      nanos === 0 || Number(nanos) % 1_000_000 === 0
        ? momentText(BigInt(seconds as number) * 1_000n + BigInt(Number(nanos) / 1_000_000), 1_000)
        : momentText(BigInt(seconds as number) * BigInt(NANOS) + BigInt(nanos as number), NANOS),
    toMessage: (value) => {
      const total = typeof value === 'string' ? parseMoment(value, NANOS) : undefined;
      if (total === undefined) return undefined;
      const nanos = ((total % BigInt(NANOS)) + BigInt(NANOS)) % BigInt(NANOS);
      return { seconds: (total - nanos) / BigInt(NANOS), nanos: Number(nanos) };
    },
  },
  Duration: {
    fromMessage: ({ seconds, nanos }) => {
      const sign = Number(seconds) < 0 || Number(nanos) < 0 ? '-' : '';
      const fraction = String(Math.abs(Number(nanos)))
        .padStart(9, '0')
        .replace(/0+$/, '');
      return `${sign}${String(seconds).replace('-', '')}${fraction === '' ? '' : `.${fraction}`}s`;
    },
    toMessage: (value) => {
      const [, sign, seconds, fraction = ''] = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(String(value)) ?? [];
      if (seconds === undefined) return undefined;
      return { seconds: Number(`${sign}${seconds}`), nanos: Number(`${sign}${fraction.padEnd(9, '0')}`) };
    },
  },
  FieldMask: {
    fromMessage: ({ paths }) => (paths as string[]).join(','),
    toMessage: (value) => (typeof value === 'string' ? { paths: value === '' ? [] : value.split(',') } : undefined),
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
      return value?.constructor === Object ? { struct_value: value } : { number_value: Number(value) };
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
  fromMessage: ({ value, scale }) => {
    const number = signedInteger(value as Buffer);
    return number === undefined || Math.abs(Number(scale)) > 1_000 ? undefined : scaled(number, Number(scale));
  },
  toMessage: (value) => {
    const text = String(value);
    const scale = /\.(\d+)$/.exec(text)?.[1]?.length ?? 0;
    const number = unscaled(text, scale);
    return number === undefined
      ? undefined
      : { value: signedBytes(number), precision: String(number).replace('-', '').length, scale };
  },
};

export function wellKnown(name: string): WellKnown | undefined {
  if (name === 'confluent.type.Decimal') return decimal;
  return name.startsWith('google.protobuf.') ? WELL_KNOWN[name.slice('google.protobuf.'.length)] : undefined;
}
