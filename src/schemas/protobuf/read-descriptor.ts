import { InvalidSchemaError } from '../errors.ts';
import { descriptorTypes, toOptions } from './descriptor-options.ts';
import {
  EDITIONS,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  GROUP,
  jsonNameOf,
  LABELS,
  type MessageDescriptor,
  type RangeDescriptor,
} from './descriptor-types.ts';
import { type Enum, type Field, type Message, type Option, type ProtoFile, type Range, SCALARS } from './types.ts';

const SCALAR_NAMES = new Map([...SCALARS].map(([name, number]) => [number, name]));

/** Whether a schema is a descriptor in Base64 instead of text. */
export function isSerialized(text: string): boolean {
  return /^[A-Za-z0-9+/]+={0,2}$/.test(text.trim());
}

export function readDescriptor(text: string): ProtoFile {
  const type = descriptorTypes().lookupType('google.protobuf.FileDescriptorProto');
  let file: FileDescriptor;
  try {
    file = type.toObject(type.decode(Buffer.from(text, 'base64')), { arrays: false, longs: String }) as FileDescriptor;
  } catch (error) {
    throw new InvalidSchemaError(`no FileDescriptorProto in Base64: ${(error as Error).message}`);
  }
  const { syntax = 'proto2', dependency = [], publicDependency = [], weakDependency = [] } = file;
  const edition = Object.entries(EDITIONS).find(([, number]) => number === file.edition)?.[0];
  return {
    syntax: syntax === 'editions' ? (edition ?? '2023') : syntax,
    isSyntaxImplied: file.syntax === undefined,
    package: file.package ?? '',
    imports: dependency.map((path, index) => ({
      path,
      kind: publicDependency.includes(index) ? 'public' : weakDependency.includes(index) ? 'weak' : '',
    })),
    messages: (file.messageType ?? []).map((each) => readMessage(each, syntax)),
    enums: (file.enumType ?? []).map(readEnum),
    services: (file.service ?? []).map(({ name, method = [], options }) => ({
      name,
      options: toOptions('ServiceOptions', options),
      methods: method.map((each) => ({
        name: each.name,
        input: each.inputType,
        output: each.outputType,
        isInputStream: each.clientStreaming === true,
        isOutputStream: each.serverStreaming === true,
        options: toOptions('MethodOptions', each.options),
      })),
    })),
    extensions: readExtensions(file.extension, syntax),
    options: toOptions('FileOptions', file.options),
  };
}

function readMessage(message: MessageDescriptor, syntax: string): Message {
  const { name, field = [], nestedType = [], oneofDecl = [] } = message;
  // The compiler adds a synthetic oneof for each optional field of proto3.
  const synthetic = new Set(field.filter((each) => each.proto3Optional === true).map((each) => each.oneofIndex));
  const fields = field.map((each): Field => {
    const oneof = synthetic.has(each.oneofIndex) ? undefined : oneofDecl[each.oneofIndex ?? -1]?.name;
    return { ...readField(each, syntax), oneof };
  });
  return {
    name,
    fields,
    oneofs: oneofDecl
      .filter((_, index) => !synthetic.has(index))
      .map((each) => ({ name: each.name, options: toOptions('OneofOptions', each.options) })),
    // Keep the map entry messages, because message indexes in records count them.
    messages: nestedType.map((each) => readMessage(each, syntax)),
    enums: (message.enumType ?? []).map(readEnum),
    extensions: readExtensions(message.extension, syntax),
    extensionRanges: readRanges(message.extensionRange, 1).map((range) => [range]),
    reserved: { ranges: readRanges(message.reservedRange, 1), names: message.reservedName ?? [] },
    options: toOptions('MessageOptions', message.options),
  };
}

function readField(field: FieldDescriptor, syntax: string): Field {
  const { name, number, label = 1, type, defaultValue, jsonName, proto3Optional, options } = field;
  const own: Option[] = [];
  if (defaultValue !== undefined) {
    const isText = type === SCALARS.get('string') || type === SCALARS.get('bytes');
    own.push({ name: 'default', value: { kind: isText ? 'string' : 'plain', text: defaultValue } });
  }
  if (jsonName !== undefined && jsonName !== jsonNameOf(name))
    own.push({ name: 'json_name', value: { kind: 'string', text: jsonName } });
  const isPlain = label === 1 && syntax !== 'proto2' && proto3Optional !== true;
  return {
    label: isPlain || (field.oneofIndex !== undefined && proto3Optional !== true) ? '' : LABELS[label],
    type: typeName(field),
    name,
    number,
    ...(type === GROUP ? { isGroup: true } : {}),
    options: [...own, ...toOptions('FieldOptions', options)],
  };
}

function typeName({ type, typeName: name = '' }: FieldDescriptor): string {
  return SCALAR_NAMES.get(type ?? 0) ?? (type === GROUP ? name.split('.').at(-1)! : name);
}

function readEnum({ name, value = [], reservedRange, reservedName = [], options }: EnumDescriptor): Enum {
  return {
    name,
    values: value.map((each) => ({
      name: each.name,
      number: each.number ?? 0,
      options: toOptions('EnumValueOptions', each.options),
    })),
    // Unlike message ranges, enum ranges include their end.
    reserved: { ranges: readRanges(reservedRange, 0), names: reservedName },
    options: toOptions('EnumOptions', options),
  };
}

function readRanges(ranges: readonly RangeDescriptor[] = [], endOffset: number): Range[] {
  return ranges.map(({ start = 0, end = 0 }) => [start, end - endOffset]);
}

function readExtensions(fields: readonly FieldDescriptor[] = [], syntax: string): ProtoFile['extensions'] {
  const byType = Map.groupBy(fields, (each) => each.extendee!);
  return [...byType].map(([type, all]) => ({ type, fields: all.map((each) => readField(each, syntax)) }));
}
