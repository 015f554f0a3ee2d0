import { type AvroType, fitsAvroDefault } from '../../schemas/index.ts';
import { exactInteger, shortFloat } from '../values/byte-reader.ts';
import { DEPTH_MAX } from '../values/json.ts';
import { fromBytes, fromInteger } from './logical.ts';

/** Maximum number of values in a default, whose records may take the defaults of their own fields, again and again. */
const VALUES_MAX = 1_000;

/** A field's default as a decoded value. Throws if it does not fit the type. */
export function defaultValue(root: AvroType, given: unknown): unknown {
  let valuesLeft = VALUES_MAX;
  const convert = (type: AvroType, json: unknown, depth: number): unknown => {
    if (valuesLeft-- === 0 || depth > DEPTH_MAX) throw new Error('it is too large');
    if (!fitsAvroDefault(type, json)) throw new Error('it does not fit its type');
    const within = (inner: AvroType, each: unknown): unknown => convert(inner, each, depth + 1);
    const entries = json as Readonly<Record<string, unknown>>;
    switch (type.kind) {
      case 'int':
      case 'long': {
        const text = numberText(json);
        const value = exactInteger(BigInt(/^-?\d+$/.test(text) ? text : Number(text)));
        return type.logical === undefined ? value : fromInteger(value, type.logical);
      }
      case 'float':
        return shortFloat(Math.fround(Number(numberText(json))));
      case 'double':
        return Number(numberText(json));
      case 'bytes':
      case 'fixed':
        return fromBytes(Buffer.from(json as string, 'latin1'), type.logical);
      case 'union':
        return within(type.branches.find((branch) => fitsAvroDefault(branch, json))!, json);
      case 'array':
        return (json as readonly unknown[]).map((each) => within(type.items, each));
      case 'map':
        return Object.fromEntries(Object.entries(entries).map(([name, each]) => [name, within(type.values, each)]));
      case 'record':
        return Object.fromEntries(
          type.fields.map(({ name, type, defaultValue: own }) => [
            name,
            within(type, Object.hasOwn(entries, name) ? entries[name] : own),
          ]),
        );
      default:
        return json;
    }
  };
  return convert(root, given, 0);
}

/** The schema's parser keeps the digits of numbers as raw JSON. */
function numberText(json: unknown): string {
  return typeof json === 'string' ? json : JSON.stringify(json);
}
