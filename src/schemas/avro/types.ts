import type { Logical } from './logical.ts';

/** Attributes that Avro gives no meaning, and logical types: [name, value]. */
export type Properties = readonly (readonly [string, unknown])[];

export const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

export interface Primitive {
  readonly kind: (typeof PRIMITIVES)[number];
  readonly logical?: Logical | undefined;
  readonly properties: Properties;
}

export interface Named {
  /** The name with its namespace. */
  readonly fullName: string;
  readonly doc: string | undefined;
  /** Aliases as full names. */
  readonly aliases: readonly string[];
  readonly properties: Properties;
}

export interface Field {
  readonly name: string;
  readonly type: AvroType;
  readonly doc: string | undefined;
  /** The default as a JSON value; undefined if there is none. */
  readonly defaultValue: unknown;
  readonly order: string | undefined;
  readonly aliases: readonly string[];
  readonly properties: Properties;
}

export interface RecordType extends Named {
  readonly kind: 'record';
  readonly isError: boolean;
  readonly fields: readonly Field[];
}

export interface EnumType extends Named {
  readonly kind: 'enum';
  readonly symbols: readonly string[];
  readonly defaultSymbol: string | undefined;
}

export interface FixedType extends Named {
  readonly kind: 'fixed';
  readonly size: number;
  readonly logical?: Logical | undefined;
}

export interface ArrayType {
  readonly kind: 'array';
  readonly items: AvroType;
  readonly properties: Properties;
}

export interface MapType {
  readonly kind: 'map';
  readonly values: AvroType;
  readonly properties: Properties;
}

export interface UnionType {
  readonly kind: 'union';
  readonly branches: readonly AvroType[];
}

export type AvroType = Primitive | RecordType | EnumType | FixedType | ArrayType | MapType | UnionType;

/** The unqualified part of a full name. */
export function shortName(fullName: string): string {
  return fullName.slice(fullName.lastIndexOf('.') + 1);
}

/** The namespace of a full name; empty if there is none. */
export function namespaceOf(fullName: string): string {
  return fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')));
}

/** A type's name in error messages: its full name, or its kind. */
export function nameOf(type: AvroType): string {
  return 'fullName' in type ? type.fullName : type.kind;
}

/** The other types that each type can be read as (Avro specification, schema resolution). */
const PROMOTIONS: Readonly<Partial<Record<AvroType['kind'], readonly AvroType['kind'][]>>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

export function isPromotion(writer: AvroType['kind'], reader: AvroType['kind']): boolean {
  return PROMOTIONS[writer]?.includes(reader) === true;
}

/** The names without namespace must be equal, or the reader must have the writer's full name as an alias. */
export function isNameMatch(reader: Named, writer: Named): boolean {
  return shortName(reader.fullName) === shortName(writer.fullName) || reader.aliases.includes(writer.fullName);
}
