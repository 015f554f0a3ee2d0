import type { NamedText } from '../types.ts';
import { jsonNameOf } from './descriptor-types.ts';
import { withMaps } from './maps.ts';
import { resolveName } from './names.ts';
import { parseProto } from './parse.ts';
import { type Enum, type Field, type Message, type Option, type ProtoFile, SCALARS } from './types.ts';
import { wellKnownFiles } from './well-known.ts';

/** A message type for decoding and encoding. Types are created lazily, when a field of that type is first used. */
export interface MessageType {
  /** The full name, without a leading dot. */
  readonly name: string;
  readonly fields: readonly MessageField[];
  readonly byId: ReadonlyMap<number, MessageField>;
}

export interface MessageField {
  readonly id: number;
  /** The name in the schema. */
  readonly name: string;
  /** The name in Protobuf's JSON mapping. */
  readonly jsonName: string;
  /** A Protobuf scalar type, `message` or `enum`. A message whose schema is missing is `bytes`. */
  readonly type: string;
  readonly message: () => MessageType;
  readonly symbols: ReadonlyMap<number, string>;
  readonly isRepeated: boolean;
  readonly isPacked: boolean;
  /** Type of the keys of a map. */
  readonly keyType: string | undefined;
  /** The field can be absent. Fields without presence get a default value instead. */
  readonly hasPresence: boolean;
  /** The field uses the group encoding of proto2. */
  readonly isDelimited: boolean;
}

/** Where a field is declared. */
interface Scope {
  readonly name: string;
  readonly syntax: string;
  /** Options of the file and the enclosing messages, the innermost last. */
  readonly options: readonly Option[];
}

interface ScopedField {
  readonly field: Field;
  readonly scope: Scope;
}

/** The messages of a schema and of the files that it imports. A file may be missing: fields of its types are bytes. */
export class ProtobufTypes {
  readonly #file: ProtoFile;
  readonly #messages = new Map<string, readonly ScopedField[]>();
  readonly #enums = new Map<string, Enum>();
  readonly #extensions: (ScopedField & { readonly extended: string })[] = [];
  readonly #made = new Map<string, MessageType>();

  constructor(text: string, references: readonly NamedText[]) {
    this.#file = withMaps(parseProto(text), 'keep');
    const texts = new Map(references.map(({ name, schema }) => [name, schema]));
    const imported = new Set<string>();
    const files = [this.#file];
    for (const file of files) {
      this.#add(file, { name: file.package, syntax: file.syntax, options: file.options });
      for (const { path } of file.imports) {
        if (imported.has(path)) continue;
        imported.add(path);
        const source = texts.get(path);
        const found = source === undefined ? wellKnownFiles.get(path)?.file : withMaps(parseProto(source), 'keep');
        if (found !== undefined) files.push(found);
      }
    }
  }

  /**
   * The message at these indexes: the position among the messages of the file, then among those inside it, and so on.
   */
  at(indexes: readonly number[]): MessageType | undefined {
    let { messages, package: name } = this.#file;
    for (const index of indexes) {
      const message = messages[index];
      if (message === undefined) return undefined;
      name = qualified(name, message.name);
      messages = message.messages;
    }
    return this.find(name);
  }

  /** The messages of the schema's own file, nested ones included. */
  own(): MessageType[] {
    const within = (messages: readonly Message[], scope: string): MessageType[] =>
      messages.flatMap(({ name, messages: nested }) => {
        const full = qualified(scope, name);
        return [this.find(full)!, ...within(nested, full)];
      });
    return within(this.#file.messages, this.#file.package);
  }

  indexesOf(name: string): readonly number[] | undefined {
    const prefix = qualified(this.#file.package, '');
    if (!name.startsWith(prefix)) return undefined;
    let { messages } = this.#file;
    const indexes: number[] = [];
    for (const part of name.slice(prefix.length).split('.')) {
      const index = messages.findIndex((message) => message.name === part);
      if (index < 0) return undefined;
      indexes.push(index);
      messages = messages[index]!.messages;
    }
    return indexes;
  }

  /** Finds a message type by its full name. */
  find(name: string): MessageType | undefined {
    const own = this.#messages.get(name);
    if (own === undefined || this.#made.has(name)) return this.#made.get(name);
    const extensions = this.#extensions.filter(({ extended, scope }) => this.#resolve(extended, scope) === name);
    const fields = [...own, ...extensions].map((each) => this.#field(each));
    const made = { name, fields, byId: new Map(fields.map((field) => [field.id, field])) };
    this.#made.set(name, made);
    return made;
  }

  #add({ messages, enums, extensions }: Pick<Message, 'messages' | 'enums' | 'extensions'>, scope: Scope): void {
    for (const each of enums) this.#enums.set(qualified(scope.name, each.name), each);
    for (const { type: extended, fields } of extensions)
      for (const field of fields) {
        const name = `.${qualified(scope.name, field.name)}`;
        this.#extensions.push({ extended, scope, field: { ...field, name, label: field.label || 'optional' } });
      }
    for (const message of messages) {
      const inner = {
        ...scope,
        name: qualified(scope.name, message.name),
        options: [...scope.options, ...message.options],
      };
      this.#messages.set(
        inner.name,
        message.fields.map((field) => ({ field, scope: inner })),
      );
      this.#add(message, inner);
    }
  }

  #resolve(name: string, scope: Scope): string | undefined {
    return resolveName(name, scope.name, (each) => this.#messages.has(each) || this.#enums.has(each));
  }

  #field({ field, scope }: ScopedField): MessageField {
    const isScalar = SCALARS.has(field.type);
    const typeName = isScalar ? undefined : this.#resolve(field.type, scope);
    const values = this.#enums.get(typeName ?? '')?.values;
    const type = isScalar ? field.type : typeName === undefined ? 'bytes' : values === undefined ? 'message' : 'enum';
    const isRepeated = field.label === 'repeated';
    const isList = isRepeated || field.keyType !== undefined;
    const option = (name: string) => optionText(field.options, name);
    const feature = (name: string) => optionText([...scope.options, ...field.options], `features.${name}`);
    const isPacked =
      option('packed') ?? String(scope.syntax !== 'proto2' && feature('repeated_field_encoding') !== 'EXPANDED');
    const isExplicit =
      scope.syntax === 'proto3' ? field.label === 'optional' : feature('field_presence') !== 'IMPLICIT';
    return {
      id: field.number,
      name: field.name,
      jsonName: option('json_name') ?? jsonNameOf(field.name),
      type,
      message: () => this.find(typeName!)!,
      // If a number has several names, the first one wins.
      symbols: new Map(values?.toReversed().map(({ number, name }) => [number, name])),
      isRepeated,
      isPacked: isPacked === 'true',
      keyType: field.keyType,
      hasPresence: !isList && (isExplicit || field.oneof !== undefined || (!isScalar && type !== 'enum')),
      isDelimited:
        field.isGroup === true ||
        (type === 'message' && field.keyType === undefined && feature('message_encoding') === 'DELIMITED'),
    };
  }
}

function qualified(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}

/** The last value of an option, written as `a.b = value` or as `a = { b: value }`. */
function optionText(options: readonly Option[], name: string): string | undefined {
  const flat = options.flatMap((option): Option[] =>
    option.value.kind === 'message'
      ? option.value.fields.map(([inner, value]) => ({ name: `${option.name}.${inner}`, value }))
      : [option],
  );
  const value = flat.findLast((option) => option.name === name)?.value;
  return value !== undefined && 'text' in value ? value.text : undefined;
}
