/** Value of an option, as it is written. */
export type OptionValue =
  /** A number, true, false, or a value of an enum. */
  | { readonly kind: 'plain'; readonly text: string }
  | { readonly kind: 'string'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly fields: readonly (readonly [name: string, value: OptionValue])[] };

export interface Option {
  /** `deprecated`, or `(my.extension).field`. */
  readonly name: string;
  readonly value: OptionValue;
}

export interface Field {
  readonly label: '' | 'optional' | 'required' | 'repeated';
  /** A scalar type, or a type name as written. For a map, the type of its values. */
  readonly type: string;
  /** Type of the keys, if it is a map. */
  readonly keyType?: string | undefined;
  readonly name: string;
  readonly number: number;
  /** Name of the oneof that the field belongs to. */
  readonly oneof?: string | undefined;
  /** The field is a proto2 group, whose message type is defined inline. */
  readonly isGroup?: boolean;
  readonly options: readonly Option[];
}

/** Numbers from first to last, both included. */
export type Range = readonly [first: number, last: number];

export interface Extension {
  readonly type: string;
  readonly fields: readonly Field[];
}

export interface Reserved {
  readonly ranges: readonly Range[];
  readonly names: readonly string[];
  /** The ranges and names grouped by `reserved` statement, if they were parsed from text. */
  readonly statements?: readonly Reserved[];
}

export interface Enum {
  readonly name: string;
  readonly values: readonly { readonly name: string; readonly number: number; readonly options: readonly Option[] }[];
  readonly reserved: Reserved;
  readonly options: readonly Option[];
}

export interface Message {
  readonly name: string;
  readonly fields: readonly Field[];
  readonly oneofs: readonly { readonly name: string; readonly options: readonly Option[] }[];
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly extensions: readonly Extension[];
  /** Grouped by `extensions` statement. */
  readonly extensionRanges: readonly (readonly Range[])[];
  readonly reserved: Reserved;
  readonly options: readonly Option[];
}

export interface Method {
  readonly name: string;
  readonly input: string;
  readonly output: string;
  readonly isInputStream: boolean;
  readonly isOutputStream: boolean;
  readonly options: readonly Option[];
}

export interface Service {
  readonly name: string;
  readonly methods: readonly Method[];
  readonly options: readonly Option[];
}

/** A .proto file. */
export interface ProtoFile {
  /** proto2, proto3, or an edition such as 2023. */
  readonly syntax: string;
  /** The file does not name its syntax, which is proto2 then. */
  readonly isSyntaxImplied?: boolean;
  readonly package: string;
  readonly imports: readonly { readonly path: string; readonly kind: '' | 'public' | 'weak' }[];
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly services: readonly Service[];
  readonly extensions: readonly Extension[];
  readonly options: readonly Option[];
}

/** Scalar types, with their number in descriptors. */
export const SCALARS: ReadonlyMap<string, number> = new Map([
  ['double', 1],
  ['float', 2],
  ['int64', 3],
  ['uint64', 4],
  ['int32', 5],
  ['fixed64', 6],
  ['fixed32', 7],
  ['bool', 8],
  ['string', 9],
  ['bytes', 12],
  ['uint32', 13],
  ['sfixed32', 15],
  ['sfixed64', 16],
  ['sint32', 17],
  ['sint64', 18],
]);

/** The largest number of a field, and of an enum's value. */
export const FIELD_NUMBER_MAX = 536_870_911;
export const ENUM_NUMBER_MAX = 2_147_483_647;
