import {
  type AvroType,
  type Outline,
  type OutlineLimits,
  outlineOf,
  type StoredSchema,
  schemaOutline,
} from '../../../schemas/index.ts';
import { DECIMAL_DIGITS, decimal } from '../format/schema.ts';
import { ANY_DECIMAL, common, DEPTH_MAX, type Shape } from './shape.ts';

/** A type becomes JSON text where it contains itself, and beyond the limits. */
const LIMITS: OutlineLimits = { depthMax: DEPTH_MAX, recursionsMax: 1, partsMax: 5_000 };
const SCALARS = {
  unknown: undefined,
  opaque: 'string',
  boolean: 'boolean',
  integer: 'long',
  unsigned: decimal(0),
  double: 'double',
  'any-decimal': ANY_DECIMAL,
  string: 'string',
  bytes: 'binary',
  date: 'date',
} as const;

/** The shape of a schema's values, as they are decoded. `name` selects a Protobuf message. */
export async function declaredShape(schema: StoredSchema, name?: string): Promise<Shape> {
  return shapeFor(await schemaOutline(schema, name, LIMITS), schema.type === 'JSON', true);
}

export function avroShape(type: AvroType): Shape {
  return shapeFor(outlineOf(type, LIMITS), false, true);
}

/** `isOpen`: what the schema leaves unknown is inferred from the values. Otherwise it is always null. */
function shapeFor(outline: Outline, isOpen: boolean, isRoot = false): Shape {
  switch (outline.kind) {
    case 'struct': {
      const fields = new Map([...outline.fields].map(([name, each]) => [name, shapeFor(each, isOpen)]));
      // Parquet has no group without fields.
      if (!isOpen && !isRoot && fields.values().every((shape) => shape === undefined)) return 'string';
      return { kind: 'struct', fields, isDeclared: true };
    }
    case 'list':
    case 'map':
      return { kind: outline.kind, item: shapeFor(outline.item, isOpen) ?? (isOpen ? undefined : 'string') };
    case 'union':
      return outline.branches.map((each) => shapeFor(each, isOpen, isRoot)).reduce(common, undefined);
    case 'timestamp':
      // Format version 2 has no nanoseconds; the text keeps them.
      return outline.countsNanos ? 'string' : outline.isLocal ? 'timestamp' : 'timestamptz';
    case 'decimal':
      return outline.precision > DECIMAL_DIGITS ? 'string' : decimal(outline.scale);
    default:
      return SCALARS[outline.kind];
  }
}
