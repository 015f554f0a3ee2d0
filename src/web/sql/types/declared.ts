import {
  type AvroType,
  InvalidSchemaError,
  type MessageType,
  type Outline,
  type OutlineLimits,
  outlineOf,
  type StoredSchema,
  schemaOutline,
} from '../../../schemas/index.ts';
import {
  BOOLEAN,
  commonType,
  DATE,
  DEPTH_MAX,
  DOUBLE,
  decimalType,
  type FieldType,
  INTEGER,
  LOCAL_TIMESTAMP,
  NULL,
  objectType,
  TIMESTAMP,
} from './field-type.ts';

/** Fields beyond these limits are typed by their values. */
const LIMITS: OutlineLimits = { depthMax: DEPTH_MAX, recursionsMax: 3, partsMax: 2_000 };
/** Strings are typed by their values, since they may be times. */
const SCALARS: Readonly<Partial<Record<Outline['kind'], FieldType>>> = {
  boolean: BOOLEAN,
  integer: INTEGER,
  unsigned: INTEGER,
  double: DOUBLE,
  date: DATE,
};

/**
 * Derives the type from a schema, since values do not always show it: 1.0 is not an integer, and 0.10 not a double.
 * `name` selects a Protobuf message other than the first.
 */
export async function declaredType(schema: StoredSchema, name?: string): Promise<FieldType> {
  try {
    return typeOf(await schemaOutline(schema, name, LIMITS), true);
  } catch (error) {
    // Decoding reports an invalid schema.
    if (error instanceof InvalidSchemaError) return NULL;
    throw error;
  }
}

export function fieldTypeOf(type: AvroType | MessageType): FieldType {
  return typeOf(outlineOf(type, LIMITS), true);
}

function typeOf(outline: Outline, isRoot = false): FieldType {
  switch (outline.kind) {
    case 'struct': {
      const fields = new Map([...outline.fields].map(([name, each]) => [name, typeOf(each)]));
      // The table limits its own columns.
      return isRoot ? { kind: 'struct', fields } : objectType(fields);
    }
    case 'list':
    case 'map':
      return { kind: outline.kind, item: typeOf(outline.item) };
    case 'union': {
      // Infer a union of unrelated types from the values, since often only one member is used.
      const common = outline.branches.map((each) => typeOf(each, isRoot)).reduce(commonType, NULL);
      return common.kind === 'text' || common.kind === 'json' ? NULL : common;
    }
    case 'timestamp':
      return outline.isLocal ? LOCAL_TIMESTAMP : TIMESTAMP;
    case 'decimal': {
      const declared = decimalType(outline.precision - outline.scale, outline.scale);
      // Infer an oversized decimal's digits from the values, which rarely use the full precision.
      return declared.kind === 'decimal' ? declared : decimalType(0, 0);
    }
    default:
      return SCALARS[outline.kind] ?? NULL;
  }
}
