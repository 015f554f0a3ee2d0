// Reads messages by the field numbers of a newer schema. Unlike a consumer, it keeps the fields that this one lacks, and
// those that it would misread.
import type { MessageField, MessageType } from '../../schemas/index.ts';
import type { FieldRules, ProtobufSchema } from './read.ts';
import { hasOwnForm } from './well-known.ts';

/** A message type with the schema that it comes from. */
export interface Declared {
  readonly schema: ProtobufSchema;
  readonly type: MessageType;
}

/** Types that read each other's values (Protobuf's language guide, "Updating a message type"). */
const COMPATIBLE: readonly (readonly string[])[] = [
  ['int32', 'uint32', 'int64', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['string', 'bytes'],
];
const NO_RULES: FieldRules = { rivals: [], isRequired: false, allowsAnyBytes: false, isNull: false, enum: undefined };

/** The schema of the types that `resolve` returns. */
export class ProtobufResolution implements ProtobufSchema {
  /** The first part that the reader cannot read, among the types that were used so far. */
  problem: string | undefined;
  readonly #writer: ProtobufSchema;
  readonly #types = new Map<MessageType, Map<MessageType, MessageType>>();
  readonly #rules = new Map<MessageType, ReadonlyMap<number, FieldRules>>();

  constructor(writer: ProtobufSchema) {
    this.#writer = writer;
  }

  find(name: string): MessageType | undefined {
    return this.#writer.find(name);
  }

  rulesOf(type: MessageType): ReadonlyMap<number, FieldRules> {
    return this.#rules.get(type) ?? this.#writer.rulesOf(type);
  }

  resolve(writer: Declared, reader: Declared): MessageType {
    const byReader = this.#types.get(writer.type) ?? this.#types.set(writer.type, new Map()).get(writer.type)!;
    const known = byReader.get(reader.type);
    if (known !== undefined) return known;
    const names = new Set(reader.type.fields.map(({ name }) => name));
    const written = writer.type.fields.flatMap((field) => {
      const target = reader.type.byId.get(field.id);
      if (target === undefined && !names.has(field.name)) return this.#field(field.id, writer, writer);
      if (target === undefined) {
        this.problem ??= `${field.name} of ${reader.type.name} has another number`;
        return [];
      }
      if (canRead(field, target)) return this.#field(field.id, writer, reader);
      this.problem ??= `${target.name} of ${reader.type.name} was ${typeName(field)} and is ${typeName(target)}`;
      return this.#field(field.id, writer, writer, target.name);
    });
    const added = reader.type.fields.filter(({ id }) => !writer.type.byId.has(id));
    const required = added.find(({ id }) => reader.schema.rulesOf(reader.type).get(id)?.isRequired);
    if (required !== undefined) this.problem ??= `${required.name} of ${reader.type.name} is new and required`;
    // A new field with presence is absent, so it changes no value.
    const defaults = added.filter(({ hasPresence }) => !hasPresence).map(({ id }) => this.#field(id, reader, reader));
    const all = [...written, ...defaults];
    const byId = new Map(all.map(({ field }) => [field.id, field]));
    const type = { name: writer.type.name, fields: [...byId.values()], byId };
    byReader.set(reader.type, type);
    const present = (rules: FieldRules): FieldRules => ({
      ...rules,
      rivals: rules.rivals.filter((id) => byId.has(id)),
    });
    this.#rules.set(type, new Map(all.map(({ field, rules }) => [field.id, present(rules)])));
    return type;
  }

  #field(id: number, writer: Declared, reader: Declared, name?: string): { field: MessageField; rules: FieldRules } {
    const [old, now] = [writer.type.byId.get(id)!, reader.type.byId.get(id)!];
    const rulesIn = ({ schema, type }: Declared): FieldRules => schema.rulesOf(type).get(id) ?? NO_RULES;
    const renamed = [...old.symbols].map(([number, symbol]) => [number, now.symbols.get(number) ?? symbol] as const);
    const field = {
      ...now,
      name: name ?? now.name,
      symbols: old.type === 'enum' && now.type === 'enum' ? new Map(renamed) : now.symbols,
      message: () => this.resolve({ ...writer, type: old.message() }, { ...reader, type: now.message() }),
    };
    const allowsAnyBytes = rulesIn(writer).allowsAnyBytes || (old.type === 'bytes' && now.type === 'string');
    return { field, rules: { ...rulesIn(reader), allowsAnyBytes } };
  }
}

function canRead(old: MessageField, now: MessageField): boolean {
  const isAlike = (a = '', b = ''): boolean =>
    a === b || COMPATIBLE.some((types) => types.includes(a) && types.includes(b));
  if (!isAlike(old.keyType, now.keyType) || old.isDelimited !== now.isDelimited) return false;
  // A consumer would get one element at most.
  if (old.isRepeated && !now.isRepeated) return false;
  if (old.type !== 'message' || now.type !== 'message') return isAlike(old.type, now.type);
  const names = [old.message().name, now.message().name];
  return names[0] === names[1] || !names.some(hasOwnForm);
}

function typeName({ type, message, keyType, isRepeated }: MessageField): string {
  const name = type === 'message' ? message().name : type;
  return keyType !== undefined ? `map<${keyType}, ${name}>` : isRepeated ? `repeated ${name}` : name;
}

/** A text that is equal for types that decode alike. It contains the symbols of all enums, except within an `Any`. */
export function describeProtobuf(schema: ProtobufSchema, roots: readonly MessageType[]): string {
  const numbers = new Map(roots.map((type, index) => [type, index]));
  const numberOf = (type: MessageType): number => numbers.get(type) ?? numbers.set(type, numbers.size).size - 1;
  const lines: string[] = [];
  // The loop also visits the types that it adds.
  for (const type of numbers.keys()) {
    const fields = type.fields.map((field) => {
      const { id, name, isRepeated, keyType, hasPresence, symbols } = field;
      const { rivals, allowsAnyBytes } = schema.rulesOf(type).get(id) ?? NO_RULES;
      const own = field.type === 'message' ? numberOf(field.message()) : field.type;
      return [id, name, own, isRepeated, keyType, hasPresence, [...symbols], rivals, allowsAnyBytes];
    });
    lines.push(JSON.stringify([type.name, fields]));
  }
  return lines.join('\n');
}
