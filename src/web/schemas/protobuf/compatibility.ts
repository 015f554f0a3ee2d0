import { Assumptions } from '../assumptions.ts';
import type { Comparison } from '../types.ts';
import type { Names } from './names.ts';
import { type Field, type Message, type ProtoFile, SCALARS } from './types.ts';

/** Types with the same encoding: each can be read as the others, if the value fits. */
const INTERCHANGEABLE = [
  ['int32', 'uint32', 'int64', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
];
/** Types of which a single value can be read as a list with one element, and a list as its last element. */
const REPEATABLE = new Set(['string', 'bytes', 'message']);

export interface Side {
  readonly file: ProtoFile;
  readonly names: Names;
}

/** The type of a field, resolved. */
interface FieldType {
  /** A scalar type, `enum` or `message`. */
  readonly kind: string;
  /** Of a message or enum, without the package if that is the file's own. */
  readonly name: string;
  readonly message?: Message | undefined;
  readonly scope: string;
}

/** Whether a reader understands the encoded messages of a writer, by the rules of Protobuf's language guide. */
export class ProtobufCompatibility {
  readonly #reader: Side;
  readonly #writer: Side;
  readonly #found: Comparison;
  readonly #assumptions = new Assumptions();
  readonly #own: ReadonlySet<Message>;

  constructor(reader: Side, writer: Side, found: Comparison) {
    this.#reader = reader;
    this.#writer = writer;
    this.#found = found;
    this.#own = new Set(allMessages(reader.file.messages));
  }

  check(): void {
    this.#messages(this.#reader.file.messages, this.#writer.file.messages, '#');
  }

  #messages(readers: readonly Message[], writers: readonly Message[], path: string): void {
    const byName = new Map(readers.map((each) => [each.name, each]));
    for (const writer of writers) {
      const at = `${path}/${writer.name}`;
      const reader = byName.get(writer.name);
      if (reader === undefined)
        this.#found.add(
          'MESSAGE_REMOVED',
          at,
          `The message ${writer.name} at path '${at}' is missing in the reading schema`,
        );
      else this.#message(reader, writer, at);
    }
  }

  #message(reader: Message, writer: Message, path: string): void {
    this.#assumptions.run(path, () => {
      this.#found.step(path);
      const scope = (side: Side): string => [side.file.package, ...path.split('/').slice(1)].filter(Boolean).join('.');
      this.#fields(reader, writer, path, scope(this.#reader), scope(this.#writer));
      this.#oneofs(reader, writer, path);
      this.#messages(reader.messages, writer.messages, path);
      // Problems are reported once, for the message itself.
      return true;
    });
  }

  #fields(reader: Message, writer: Message, path: string, readerScope: string, writerScope: string): void {
    const written = new Map(writer.fields.map((field) => [field.number, field]));
    for (const field of reader.fields) {
      this.#found.step(path);
      const other = written.get(field.number);
      const at = `${path}/${field.number}`;
      if (field.label === 'required' && other?.label !== 'required')
        this.#found.add(
          'REQUIRED_FIELD_ADDED',
          at,
          `The field '${field.name}' at path '${at}' is required in the reading schema, but not in the writing schema`,
        );
      if (other !== undefined) this.#field(field, other, at, readerScope, writerScope);
    }
  }

  #field(reader: Field, writer: Field, path: string, readerScope: string, writerScope: string): void {
    const own = typeOf(reader, readerScope, this.#reader);
    const other = typeOf(writer, writerScope, this.#writer);
    const change = changeOf(reader, own, writer, other);
    if (change !== undefined) {
      const [errorType, from, to] = change;
      this.#found.add(
        errorType,
        path,
        `The field '${reader.name}' at path '${path}' has the type ${to} in the reading schema and ${from} in the writing schema`,
      );
    } else if (own.message !== undefined && other.message !== undefined) this.#imported(own, other);
  }

  /** Messages of this file are compared anyway, those of imported files only where they are used. */
  #imported(reader: FieldType, writer: FieldType): void {
    if (this.#own.has(reader.message!)) return;
    this.#assumptions.run(`import ${reader.name}`, () => {
      const path = `import/${reader.name}`;
      this.#fields(reader.message!, writer.message!, path, reader.scope, writer.scope);
      this.#oneofs(reader.message!, writer.message!, path);
      return true;
    });
  }

  /** Of the fields of a oneof only the last one is kept, so fields that could be there together must not move into one. */
  #oneofs(reader: Message, writer: Message, path: string): void {
    const written = new Map(writer.fields.map((field) => [field.number, field]));
    for (const { name } of reader.oneofs) {
      const known = reader.fields
        .filter(({ oneof }) => oneof === name)
        .map(({ number }) => written.get(number))
        .filter((each) => each !== undefined);
      const places = new Set(known.map((field) => field.oneof ?? `field ${field.number}`));
      const at = `${path}/${name}`;
      if (places.size > 1)
        this.#found.add(
          'MULTIPLE_FIELDS_MOVED_TO_ONEOF',
          at,
          `The oneof '${name}' at path '${at}' in the reading schema has fields that can be set together in the writing schema: ${known.map((field) => field.name).join(', ')}`,
        );
    }
    const numbers = new Set(reader.fields.map(({ number }) => number));
    for (const { name } of writer.oneofs) {
      if (!reader.oneofs.some((each) => each.name === name)) continue;
      const removed = writer.fields.find(({ oneof, number }) => oneof === name && !numbers.has(number));
      if (removed === undefined) continue;
      this.#found.add(
        'ONEOF_FIELD_REMOVED',
        `${path}/${name}/${removed.number}`,
        `The field '${removed.name}' of the oneof '${name}' at path '${path}' is missing in the reading schema, which cannot tell whether the oneof was set`,
      );
    }
  }
}

/** Why a field cannot be read any more, with its type before and after; undefined if it can. */
function changeOf(
  reader: Field,
  own: FieldType,
  writer: Field,
  other: FieldType,
): readonly [errorType: string, from: string, to: string] | undefined {
  const from = fullType(writer, other);
  const to = fullType(reader, own);
  if ((reader.keyType === undefined) !== (writer.keyType === undefined)) return ['FIELD_KIND_CHANGED', from, to];
  const hasSameKey = reader.keyType === undefined || isInterchangeable(reader.keyType, writer.keyType!);
  if (!hasSameKey || !isInterchangeable(own.kind, other.kind)) {
    const isScalar = SCALARS.has(own.kind) && SCALARS.has(other.kind);
    return [isScalar ? 'FIELD_SCALAR_KIND_CHANGED' : 'FIELD_KIND_CHANGED', from, to];
  }
  if (own.kind === 'message' && own.name !== other.name) return ['FIELD_NAMED_TYPE_CHANGED', from, to];
  const isLabelSame = (reader.label === 'repeated') === (writer.label === 'repeated');
  return isLabelSame || REPEATABLE.has(own.kind) ? undefined : ['FIELD_LABEL_CHANGED', from, to];
}

function fullType({ label, keyType }: Field, { name }: FieldType): string {
  if (keyType !== undefined) return `map<${keyType}, ${name}>`;
  return label === 'repeated' ? `repeated ${name}` : name;
}

function allMessages(messages: readonly Message[]): Message[] {
  return messages.flatMap((each) => [each, ...allMessages(each.messages)]);
}

function isInterchangeable(left: string, right: string): boolean {
  return left === right || INTERCHANGEABLE.some((types) => types.includes(left) && types.includes(right));
}

function typeOf({ type }: Field, scope: string, { file, names }: Side): FieldType {
  if (SCALARS.has(type)) return { kind: type, name: type, scope };
  const fullName = names.resolve(type, scope) ?? type;
  const definition = names.find(fullName);
  const isOwn = file.package !== '' && fullName.startsWith(`${file.package}.`);
  return {
    kind: definition?.kind ?? 'message',
    name: isOwn ? fullName.slice(file.package.length + 1) : fullName,
    message: definition?.kind === 'message' ? definition.message : undefined,
    scope: fullName,
  };
}
