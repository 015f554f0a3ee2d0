import type { Option, OptionValue } from './types.ts';

type Entry = readonly [name: string, value: OptionValue];

/** Options that may be given several times, and then are a list. */
const REPEATED = new Set(['targets', 'edition_defaults', 'declaration']);

/** Merges options by name: `(a).b = 1, (a).c = 2` becomes `(a) = { b: 1, c: 2 }`. Repeated options are unchanged. */
export function mergeOptions(options: readonly Option[], isRepeated = (_name: string): boolean => false): Option[] {
  const whole = options.map(({ name, value }): Option => {
    const [, first = name, rest = ''] = /^(\([^)]*\))\.([\w.]+)$/.exec(name) ?? [];
    const path = rest === '' ? [] : rest.split('.');
    return {
      name: first,
      value: path.reduceRight<OptionValue>((inner, part) => ({ kind: 'message', fields: [[part, inner]] }), value),
    };
  });
  return [...Map.groupBy(whole, ({ name }) => name)].flatMap(([name, same]) =>
    REPEATED.has(name) || isRepeated(name) ? same : [{ name, value: merged(same.map(({ value }) => value)) }],
  );
}

/** Merges the values of a repeated field: into one message if all are messages, otherwise into a list. */
function merged(values: readonly OptionValue[]): OptionValue {
  if (values.length === 1) return values[0]!;
  if (!values.every((each) => each.kind === 'message')) return listOf(values);
  const parts = values.flatMap(({ fields }) => grouped(fields, listOf));
  return { kind: 'message', fields: grouped(parts, merged) };
}

function listOf(values: readonly OptionValue[]): OptionValue {
  return { kind: 'list', items: values.flatMap((each) => (each.kind === 'list' ? each.items : [each])) };
}

function grouped(fields: readonly Entry[], join: (values: readonly OptionValue[]) => OptionValue): Entry[] {
  return [...Map.groupBy(fields, ([name]) => name)].map(([name, same]) => [
    name,
    same.length === 1 ? same[0]![1] : join(same.map(([, value]) => value)),
  ]);
}

/** The fields of a value, each once. */
export function fieldsOf(value: OptionValue | undefined): Entry[] {
  return value?.kind === 'message' ? grouped(value.fields, listOf) : [];
}

/** Sorts options by name and normalizes their values. */
export function normalizeOptions(options: readonly Option[]): Option[] {
  const key = ({ name }: Option): string => name.replace(/[()]/g, '');
  return options
    .map(({ name, value }) => ({ name, value: normalized(value) }))
    .sort((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
}

function normalized(value: OptionValue): OptionValue {
  switch (value.kind) {
    case 'string':
      return value;
    case 'plain':
      return { kind: 'plain', text: numberText(value.text) };
    case 'list':
      return value.items.length === 1
        ? normalized(value.items[0]!)
        : { kind: 'list', items: value.items.map(normalized) };
    case 'message': {
      const fields = fieldsOf(value).filter(([, each]) => each.kind !== 'list' || each.items.length > 0);
      const ordered = fields.sort(([a], [b]) => (a < b ? -1 : 1));
      return { kind: 'message', fields: ordered.map(([name, each]) => [name, normalized(each)]) };
    }
  }
}

function numberText(text: string): string {
  const [, sign = '', digits] = /^(-?)(0[xX][\da-fA-F]+|0[0-7]*|[1-9]\d*)$/.exec(text) ?? [];
  if (digits !== undefined) return `${sign}${BigInt(digits.replace(/^0(?=\d)/, '0o'))}`;
  return /^-?[\d.]/.test(text) && Number.isFinite(Number(text)) ? String(Number(text)) : text;
}
