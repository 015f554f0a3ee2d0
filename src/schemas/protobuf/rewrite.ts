import { jsonNameOf } from './descriptor-types.ts';
import type { Names } from './names.ts';
import { mergeOptions, normalizeOptions } from './option-values.ts';
import type { Enum, Extension, Field, Message, Option, ProtoFile, Range, Reserved } from './types.ts';

/**
 * Callbacks that rewrite the parts of a file, innermost first. `scope` is the full name of the message or package
 * around a part.
 */
interface Rewriting {
  type?(name: string, scope: string): string;
  options?(options: readonly Option[], scope: string): readonly Option[];
  field?(field: Field): Field;
  enum?(value: Enum): Enum;
  message?(message: Message): Message;
  extensions?(extensions: readonly Extension[]): readonly Extension[];
}

function rewrite(file: ProtoFile, rules: Rewriting): ProtoFile {
  const type = (name: string, scope: string): string => rules.type?.(name, scope) ?? name;
  const optioned = <Part extends { readonly options: readonly Option[] }>(part: Part, scope: string): Part => ({
    ...part,
    options: rules.options?.(part.options, scope) ?? part.options,
  });
  const field = (each: Field, scope: string): Field => {
    const changed = { ...optioned(each, scope), type: each.isGroup ? each.type : type(each.type, scope) };
    return rules.field?.(changed) ?? changed;
  };
  const definitions = (owner: Message | ProtoFile, scope: string) => {
    const extensions = owner.extensions.map((each) => ({
      type: type(each.type, scope),
      fields: each.fields.map((inner) => field(inner, scope)),
    }));
    const enums = owner.enums.map((each) => ({
      ...optioned(each, scope),
      values: each.values.map((value) => optioned(value, scope)),
    }));
    return {
      messages: owner.messages.map((each) => message(each, scope === '' ? each.name : `${scope}.${each.name}`)),
      enums: enums.map((each) => rules.enum?.(each) ?? each),
      extensions: rules.extensions?.(extensions) ?? extensions,
    };
  };
  const message = (each: Message, scope: string): Message => {
    const changed = {
      ...optioned(each, scope),
      ...definitions(each, scope),
      fields: each.fields.map((inner) => field(inner, scope)),
      oneofs: each.oneofs.map((oneof) => optioned(oneof, scope)),
    };
    return rules.message?.(changed) ?? changed;
  };
  const scope = file.package;
  const services = file.services.map((service) => ({
    ...optioned(service, scope),
    methods: service.methods.map((each) => ({
      ...optioned(each, scope),
      input: type(each.input, scope),
      output: type(each.output, scope),
    })),
  }));
  return { ...optioned(file, scope), ...definitions(file, scope), services };
}

/** Removes the differences between a source text and its descriptor. Keeps the order of fields and messages. */
export function inOneSpelling(file: ProtoFile, names: Names): ProtoFile {
  const isImplied = ({ name, value }: Option, field: Field): boolean =>
    name === 'json_name' && 'text' in value && value.text === jsonNameOf(field.name);
  return rewrite(
    { ...file, isSyntaxImplied: false },
    {
      type: (name, scope) => names.qualify(name, scope),
      options: (options) => normalizeOptions(mergeOptions(options)),
      field: (field) => ({ ...field, options: field.options.filter((option) => !isImplied(option, field)) }),
      enum: (each) => ({ ...each, reserved: oneByOne(each.reserved) }),
      message: withSingleRanges,
    },
  );
}

/** Confluent's normal form: full names of types, and everything in a fixed order except the messages. */
export function normalize(file: ProtoFile, names: Names): ProtoFile {
  const byNumber = (fields: readonly Field[]): Field[] => fields.toSorted((a, b) => a.number - b.number);
  const imports = [...new Map(file.imports.map((each) => [each.path, each])).values()];
  return rewrite(
    { ...file, isSyntaxImplied: file.syntax === 'proto2', imports: imports.sort((a, b) => (a.path < b.path ? -1 : 1)) },
    {
      type: (name, scope) => names.qualify(name, scope),
      options(options, scope) {
        const resolved = options.map((option) => ({ ...option, name: names.optionName(option.name, scope) }));
        return normalizeOptions(mergeOptions(resolved, (name) => names.isRepeatedOption(name)));
      },
      enum: (each) => ({
        ...each,
        reserved: oneByOne(each.reserved),
        values: each.values.toSorted((a, b) => a.number - b.number || (a.name < b.name ? -1 : 1)),
      }),
      message(message) {
        const fields = byNumber(message.fields);
        const firsts = new Map(fields.toReversed().map(({ oneof, number }) => [oneof, number]));
        const oneofs = message.oneofs.filter(({ name }) => firsts.has(name));
        return {
          ...withSingleRanges(message),
          fields,
          oneofs: oneofs.sort((a, b) => firsts.get(a.name)! - firsts.get(b.name)!),
        };
      },
      extensions: (all) =>
        [...Map.groupBy(all, ({ type }) => type)].map(([type, same]) => ({
          type,
          fields: byNumber(same.flatMap(({ fields }) => fields)),
        })),
    },
  );
}

/** Removes extensions, and options other than Protobuf's and Confluent's, for clients that cannot read them. */
export function withoutExtensions(file: ProtoFile): ProtoFile {
  return rewrite(file, {
    options: (options) => options.filter(({ name }) => !name.startsWith('(') || name.startsWith('(confluent.')),
    message: (message) => ({ ...message, extensionRanges: [] }),
    extensions: () => [],
  });
}

function withSingleRanges(message: Message): Message {
  const extensionRanges = inOrder(message.extensionRanges.flat()).map((range) => [range]);
  return { ...message, reserved: oneByOne(message.reserved), extensionRanges };
}

function oneByOne({ ranges, names }: Reserved): Reserved {
  return { ranges: inOrder(ranges), names: names.toSorted() };
}

function inOrder(ranges: readonly Range[]): Range[] {
  return ranges.toSorted(([a], [b]) => a - b);
}
