// Constraints on messages other than field types, read from the schema's file descriptors.
import { isSystemError } from '../../base/index.ts';
import type { StoredSchema } from '../../schemas/index.ts';
import { type MessageType, type ProtobufTypes, parseSchema, protobufTypes } from '../../schemas/index.ts';
import { Projection } from '../projection.ts';
import { ByteReader } from '../values/byte-reader.ts';
import { type FieldRules, type ProtobufSchema, readMessage } from './read.ts';

/** The parts of google/protobuf/descriptor.proto that matter here. */
const DESCRIPTOR = `syntax = "proto2";
message File { optional string package = 2; repeated Message messages = 4; repeated Enum enums = 5; optional string syntax = 12; }
message Message { optional string name = 1; repeated Field fields = 2; repeated Message messages = 3; repeated Enum enums = 4; }
message Field { optional int32 number = 3; optional int32 label = 4; optional string type = 6; optional int32 oneof = 9; }
message Enum { optional string name = 1; repeated Symbol symbols = 2; }
message Symbol { optional string name = 1; optional int32 number = 2; }`;
const LABEL_REQUIRED = 2;

interface Scope {
  readonly name?: string;
  readonly fields?: readonly { number: number; label?: number; type?: string; oneof?: number }[];
  readonly messages: readonly Scope[];
  readonly enums: readonly { name: string; symbols: readonly { name: string; number?: number }[] }[];
}
type File = Scope & { readonly package?: string; readonly syntax?: string };

/** Field numbers of the single `oneof` in some well-known types, which need no schema reference. */
const WELL_KNOWN_ONEOFS: Readonly<Record<string, readonly number[]>> = {
  'google.protobuf.Value': [1, 2, 3, 4, 5, 6],
  'google.type.DateTime': [8, 9],
  'google.type.PhoneNumber': [1, 2],
};
/** Files whose messages an Any may hold even if the schema does not import them. */
const WELL_KNOWN_FILES = {
  'google/protobuf': 'any api duration empty field_mask source_context struct timestamp type wrappers',
  'google/type':
    'color date datetime decimal expr fraction interval latlng localized_text money phone_number postal_address quaternion timeofday',
};

let shared: Promise<readonly [descriptor: ProtobufTypes, wellKnown: ProtobufTypes]> | undefined;

function loadShared(): NonNullable<typeof shared> {
  const imports = Object.entries(WELL_KNOWN_FILES).flatMap(([folder, names]) =>
    names.split(' ').map((name) => `import "${folder}/${name}.proto";`),
  );
  return Promise.all([protobufTypes(DESCRIPTOR, []), protobufTypes(`syntax = "proto3"; ${imports.join(' ')}`, [])]);
}

/** Throws InvalidSchemaError. */
export async function protobufSchema(stored: StoredSchema, types: ProtobufTypes): Promise<ProtobufSchema> {
  shared ??= loadShared();
  const [descriptor, wellKnown] = await shared;
  const rules = new Rules();
  const texts = [...stored.references.map(({ schema }) => schema), stored.schema];
  for (const [index, text] of texts.entries()) {
    // A file with missing imports or odd options has no descriptor; its fields can still be read.
    const bytes = await parseSchema('PROTOBUF', text, stored.references.slice(0, index))
      .then((parsed) => Buffer.from(parsed.inFormat?.('serialized') ?? '', 'base64'))
      .catch((error: unknown) => {
        if (isSystemError(error)) throw error;
        return Buffer.alloc(0);
      });
    const plain = { find: () => undefined, rulesOf: () => new Map() };
    rules.addFile(readMessage(plain, descriptor.find('File')!, new ByteReader(bytes), Projection.WHOLE) as File);
  }
  const made = new Map<MessageType, ReadonlyMap<number, FieldRules>>();
  return {
    find: (name) => types.find(name) ?? wellKnown.find(name),
    rulesOf: (type) => made.get(type) ?? made.set(type, rules.of(type)).get(type)!,
  };
}

class Rules {
  readonly #messages = new Map<string, { readonly fields: NonNullable<Scope['fields']>; readonly isOld: boolean }>();
  readonly #enums = new Map<string, NonNullable<FieldRules['enum']>>();

  addFile(file: File): void {
    this.#add(file, file.package ? `.${file.package}` : '', (file.syntax || 'proto2') === 'proto2');
  }

  of({ name, byId }: MessageType): ReadonlyMap<number, FieldRules> {
    const known = Object.hasOwn(WELL_KNOWN_ONEOFS, name) ? WELL_KNOWN_ONEOFS[name]! : [];
    const own = this.#messages.get(`.${name}`);
    const fields: NonNullable<Scope['fields']> = own?.fields ?? known.map((number) => ({ number, oneof: 0 }));
    const oneofs = Map.groupBy(fields, ({ oneof }) => oneof);
    return new Map(
      fields.map(({ number, label, type: declared = '', oneof }): [number, FieldRules] => {
        // A descriptor represents a map as a list of entry messages with a key and a value.
        const entry = byId.get(number)?.keyType === undefined ? undefined : this.#messages.get(declared);
        const type = entry?.fields[1]?.type ?? declared;
        const members = oneof === undefined ? [] : oneofs.get(oneof)!;
        const rules = {
          rivals: members.map((each) => each.number).filter((each) => each !== number),
          isRequired: label === LABEL_REQUIRED,
          allowsAnyBytes: own?.isOld === true,
          isNull: type === '.google.protobuf.NullValue',
          enum: this.#enums.get(type),
        };
        return [number, rules];
      }),
    );
  }

  #add({ messages, enums }: Scope, prefix: string, isOld: boolean): void {
    for (const { name, symbols } of enums) {
      const numbers = new Map(symbols.map((each) => [each.name, each.number ?? 0]));
      this.#enums.set(`${prefix}.${name}`, { numbers, isClosed: isOld });
    }
    for (const message of messages) {
      this.#messages.set(`${prefix}.${message.name}`, { fields: message.fields!, isOld });
      this.#add(message, `${prefix}.${message.name}`, isOld);
    }
  }
}
