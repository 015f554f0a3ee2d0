// Avro's schema resolution. Unlike a consumer, it keeps the fields that the reader lacks, and what the reader cannot read.
import { type AvroType, avroName, isAvroNameMatch, isAvroPromotion } from '../../schemas/index.ts';
import { toJson } from '../values/json.ts';
import { defaultValue } from './defaults.ts';

type Kind<Name extends AvroType['kind']> = AvroType & { readonly kind: Name };
type Field = Kind<'record'>['fields'][number];
type Primitive = Exclude<AvroType, { readonly kind: 'record' | 'enum' | 'fixed' | 'array' | 'map' | 'union' }>;

export interface ResolvedField extends Field {
  /** An added field has no bytes, but its default. A dropped one has lost its name to another field. */
  readonly change?: 'added' | 'dropped';
}

export interface ResolvedNumber extends Primitive {
  readonly promotedTo?: 'float' | 'double';
}

/** Returns the writer's type with the reader's names and meanings, and the first part that the reader cannot read. */
export function resolveAvro(writer: AvroType, reader: AvroType): { type: AvroType; problem: string | undefined } {
  const resolution = new Resolution();
  return { type: resolution.resolve(writer, reader, ''), problem: resolution.problem };
}

class Resolution {
  problem: string | undefined;
  readonly #records = new Map<AvroType, Map<AvroType, AvroType>>();

  resolve(writer: AvroType, reader: AvroType, path: string): AvroType {
    if (writer.kind === 'union')
      return { kind: 'union', branches: writer.branches.map((each) => this.resolve(each, reader, path)) };
    const match = matchOf(writer, reader.kind === 'union' ? reader.branches : [reader]);
    if (match === undefined) {
      const now = reader.kind === 'union' ? reader.branches.map(avroName).join(' or ') : avroName(reader);
      this.problem ??= `${path || 'the type'} was ${avroName(writer)} and is ${now}`;
      return writer;
    }
    switch (writer.kind) {
      case 'record':
        return this.#record(writer, match as typeof writer, path);
      case 'array':
        return { ...writer, items: this.resolve(writer.items, (match as typeof writer).items, path) };
      case 'map':
        return { ...writer, values: this.resolve(writer.values, (match as typeof writer).values, path) };
      case 'enum':
        return { ...writer, symbols: writer.symbols.map((each) => this.#symbol(each, match as typeof writer)) };
      case 'fixed':
        return { ...writer, logical: logicalOf(writer, match as typeof writer) };
      default:
        return promoted(writer, match as Primitive);
    }
  }

  #symbol(symbol: string, { symbols, defaultSymbol, fullName }: Kind<'enum'>): string {
    if (symbols.includes(symbol)) return symbol;
    if (defaultSymbol === undefined) this.problem ??= `the enum ${fullName} no longer has ${symbol}`;
    return defaultSymbol ?? symbol;
  }

  #record(writer: Kind<'record'>, reader: Kind<'record'>, path: string): AvroType {
    const byReader = this.#records.get(writer) ?? this.#records.set(writer, new Map()).get(writer)!;
    const known = byReader.get(reader);
    if (known !== undefined) return known;
    const fields: ResolvedField[] = [];
    const record = { ...writer, fields };
    byReader.set(reader, record);
    const pathOf = (name: string): string => (path === '' ? name : `${path}.${name}`);
    const byName = new Map(reader.fields.map((field) => [field.name, field]));
    const byAlias = new Map(reader.fields.flatMap((field) => field.aliases.map((alias) => [alias, field])));
    // An alias renames the writer's field, even if the reader has another field of that name.
    const sources = Map.groupBy(writer.fields, ({ name }) => byAlias.get(name) ?? byName.get(name));
    for (const field of writer.fields) {
      const target = byAlias.get(field.name) ?? byName.get(field.name);
      const rivals = sources.get(target)!;
      if (target !== undefined && field === (rivals.find(({ name }) => name === target.name) ?? rivals[0])) {
        fields.push({ ...field, name: target.name, type: this.resolve(field.type, target.type, pathOf(target.name)) });
        continue;
      }
      if (target !== undefined) this.problem ??= `several fields have become ${pathOf(target.name)}`;
      fields.push(byName.has(field.name) ? { ...field, change: 'dropped' } : field);
    }
    for (const field of reader.fields)
      if (!sources.has(field) && this.#hasDefault(field, pathOf(field.name)))
        fields.push({ ...field, change: 'added' });
    return record;
  }

  /** A default of null is left out, so that such a new field changes no value. */
  #hasDefault(field: Field, path: string): boolean {
    if (field.defaultValue === undefined) this.problem ??= `${path} is new and has no default`;
    if (field.defaultValue === undefined || field.defaultValue === null) return false;
    try {
      defaultValue(field.type, field.defaultValue);
      return true;
    } catch (error) {
      this.problem ??= `the default of ${path} cannot be used: ${(error as Error).message}`;
      return false;
    }
  }
}

/** The member that reads a type: one of the same name or kind before one to which it can be promoted. */
function matchOf(writer: AvroType, members: readonly AvroType[]): AvroType | undefined {
  const alike = members.filter(
    (each) => each.kind === writer.kind && (each.kind !== 'fixed' || each.size === (writer as typeof each).size),
  );
  if (!('fullName' in writer)) return alike[0] ?? members.find(({ kind }) => isAvroPromotion(writer.kind, kind));
  const named = alike as (typeof writer)[];
  return (
    named.find(({ fullName }) => fullName === writer.fullName) ?? named.find((each) => isAvroNameMatch(each, writer))
  );
}

function promoted(writer: Primitive, reader: Primitive): ResolvedNumber {
  const { kind } = reader;
  if (kind === 'string' || kind === 'bytes')
    return { ...writer, kind, logical: kind === writer.kind ? logicalOf(writer, reader) : reader.logical };
  const isExact = kind === writer.kind || (writer.kind === 'int' && kind === 'double');
  const resolved = { ...writer, logical: logicalOf(writer, reader) };
  return !isExact && (kind === 'float' || kind === 'double') ? { ...resolved, promotedTo: kind } : resolved;
}

/** If both have a logical type, only the writer's unit or scale gives the value that was meant. */
function logicalOf(writer: Pick<Primitive, 'logical'>, reader: Pick<Primitive, 'logical'>): Primitive['logical'] {
  return reader.logical && (writer.logical ?? reader.logical);
}

/** A text that is equal for types that decode alike. It contains all symbols and defaults. */
export function describeAvro(root: AvroType): string {
  const numbers = new Map<AvroType, number>();
  const describeField = ({ name, type, defaultValue: json, change }: ResolvedField): unknown =>
    change === 'added' ? [name, change, toJson(defaultValue(type, json))] : [name, change, describe(type)];
  const describe = (type: AvroType): unknown => {
    switch (type.kind) {
      case 'record':
        if (numbers.has(type)) return numbers.get(type);
        numbers.set(type, numbers.size);
        return { record: type.fields.map(describeField) };
      case 'enum':
        return { enum: type.symbols };
      case 'union':
        return type.branches.map(describe);
      case 'array':
        return { array: describe(type.items) };
      case 'map':
        return { map: describe(type.values) };
      default: {
        const { kind, logical, promotedTo } = type as ResolvedNumber;
        return kind === 'string' ? kind : { kind, logical, promotedTo };
      }
    }
  };
  return JSON.stringify(describe(root));
}
