import { createRequire } from 'node:module';
import protobuf from 'protobufjs';
import type { Option, OptionValue } from './types.ts';

/** Confluent's options for documentation, tags and rules of fields. Rules for encryption depend on them. */
const META = `
syntax = "proto3";
package confluent;
message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
extend google.protobuf.FileOptions { Meta file_meta = 1088; }
extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
`;

let types: protobuf.Root | undefined;

/** The messages of google/protobuf/descriptor.proto, with Confluent's options. */
export function descriptorTypes(): protobuf.Root {
  if (types !== undefined) return types;
  types = protobuf.Root.fromJSON(createRequire(import.meta.url)('protobufjs/google/protobuf/descriptor.json'));
  protobuf.parse(META, types, { keepCase: true });
  types.resolveAll();
  return types;
}

/** Converts a descriptor's options to their source form. Options of unknown extensions are dropped. */
export function toOptions(typeName: string, options: object | undefined): Option[] {
  if (options === undefined) return [];
  const type = descriptorTypes().lookupType(`google.protobuf.${typeName}`);
  return Object.entries(options)
    .filter(([name]) => name !== 'uninterpretedOption')
    .flatMap(([name, value]) => {
      const field = type.fields[name];
      if (field === undefined) return [];
      const written = name.startsWith('.') ? `(${name.slice(1)})` : toSnakeCase(name);
      return [{ name: written, value: toValue(field, value) }];
    });
}

function toValue(field: protobuf.Field, value: unknown): OptionValue {
  if (Array.isArray(value)) return { kind: 'list', items: value.map((each) => toValue(field, each)) };
  field.resolve();
  const { resolvedType } = field;
  if (resolvedType instanceof protobuf.Enum)
    return { kind: 'plain', text: resolvedType.valuesById[value as number] ?? String(value) };
  if (field instanceof protobuf.MapField) {
    const items = Object.entries(value as object).map(([key, each]): OptionValue => {
      const fields = [
        ['key', { kind: 'string', text: key }],
        ['value', { kind: 'string', text: String(each) }],
      ] as const;
      return { kind: 'message', fields };
    });
    return { kind: 'list', items };
  }
  if (resolvedType instanceof protobuf.Type) {
    const fields = Object.entries(value as object).map(([name, each]): [string, OptionValue] => [
      toSnakeCase(name),
      toValue(resolvedType.fields[name]!, each),
    ]);
    return { kind: 'message', fields };
  }
  return { kind: field.type === 'string' || field.type === 'bytes' ? 'string' : 'plain', text: String(value) };
}

/** Converts options to a descriptor's options message; undefined if none can be represented there. */
export function toOptionMessage(typeName: string, options: readonly Option[]): object | undefined {
  if (options.length === 0) return undefined;
  const type = descriptorTypes().lookupType(`google.protobuf.${typeName}`);
  const message: Record<string, unknown> = {};
  for (const { name, value } of options) {
    const [first = '', ...rest] = name.startsWith('(')
      ? [
          `.${name.slice(1, name.indexOf(')')).replace(/^\./, '')}`,
          ...name
            .slice(name.indexOf(')') + 1)
            .split('.')
            .filter(Boolean),
        ]
      : name.split('.');
    const key = first.startsWith('.') ? first : toCamelCase(first);
    // `(confluent.field_meta).doc = "x"` is the same as `(confluent.field_meta) = { doc: "x" }`.
    const whole = rest.reduceRight<OptionValue>((inner, part) => ({ kind: 'message', fields: [[part, inner]] }), value);
    const field = type.fields[key] ?? type.fields[first.replace(/^\.(?!confluent\.)/, '.confluent.')];
    if (field === undefined) continue;
    const converted = fromValue(field, whole);
    const before = message[field.name];
    message[field.name] =
      rest.length > 0 && typeof before === 'object' ? { ...before, ...(converted as object) } : converted;
  }
  return Object.keys(message).length === 0 ? undefined : message;
}

function fromValue(field: protobuf.Field, value: OptionValue): unknown {
  field.resolve();
  if (field instanceof protobuf.MapField) {
    const items = value.kind === 'list' ? value.items : [value];
    return Object.fromEntries(items.map((item) => [entryText(item, 'key'), entryText(item, 'value')]));
  }
  if (field.repeated) return (value.kind === 'list' ? value.items : [value]).map((each) => fromSingle(field, each));
  return fromSingle(field, value);
}

function entryText(item: OptionValue, name: string): string {
  const found = item.kind === 'message' ? item.fields.find(([each]) => each === name)?.[1] : undefined;
  return found?.kind === 'string' || found?.kind === 'plain' ? found.text : '';
}

function fromSingle(field: protobuf.Field, value: OptionValue): unknown {
  const { resolvedType } = field;
  if (resolvedType instanceof protobuf.Type) {
    const message: Record<string, unknown> = {};
    for (const [name, each] of value.kind === 'message' ? value.fields : []) {
      const inner = resolvedType.fields[name] ?? resolvedType.fields[toCamelCase(name)];
      if (inner === undefined) continue;
      const converted = fromValue(inner, each);
      // A repeated field may be written several times.
      const before = message[inner.name];
      message[inner.name] = Array.isArray(before) ? [...before, ...(converted as unknown[])] : converted;
    }
    return message;
  }
  if (value.kind !== 'plain' && value.kind !== 'string') return undefined;
  if (resolvedType instanceof protobuf.Enum) return resolvedType.values[value.text] ?? 0;
  if (field.type === 'bool') return value.text === 'true';
  return field.type === 'string' ? value.text : Number(value.text);
}

function toSnakeCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function toCamelCase(name: string): string {
  return name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
