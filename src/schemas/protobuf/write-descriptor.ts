import type { Side } from './compatibility.ts';
import { descriptorTypes, toOptionMessage } from './descriptor-options.ts';
import {
  EDITIONS,
  ENUM,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  GROUP,
  jsonNameOf,
  LABELS,
  MESSAGE,
  type MessageDescriptor,
  type RangeDescriptor,
} from './descriptor-types.ts';
import {
  ENUM_NUMBER_MAX,
  type Enum,
  type Field,
  type Message,
  type Option,
  type ProtoFile,
  type Range,
  SCALARS,
} from './types.ts';

/** The descriptor of a file as a compiler would make it, in Base64. Options that need other files are left out. */
export function writeDescriptor(side: Side): string {
  const { file, names } = side;
  const type = descriptorTypes().lookupType('google.protobuf.FileDescriptorProto');
  const writer = new DescriptorWriter(side);
  const { syntax, imports, package: scope } = file;
  const indexesOf = (kind: string): number[] => imports.flatMap((each, index) => (each.kind === kind ? [index] : []));
  const full = (name: string): string => `.${names.resolve(name, scope) ?? name}`;
  const descriptor: FileDescriptor = {
    name: 'default',
    ...(scope === '' ? {} : { package: scope }),
    dependency: imports.map(({ path }) => path),
    publicDependency: indexesOf('public'),
    weakDependency: indexesOf('weak'),
    messageType: file.messages.map((each) => writer.message(each, scope)),
    enumType: file.enums.map(writeEnum),
    service: file.services.map(({ name, methods, options }) => ({
      name,
      method: methods.map((each) => ({
        name: each.name,
        inputType: full(each.input),
        outputType: full(each.output),
        ...(each.isInputStream ? { clientStreaming: true } : {}),
        ...(each.isOutputStream ? { serverStreaming: true } : {}),
        ...withOptions('MethodOptions', each.options),
      })),
      ...withOptions('ServiceOptions', options),
    })),
    extension: writer.extensions(file.extensions, scope),
    ...(syntax === 'proto2'
      ? {}
      : syntax === 'proto3'
        ? { syntax }
        : { syntax: 'editions', edition: EDITIONS[syntax] ?? 1000 }),
    ...withOptions('FileOptions', file.options),
  };
  return Buffer.from(type.encode(type.fromObject(descriptor)).finish()).toString('base64');
}

class DescriptorWriter {
  readonly #side: Side;
  constructor(side: Side) {
    this.#side = side;
  }

  message(message: Message, outer: string): MessageDescriptor {
    const { name, oneofs } = message;
    const scope = outer === '' ? name : `${outer}.${name}`;
    const indexes = new Map(oneofs.map((each, index) => [each.name, index]));
    const synthetic: { name: string }[] = [];
    const entries: MessageDescriptor[] = [];
    const field = message.fields.map((each): FieldDescriptor => {
      const written = this.#field(each, scope);
      if (each.keyType !== undefined) {
        const entry = `${jsonNameOf(`_${each.name}`)}Entry`;
        entries.push(this.#entry(entry, each, scope));
        return { ...written, label: 3, type: MESSAGE, typeName: `.${scope}.${entry}` };
      }
      if (each.oneof !== undefined) return { ...written, oneofIndex: indexes.get(each.oneof)! };
      if (each.label !== 'optional' || this.#side.file.syntax !== 'proto3') return written;
      synthetic.push({ name: `_${each.name}` });
      return { ...written, proto3Optional: true, oneofIndex: oneofs.length + synthetic.length - 1 };
    });
    return {
      name,
      field,
      nestedType: [...message.messages.map((each) => this.message(each, scope)), ...entries],
      enumType: message.enums.map(writeEnum),
      extension: this.extensions(message.extensions, scope),
      extensionRange: writeRanges(message.extensionRanges.flat(), 1),
      oneofDecl: [
        ...oneofs.map((each) => ({ name: each.name, ...withOptions('OneofOptions', each.options) })),
        ...synthetic,
      ],
      reservedRange: writeRanges(message.reserved.ranges, 1),
      reservedName: [...message.reserved.names],
      ...withOptions('MessageOptions', message.options),
    };
  }

  extensions(extensions: ProtoFile['extensions'], scope: string): FieldDescriptor[] {
    return extensions.flatMap(({ type, fields }) => {
      const extendee = `.${this.#side.names.resolve(type, scope) ?? type}`;
      return fields.map((each) => ({ ...this.#field(each, scope), extendee }));
    });
  }

  #field({ name, number, label, type, isGroup, options }: Field, scope: string): FieldDescriptor {
    const textOf = (option: string): string | undefined => {
      const value = options.find((each) => each.name === option)?.value;
      return value?.kind === 'string' || value?.kind === 'plain' ? value.text : undefined;
    };
    const defaultValue = textOf('default');
    const jsonName = textOf('json_name');
    return {
      name,
      number,
      label: label === '' ? 1 : (LABELS.indexOf(label) as 1 | 2 | 3),
      ...this.#type(type, scope, isGroup === true),
      ...(defaultValue === undefined ? {} : { defaultValue }),
      ...(jsonName === undefined ? {} : { jsonName }),
      ...withOptions(
        'FieldOptions',
        options.filter((each) => each.name !== 'default' && each.name !== 'json_name'),
      ),
    };
  }

  #type(type: string, scope: string, isGroup: boolean): Pick<FieldDescriptor, 'type' | 'typeName'> {
    const scalar = SCALARS.get(type);
    if (scalar !== undefined) return { type: scalar };
    const fullName = this.#side.names.resolve(type, scope) ?? type.replace(/^\./, '');
    const isEnum = this.#side.names.find(fullName)?.kind === 'enum';
    return { type: isGroup ? GROUP : isEnum ? ENUM : MESSAGE, typeName: `.${fullName}` };
  }

  #entry(name: string, { keyType, type }: Field, scope: string): MessageDescriptor {
    const key: FieldDescriptor = { name: 'key', number: 1, label: 1, type: SCALARS.get(keyType!)! };
    const value: FieldDescriptor = {
      name: 'value',
      number: 2,
      label: 1,
      ...this.#type(type, scope, false),
    };
    return { name, field: [key, value], options: { mapEntry: true } };
  }
}

function writeEnum({ name, values, reserved, options }: Enum): EnumDescriptor {
  return {
    name,
    value: values.map((each) => ({
      name: each.name,
      number: each.number,
      ...withOptions('EnumValueOptions', each.options),
    })),
    reservedRange: writeRanges(reserved.ranges, 0),
    reservedName: [...reserved.names],
    ...withOptions('EnumOptions', options),
  };
}

function writeRanges(ranges: readonly Range[], endOffset: number): RangeDescriptor[] {
  return ranges.map(([start, last]) => ({ start, end: Math.min(last + endOffset, ENUM_NUMBER_MAX) }));
}

function withOptions(type: string, options: readonly Option[]): { options?: object } {
  const message = toOptionMessage(type, options);
  return message === undefined ? {} : { options: message };
}
