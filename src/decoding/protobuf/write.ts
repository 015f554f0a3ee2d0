import type { MessageField, MessageType } from '../../schemas/index.ts';
import {
  ByteWriter,
  bytesOf,
  doubleOf,
  EncodeError,
  fieldPlace,
  integerOf,
  isObject,
  mismatch,
  ROOT,
  utf8Of,
} from '../values/byte-writer.ts';
import type { FieldRules, ProtobufSchema } from './read.ts';
import { ANY, hasOwnForm, wellKnown } from './well-known.ts';
import { Wire, wireType } from './wire.ts';

/** A field with its schema and rules. */
interface Target {
  readonly schema: ProtobufSchema;
  readonly field: MessageField;
  readonly rules: FieldRules | undefined;
}

const namesOfTypes = new WeakMap<MessageType, ReadonlyMap<string, MessageField>>();

/**
 * Encodes a value from JSON as a message. Fields may have the names of the schema or those of Protobuf's JSON. As the
 * official runtimes do, writes them in the order of their numbers and leaves out defaults, so that equal keys have
 * equal bytes. Throws EncodeError.
 */
export function writeMessage(schema: ProtobufSchema, type: MessageType, value: unknown, place = ROOT): Buffer {
  const known = wellKnown(type.name);
  const fields = type.name === ANY ? packAny(schema, value, place) : known ? known.toMessage(value) : value;
  if (!isObject(fields)) throw mismatch(place, known?.expected ?? `an object (${type.name})`, value);
  const allRules = schema.rulesOf(type);
  const given = new Map<number, { readonly name: string; readonly content: unknown }>();
  for (const [name, content] of Object.entries(fields)) {
    const field = fieldsByName(type).get(name);
    if (field === undefined)
      throw new EncodeError(`${place} has a field ${JSON.stringify(name)}, which ${type.name} does not have`);
    const rules = allRules.get(field.id);
    // Null stands for an absent field, except where it is a value.
    if (content === null && known === undefined && !takesNull(field, rules)) continue;
    const rival = [field.id, ...(rules?.rivals ?? [])].find((id) => given.has(id));
    if (rival !== undefined)
      throw new EncodeError(`${place} has both ${given.get(rival)!.name} and ${name}, of which only one may be set`);
    given.set(field.id, { name, content });
  }
  for (const [id, { isRequired }] of allRules)
    if (isRequired && !given.has(id))
      throw new EncodeError(`${fieldPlace(place, type.byId.get(id)!.name)} is missing, and it is required`);
  const writer = new ByteWriter();
  for (const [id, { name, content }] of [...given].sort(([a], [b]) => a - b)) {
    const target = { schema, field: type.byId.get(id)!, rules: allRules.get(id) };
    writeField(writer, target, content, known === undefined ? fieldPlace(place, name) : place);
  }
  return writer.finish();
}

function fieldsByName(type: MessageType): ReadonlyMap<string, MessageField> {
  const known = namesOfTypes.get(type);
  if (known !== undefined) return known;
  // The name of an extension begins with a dot; Protobuf's JSON mapping puts it in brackets.
  const jsonName = ({ name, jsonName }: MessageField): string => (name[0] === '.' ? `[${name.slice(1)}]` : jsonName);
  const names = new Map([
    ...type.fields.map((field) => [jsonName(field), field] as const),
    ...type.fields.map((field) => [field.name, field] as const),
  ]);
  namesOfTypes.set(type, names);
  return names;
}

function takesNull(field: MessageField, rules: FieldRules | undefined): boolean {
  if (field.isRepeated || field.keyType !== undefined) return false;
  return rules?.isNull === true || (field.type === 'message' && field.message().name === 'google.protobuf.Value');
}

/** Packs an Any. A value without `@type` has the fields of Any itself, as shown for a message of an unknown type. */
function packAny(schema: ProtobufSchema, value: unknown, place: string): unknown {
  if (!isObject(value)) return undefined;
  const { '@type': url, ...content } = value;
  if (url === undefined && (Object.keys(content).length === 0 || 'type_url' in content)) return content;
  const type = typeof url === 'string' ? schema.find(url.slice(url.lastIndexOf('/') + 1)) : undefined;
  if (type === undefined)
    throw mismatch(
      fieldPlace(place, '@type'),
      'the address of a message of the schema, such as type.googleapis.com/shop.Order',
      url,
    );
  if (!hasOwnForm(type.name)) return { type_url: url, value: writeMessage(schema, type, content, place) };
  if (Object.keys(content).join() !== 'value')
    throw new EncodeError(`${place} must have its ${type.name} in the field value, and no other fields`);
  return { type_url: url, value: writeMessage(schema, type, content['value'], fieldPlace(place, 'value')) };
}

function writeField(writer: ByteWriter, target: Target, value: unknown, place: string): void {
  const { field } = target;
  if (field.keyType !== undefined) {
    writeMap(writer, target, field.keyType, value, place);
    return;
  }
  if (field.isRepeated && !Array.isArray(value)) throw mismatch(place, 'an array', value);
  const values = field.isRepeated
    ? (value as unknown[]).map((each, index) => valueBytes(target, each, `${place}[${index}]`))
    : [valueBytes(target, value, place)];
  const wire = field.isDelimited ? Wire.Start : wireType(field.type);
  if (field.isPacked && field.isRepeated && wire !== Wire.Length && wire !== Wire.Start) {
    if (values.length > 0) writeTagged(writer, field.id, Wire.Length, Buffer.concat(values));
    return;
  }
  const isDefault = (bytes: Buffer): boolean =>
    wire === Wire.Length ? bytes.length === 0 : bytes.every((byte) => byte === 0);
  for (const bytes of values)
    if (field.isRepeated || field.hasPresence || !isDefault(bytes)) writeTagged(writer, field.id, wire, bytes);
}

function writeMap(writer: ByteWriter, target: Target, keyType: string, value: unknown, place: string): void {
  if (!isObject(value)) throw mismatch(place, 'an object', value);
  for (const [name, item] of Object.entries(value)) {
    const key = keyType === 'bool' && /^(true|false)$/.test(name) ? name === 'true' : name;
    const entry = new ByteWriter();
    writeTagged(entry, 1, wireType(keyType), scalarBytes(keyType, key, `a key of ${place}`));
    writeTagged(entry, 2, wireType(target.field.type), valueBytes(target, item, `${place}[${JSON.stringify(name)}]`));
    writeTagged(writer, target.field.id, Wire.Length, entry.finish());
  }
}

function writeTagged(writer: ByteWriter, id: number, wire: number, bytes: Buffer): void {
  writer.varint(8 * id + wire);
  if (wire === Wire.Length) writer.varint(bytes.length);
  writer.bytes(bytes);
  if (wire === Wire.Start) writer.varint(8 * id + Wire.End);
}

/** Encodes a field's value, without tag and length. */
function valueBytes({ schema, field, rules }: Target, value: unknown, place: string): Buffer {
  if (field.type === 'message') return writeMessage(schema, field.message(), value, place);
  if (field.type !== 'enum') return scalarBytes(field.type, value, place);
  const number =
    (value === null && rules?.isNull === true ? 0 : undefined) ??
    rules?.enum?.numbers.get(value as string) ??
    [...field.symbols].find(([, name]) => name === value)?.[0] ??
    integerOf(value, 32);
  if (number === undefined || (rules?.enum?.isClosed === true && !field.symbols.has(Number(number))))
    throw mismatch(place, `one of ${[...field.symbols.values()].reverse().slice(0, 20).join(', ')}`, value);
  return scalarBytes('int32', number, place);
}

function scalarBytes(type: string, value: unknown, place: string): Buffer {
  if (type === 'string') return utf8Of(value, place);
  if (type === 'bytes') {
    const bytes = bytesOf(value);
    if (bytes === undefined) throw mismatch(place, 'bytes in Base64', value);
    return bytes;
  }
  if (type === 'bool') {
    if (typeof value !== 'boolean') throw mismatch(place, 'true or false', value);
    return Buffer.of(value ? 1 : 0);
  }
  const writer = new ByteWriter();
  if (type === 'float' || type === 'double') {
    const double = doubleOf(value, type === 'float' ? 32 : 64);
    if (double === undefined) throw mismatch(place, `a number that fits a ${type}`, value);
    writer[type](double);
    return writer.finish();
  }
  const bits = type.endsWith('64') ? 64 : 32;
  const integer = integerOf(value, bits, type.startsWith('u') || type.startsWith('fixed'));
  if (integer === undefined) throw mismatch(place, `an integer that fits ${type}`, value);
  if (type.includes('fixed')) writer.fixed(integer, bits);
  else if (type.startsWith('s')) writer.zigzag(integer);
  else writer.varint(integer);
  return writer.finish();
}
