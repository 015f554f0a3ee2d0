import type { AvroType } from '../../schemas/index.ts';
import { isObject } from '../values/byte-writer.ts';

const SCALARS = new Map<unknown, 'boolean' | 'long' | 'double' | 'bytes' | 'string'>([
  ...['int8', 'int16', 'int32', 'int64'].map((name) => [name, 'long'] as const),
  ...['float', 'double'].map((name) => [name, 'double'] as const),
  ...(['boolean', 'bytes', 'string'] as const).map((name) => [name, name] as const),
]);
const UNNAMED = { doc: undefined, aliases: [] };
/** The values decide the type. */
export const OPEN: AvroType = { kind: 'null', properties: [] };

/**
 * Translates the `schema` that Connect's JsonConverter writes beside each `payload`, as its Avro converters would.
 * Undefined for any other JSON.
 */
export function translatedSchema(schema: unknown, place = ''): AvroType | undefined {
  if (!isObject(schema)) return undefined;
  const { type, name, parameters, fields } = schema;
  const properties = Object.entries({ 'connect.name': name, 'connect.parameters': parameters });
  if (type === 'array') {
    const items = translatedSchema(schema['items'], place);
    return items && { kind: 'array', items, properties };
  }
  if (type === 'map') {
    const [keys, values] = [translatedSchema(schema['keys'], place), translatedSchema(schema['values'], place)];
    // Only a map with strings as keys is an object.
    return keys && values && (keys.kind === 'string' ? { kind: 'map', values, properties } : OPEN);
  }
  if (type !== 'struct') return SCALARS.has(type) ? { kind: SCALARS.get(type)!, properties } : undefined;
  if (!Array.isArray(fields)) return undefined;
  const translated = [];
  for (const field of fields as unknown[]) {
    const own = isObject(field) ? field['field'] : undefined;
    const inner = typeof own === 'string' ? translatedSchema(field, `${place}.${own}`) : undefined;
    if (inner === undefined) return undefined;
    translated.push({
      ...UNNAMED,
      name: String(own),
      type: inner,
      defaultValue: null,
      order: undefined,
      properties: [],
    });
  }
  return { ...UNNAMED, kind: 'record', fullName: place, isError: false, fields: translated, properties };
}
