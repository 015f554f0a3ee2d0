import { Assumptions } from '../assumptions.ts';
import type { Comparison } from '../types.ts';
import { isMapEntry } from './maps.ts';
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

/** A message in both schemas: its path for error messages, and its full names. */
interface MessagePair {
  readonly path: string;
  readonly reader: string;
  readonly writer: string;
}

/** The type of a field, resolved. */
interface FieldType {
  /** A scalar type, `enum` or `message`. */
  readonly kind: string;
  /** Name of a message or enum, without its package. */
  readonly name: string;
  readonly message?: Message | undefined;
  readonly scope: string;
}

/**
 * Whether a reader understands the encoded messages of a writer, by Confluent's rules and those of Protobuf's language
 * guide.
 */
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
    this.#own = new Set(allMessages([...reader.file.messages, ...writer.file.messages]));
  }

  check(): void {
    const [own, other] = [this.#reader.file.package, this.#writer.file.package];
    if (own !== other)
      this.#found.add(
        'PACKAGE_CHANGED',
        '#',
        `The package is '${own}' in the reading schema and '${other}' in the writing schema`,
      );
    this.#messages(this.#reader.file.messages, this.#writer.file.messages, { path: '#', reader: own, writer: other });
  }

  #messages(readers: readonly Message[], writers: readonly Message[], outer: MessagePair): void {
    const byName = new Map(readers.map((each) => [each.name, each]));
    for (const writer of writers.filter((each) => !isMapEntry(each))) {
      const { name } = writer;
      const path = `${outer.path}/${name}`;
      const reader = byName.get(name);
      if (reader === undefined)
        this.#found.add(
          'MESSAGE_REMOVED',
          path,
          `The message ${name} at path '${path}' is missing in the reading schema`,
        );
      else
        this.#message(reader, writer, { path, reader: within(outer.reader, name), writer: within(outer.writer, name) });
    }
  }

  #message(reader: Message, writer: Message, place: MessagePair): void {
    this.#assumptions.run(`${place.reader} ${place.writer}`, () => {
      this.#found.step(place.path);
      this.#fields(reader, writer, place);
      this.#oneofs(reader, writer, place.path);
      this.#messages(reader.messages, writer.messages, place);
      // Problems are reported once, for the message itself.
      return true;
    });
  }

  #fields(reader: Message, writer: Message, { path, reader: readerScope, writer: writerScope }: MessagePair): void {
    const written = new Map(writer.fields.map((field) => [field.number, field]));
    for (const field of reader.fields) {
      this.#found.step(path);
      const other = written.get(field.number);
      written.delete(field.number);
      const at = `${path}/${field.number}`;
      if (field.label === 'required' && other?.label !== 'required')
        this.#found.add(
          'REQUIRED_FIELD_ADDED',
          at,
          `The field '${field.name}' at path '${at}' is required in the reading schema, but not in the writing schema`,
        );
      if (other !== undefined) this.#field(field, other, at, readerScope, writerScope);
    }
    for (const { label, name, number } of written.values())
      if (label === 'required')
        this.#found.add(
          'REQUIRED_FIELD_REMOVED',
          `${path}/${number}`,
          `The required field '${name}' at path '${path}/${number}' is missing in the reading schema`,
        );
  }

  #field(reader: Field, writer: Field, path: string, readerScope: string, writerScope: string): void {
    const own = typeOf(reader, readerScope, this.#reader);
    const other = typeOf(writer, writerScope, this.#writer);
    const change = changeOf(reader, own, writer, other, isPacked(writer, writerScope, this.#writer));
    if (change !== undefined) {
      const [errorType, from, to] = change;
      this.#found.add(
        errorType,
        path,
        `The field '${reader.name}' at path '${path}' has the type ${to} in the reading schema and ${from} in the writing schema`,
      );
    } else if (own.message !== undefined && other.message !== undefined) this.#imported(own, other);
  }

  /** Compares imported messages where they are used; this file's own messages are compared anyway. */
  #imported(reader: FieldType, writer: FieldType): void {
    if (this.#own.has(reader.message!) && this.#own.has(writer.message!)) return;
    const place = { path: `import/${reader.name}`, reader: reader.scope, writer: writer.scope };
    this.#message(reader.message!, writer.message!, place);
  }

  /** A oneof keeps only its last field, so fields that could be set together must not move into one. */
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
      // Removing a whole oneof is allowed. A renamed or dissolved oneof does not count as removed.
      const isKept = writer.fields.some(({ oneof, number }) => oneof === name && numbers.has(number));
      if (!isKept && !reader.oneofs.some((each) => each.name === name)) continue;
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
  wasPacked: boolean,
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
  if ((reader.isGroup === true) !== (writer.isGroup === true)) return ['FIELD_KIND_CHANGED', from, to];
  if (reader.label === writer.label || REPEATABLE.has(own.kind)) return undefined;
  // Confluent compares only explicit labels. But a reader of a single number cannot read a packed list either.
  const isRefused = wasPacked || (reader.label !== '' && writer.label !== '');
  return isRefused ? ['FIELD_NUMERIC_LABEL_CHANGED', from, to] : undefined;
}

function isPacked({ label, options }: Field, scope: string, { names }: Side): boolean {
  if (label !== 'repeated') return false;
  const value = options.find(({ name }) => name === 'packed')?.value;
  if (value?.kind === 'plain') return value.text === 'true';
  const owner = names.find(scope);
  return owner?.kind !== 'message' || owner.file?.syntax !== 'proto2';
}

function within(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}

function fullType({ label, keyType }: Field, { name }: FieldType): string {
  if (keyType !== undefined) return `map<${keyType}, ${name}>`;
  return label === '' ? name : `${label} ${name}`;
}

function allMessages(messages: readonly Message[]): Message[] {
  return messages.flatMap((each) => [each, ...allMessages(each.messages)]);
}

function isInterchangeable(left: string, right: string): boolean {
  return left === right || INTERCHANGEABLE.some((types) => types.includes(left) && types.includes(right));
}

function typeOf({ type }: Field, scope: string, { names }: Side): FieldType {
  if (SCALARS.has(type)) return { kind: type, name: type, scope };
  const fullName = names.resolve(type, scope) ?? type;
  const definition = names.find(fullName);
  const inPackage = (definition?.kind === 'message' && definition.file?.package) || '';
  return {
    kind: definition?.kind ?? 'message',
    name: inPackage === '' ? fullName : fullName.slice(inPackage.length + 1),
    message: definition?.kind === 'message' ? definition.message : undefined,
    scope: fullName,
  };
}
