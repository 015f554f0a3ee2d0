import protobuf from 'protobufjs';
import type { StoredSchema } from '../api/index.ts';

/** A message type, as decoding and encoding need it. Types are made when a field that has them is first used. */
export interface MessageType {
  /** With its package, without a dot at the beginning. */
  readonly name: string;
  readonly fields: readonly MessageField[];
  readonly byId: ReadonlyMap<number, MessageField>;
}

export interface MessageField {
  readonly id: number;
  /** As in the schema. */
  readonly name: string;
  /** As in Protobuf's JSON. */
  readonly jsonName: string;
  /** A scalar type of Protobuf, `message` or `enum`. A message whose schema is not there is `bytes`. */
  readonly type: string;
  readonly message: () => MessageType;
  readonly symbols: ReadonlyMap<number, string>;
  readonly isRepeated: boolean;
  readonly isPacked: boolean;
  /** Type of the keys of a map. */
  readonly keyType: string | undefined;
  /** It can be absent; others have a default value then. */
  readonly hasPresence: boolean;
  /** In the group encoding of proto2. */
  readonly isDelimited: boolean;
}

export interface ProtobufSchema {
  /** The message at these indexes: the position among the messages of the file, then among those inside it, and so on. */
  at(indexes: readonly number[]): MessageType | undefined;
  find(name: string): MessageType | undefined;
  indexesOf(name: string): readonly number[] | undefined;
}

/** Files that schema registries know without being told, besides those of google.protobuf, which the library has. */
const PROVIDED: Readonly<Record<string, string>> = {
  'confluent/type/decimal.proto':
    'syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }',
  'google/type/date.proto':
    'syntax = "proto3"; package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }',
  'google/type/timeofday.proto':
    'syntax = "proto3"; package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }',
  'google/type/money.proto':
    'syntax = "proto3"; package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }',
  'google/type/latlng.proto':
    'syntax = "proto3"; package google.type; message LatLng { double latitude = 1; double longitude = 2; }',
};

/** Reads a .proto file and those that it imports. Throws an error that says what is wrong with it. */
export function parseProtobufSchema({
  schema,
  references,
}: Pick<StoredSchema, 'schema' | 'references'>): ProtobufSchema {
  const root = new protobuf.Root();
  const parse = (source: string): protobuf.IParserResult => protobuf.parse(source, root, { keepCase: true });
  const main = parse(schema);
  // Taken before other files add messages to the same package.
  const messages = messagesIn(main.package === undefined ? root : (root.lookup(main.package) as protobuf.Namespace));
  const files = new Map(references.map(({ name, schema: source }) => [name, source]));
  const known = new Set<string>();
  for (const pending = [...(main.imports ?? [])]; pending.length > 0; ) {
    const file = pending.pop()!;
    if (known.has(file)) continue;
    known.add(file);
    const source = files.get(file) ?? PROVIDED[file];
    const common = protobuf.common.get(file);
    if (source !== undefined) pending.push(...(parse(source).imports ?? []));
    else if (common?.nested !== undefined && common !== null) root.addJSON(common.nested);
  }
  try {
    root.resolveAll();
  } catch {
    // A file is missing. Fields of its types are bytes.
  }
  const types = new TypeMaker();
  return {
    at: (indexes) => {
      let [found, inside]: [protobuf.Type | undefined, readonly protobuf.Type[]] = [undefined, messages];
      for (const index of indexes) {
        found = inside[index];
        if (found === undefined) return undefined;
        inside = messagesIn(found);
      }
      return found && types.message(found);
    },
    find: (name) => {
      const found = root.lookup(name, [protobuf.Type]);
      return found === null ? undefined : types.message(found as protobuf.Type);
    },
    indexesOf: (name) => indexesOf(messages, name),
  };
}

function messagesIn(namespace: protobuf.NamespaceBase): protobuf.Type[] {
  return namespace.nestedArray.filter((each) => each instanceof protobuf.Type);
}

function indexesOf(messages: readonly protobuf.Type[], name: string): readonly number[] | undefined {
  for (const [index, message] of messages.entries()) {
    const own = message.fullName.slice(1);
    if (own === name) return [index];
    const inner = name.startsWith(`${own}.`) ? indexesOf(messagesIn(message), name) : undefined;
    if (inner !== undefined) return [index, ...inner];
  }
  return undefined;
}

class TypeMaker {
  readonly #messages = new Map<protobuf.Type, MessageType>();

  message(type: protobuf.Type): MessageType {
    let made = this.#messages.get(type);
    if (made === undefined) {
      const fields = type.fieldsArray.map((field) => this.#field(field));
      made = { name: type.fullName.slice(1), fields, byId: new Map(fields.map((field) => [field.id, field])) };
      this.#messages.set(type, made);
    }
    return made;
  }

  #field(field: protobuf.Field): MessageField {
    const named = resolved(field);
    const type = named instanceof protobuf.Enum ? 'enum' : named instanceof protobuf.Type ? 'message' : undefined;
    // The library has these files without their syntax, which is proto3.
    const isGoogles = field.parent?.fullName.startsWith('.google.protobuf.') === true;
    const isList = field.repeated || field.map;
    const isMissing = type === undefined && !(field.type in protobuf.types.basic);
    const symbols =
      named instanceof protobuf.Enum ? Object.entries(named.values).map(([name, id]) => [id, name] as const) : [];
    return {
      id: field.id,
      name: field.protoName ?? field.name,
      jsonName: field.jsonName ?? field.name,
      type: type ?? (isMissing ? 'bytes' : field.type),
      message: () => this.message(named as protobuf.Type),
      // Of several names for a number the first one counts.
      symbols: new Map(symbols.toReversed()),
      isRepeated: field.repeated,
      isPacked: field.packed,
      keyType: field instanceof protobuf.MapField ? field.keyType : undefined,
      hasPresence:
        Boolean(field.partOf ?? (type === 'message' || isMissing || (!isGoogles && field.hasPresence))) && !isList,
      isDelimited: Boolean(field.delimited),
    };
  }
}

function resolved(field: protobuf.Field): protobuf.ReflectionObject | null {
  try {
    return field.resolve().resolvedType;
  } catch {
    // Its file is missing. The other fields can be read all the same.
    return null;
  }
}
