import type { NamedText } from '../../../schemas/index.ts';
import {
  BOOLEAN,
  commonType,
  DEPTH_MAX,
  DOUBLE,
  type FieldType,
  INTEGER,
  NULL,
  objectType,
  TIMESTAMP,
} from './field-type.ts';
import { isObject } from './fit-value.ts';

/** Maximum number of parts visited in a schema, which can refer to one many times. */
const VISITS_MAX = 5_000;
const SCALARS: ReadonlyMap<unknown, FieldType> = new Map([
  ['integer', INTEGER],
  ['number', DOUBLE],
  ['boolean', BOOLEAN],
]);

/** The type that a JSON Schema declares. Strings, and all that it leaves open, are typed by their values. */
export function jsonSchemaType(text: string, references: readonly NamedText[]): FieldType {
  const files = new Map(references.map(({ name, schema }) => [name, JSON.parse(schema) as unknown]));
  const around = new Set<unknown>();
  let visitsLeft = VISITS_MAX;
  const visit = (schema: unknown, root: unknown, depth: number): FieldType => {
    if (!isObject(schema) || around.has(schema) || depth > DEPTH_MAX || visitsLeft-- <= 0) return NULL;
    around.add(schema);
    const inner = (part: unknown): FieldType => visit(part, root, depth + 1);
    const { $ref, properties, additionalProperties, items, format } = schema;
    const types = ['allOf', 'anyOf', 'oneOf']
      .flatMap((name) => [schema[name]].flat())
      .map((each) => visit(each, root, depth));
    if (typeof $ref === 'string') {
      const [file = '', pointer = ''] = $ref.split('#');
      const document = file === '' ? root : files.get(file);
      const target = pointer
        .split('/')
        .slice(1)
        .reduce((part, name) => (isObject(part) ? part[name] : undefined), document);
      types.push(visit(target, document, depth));
    }
    if (isObject(properties)) {
      const fields = new Map(Object.entries(properties).map(([name, each]) => [name, inner(each)]));
      types.push(depth === 0 ? { kind: 'struct', fields } : objectType(fields));
    } else if (isObject(additionalProperties)) types.push({ kind: 'map', item: inner(additionalProperties) });
    if (isObject(items)) types.push({ kind: 'list', item: inner(items) });
    if (format === 'date-time') types.push(TIMESTAMP);
    for (const name of [schema['type']].flat()) types.push(SCALARS.get(name) ?? NULL);
    around.delete(schema);
    return types.reduce(commonType, NULL);
  };
  const root: unknown = JSON.parse(text);
  return visit(root, root, 0);
}
