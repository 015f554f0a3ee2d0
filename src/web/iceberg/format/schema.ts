// Table schemas in Iceberg's JSON form (specification, appendix C). All fields are optional.

/** Decimals always have the largest precision, so that no column ever needs another type. */
export type Primitive =
  | 'boolean'
  | 'int'
  | 'long'
  | 'double'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'timestamptz'
  | 'string'
  | 'binary'
  | `decimal(38,${number})`;

export interface Field {
  readonly id: number;
  readonly name: string;
  readonly required: false;
  readonly type: Type;
  readonly doc?: string;
}

export interface StructType {
  readonly type: 'struct';
  readonly fields: readonly Field[];
}

export interface ListType {
  readonly type: 'list';
  readonly 'element-id': number;
  readonly 'element-required': false;
  readonly element: Type;
}

export interface MapType {
  readonly type: 'map';
  readonly 'key-id': number;
  readonly key: 'string';
  readonly 'value-id': number;
  readonly 'value-required': false;
  readonly value: Type;
}

export type Type = Primitive | StructType | ListType | MapType;

export interface Schema extends StructType {
  readonly 'schema-id': number;
}

/** A primitive field that is in no list or map. */
export interface Leaf {
  readonly id: number;
  readonly path: readonly string[];
  readonly type: Primitive;
}

export const DECIMAL_DIGITS = 38;

export function decimal(scale: number): Primitive {
  return `decimal(38,${scale})`;
}

/** Undefined unless the type is a decimal. */
export function scaleOf(type: Primitive): number | undefined {
  return type.startsWith('decimal') ? Number(type.slice(type.indexOf(',') + 1, -1)) : undefined;
}

export function leavesOf({ fields }: StructType, around: readonly string[] = []): Leaf[] {
  return fields.flatMap(({ id, name, type }) => {
    const path = [...around, name];
    if (typeof type === 'string') return [{ id, path, type }];
    return type.type === 'struct' ? leavesOf(type, path) : [];
  });
}
