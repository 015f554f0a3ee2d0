import { columnName, type Kind, type Path, type Shape, VALUE_KINDS, type ValueKind } from '../../store/index.ts';
import { INSTANT_MACRO } from '../duck/zone.ts';
import {
  type Check,
  identifier,
  namedValues,
  sqlNames,
  type TypedValues,
  type UsedStruct,
} from '../engine/typed-values.ts';
import { type FieldType, NULL } from '../types/field-type.ts';
import type { UsedColumn } from './parquet-rows.ts';

/** The error of a query that needs a value which the columns do not hold. The number of its view follows. */
export const UNSTORED = 'chronik-unstored';

/** A place in the stored values. */
export interface Stored {
  /** Undefined if no record has a value here. */
  readonly shape: Shape | undefined;
  readonly path: Path;
  /** The name of the row or of the list's item that has the columns. */
  readonly row: string;
}

const GAP: Shape = { columns: {}, gap: 'all' };
const JSON_NUMBER = (double: string): string =>
  `case when isfinite(${double}) then to_json(${double}) when isnan(${double}) then '"NaN"'::json
  when ${double} > 0 then '"Infinity"'::json when ${double} < 0 then '"-Infinity"'::json end`;

export function storedField({ shape, path, row }: Stored, name: string): Stored {
  const own = shape?.fields?.find(([each]) => each === name)?.[1];
  return { shape: own ?? (shape?.gap === undefined ? undefined : GAP), path: [...path, name], row };
}

/**
 * Writes the expressions that turn columns into typed values. They give what TypedValues gives for the records' JSON,
 * and fail for the same values, so that the query starts again with wider types. Where only the record has the answer,
 * such as the original text of an object, they fail with UNSTORED.
 */
export class StoredValues {
  /** The columns that the expressions read. */
  readonly used: UsedColumn[] = [];
  readonly unstored: string;
  readonly #typed: TypedValues;

  constructor(view: number, typed: TypedValues) {
    this.unstored = `error('${UNSTORED} ${view}')`;
    this.#typed = typed;
  }

  column({ shape, path, row }: Stored, kind: Kind): string | undefined {
    if (shape?.columns[kind] === undefined) return undefined;
    this.used.push({ path, kind });
    return `${row}.${identifier(columnName(path, kind))}`;
  }

  value(type: FieldType, at: Stored): string {
    if (at.shape?.gap === 'all') return this.#typedAs(type, this.unstored, at);
    switch (type.kind) {
      case 'text':
        return this.#text(at);
      case 'struct':
      case 'map':
        // Columns know neither the order of an object's names nor its null values.
        if (type.kind === 'map' || (type as UsedStruct).fields.size === 0)
          return this.#either(type, at, { object: (is) => this.#unstoredIf(is, type, at) });
        return this.#either(type, at, { object: (is) => this.#struct(type as UsedStruct, at, is) });
      case 'list':
        return this.#either(type, at, {}, (list) => this.#items(type.item, at, list));
      case 'json':
        return this.#typedAs(type, `case when ${this.#hasValue(at)} then ${this.unstored} end`, at);
      default:
        return this.#either(type, at, this.#conversions(type, at));
    }
  }

  /** A condition that fails if the object has other fields than these, and is true otherwise. */
  withoutOthers(at: Stored, names: readonly string[]): string {
    if (at.shape?.gap !== undefined) return `${this.unstored}::boolean`;
    const known = new Set(names);
    const others = (at.shape?.fields ?? []).filter(([name]) => !known.has(name));
    const hasOthers = others.map(([name]) => this.#hasValue(storedField(at, name))).join(' or ');
    return others.length === 0
      ? 'true'
      : `case when ${hasOthers} then ${this.#typed.misfit(checkOf(at))} else true end`;
  }

  #conversions(type: FieldType, at: Stored): Conversions {
    const parsed = (json: string): string => this.#typed.ofJson(type, json, checkOf(at));
    const digits = (text: string): string => parsed(`${text}::json`);
    const string = (text: string): string => parsed(`to_json(${text})`);
    switch (type.kind) {
      case 'boolean':
        return { boolean: (column) => column };
      case 'integer':
        return { integer: (column) => `${column}::${type.bits === 128 ? 'hugeint' : 'bigint'}`, digits, string };
      case 'double':
        return { integer: (column) => `${column}::double`, double: (column) => column, digits, string };
      case 'decimal': {
        const exact = (kind: ValueKind) => (column: string) => this.#decimal(type, at, kind, column);
        return {
          integer: exact('integer'),
          double: exact('double'),
          digits: exact('digits'),
          string: (text) => this.#unstoredIf(`${text} is not null`, type, at),
        };
      }
      case 'date':
        return { string: (text) => this.#typed.ofText(type, text, checkOf(at)) };
      case 'timestamp': {
        const number = (column: string): string => this.#typed.ofText(type, `${column}::varchar`, checkOf(at));
        return type.unit === undefined ? {} : { integer: number, double: number, digits: number };
      }
      default:
        return {};
    }
  }

  /** A value of a kind without a conversion does not fit the type. */
  #either(type: FieldType, at: Stored, conversions: Conversions, ofList?: (list: string) => string): string {
    const [values, foreign]: [string[], string[]] = [[], []];
    for (const kind of VALUE_KINDS) {
      if (at.shape?.columns[kind] === undefined) continue;
      // Times seldom need their texts, which would be fetched and checked.
      if (kind === 'string' && type.kind === 'timestamp') {
        values.push(this.#timestamp(type, at));
        continue;
      }
      const column = this.column(at, kind)!;
      const convert = conversions[kind];
      if (convert === undefined) foreign.push(`${column} is not null`);
      else values.push(convert(column));
    }
    const list = this.#list(at);
    if (list !== undefined && ofList !== undefined) values.push(ofList(list));
    else if (list !== undefined) foreign.push(`${list} is not null`);
    const value = values.length === 0 ? this.#typedAs(type, 'null', at) : first(values);
    if (foreign.length === 0) return value;
    return `case when ${foreign.join(' or ')} then ${this.#typed.misfit(checkOf(at))} else ${value} end`;
  }

  /** Strings as they are, and all else as JSON. */
  #text(at: Stored): string {
    const same = (column: string): string => column;
    const printed = (column: string): string => `${column}::varchar`;
    // The engine prints a number in a field differently from one that is the whole value: 1e-07 and 1e-7.
    const asText = (json: string): string =>
      at.path.length === 1 ? `(${json} ->> '$')` : `from_json('[' || ${json} || ']', '["VARCHAR"]')[1]`;
    return this.#anyScalar(at, 'varchar', {
      string: same,
      bytes: same,
      integer: printed,
      boolean: printed,
      double: (column) => asText(JSON_NUMBER(column)),
      digits: (column) => asText(`${column}::json`),
    });
  }

  #anyScalar(at: Stored, type: string, conversions: Conversions): string {
    const values = VALUE_KINDS.flatMap((kind) => {
      const column = conversions[kind] && this.column(at, kind);
      return column === undefined ? [] : conversions[kind]!(column);
    });
    const nested = [this.column(at, 'object'), this.#list(at)].flatMap((each) => (each ? `${each} is not null` : []));
    const value = values.length === 0 ? `null::${type}` : first(values);
    return nested.length === 0 ? value : `case when ${nested.join(' or ')} then ${this.unstored} else ${value} end`;
  }

  #struct(type: UsedStruct, at: Stored, isObject: string): string {
    const { fields, otherNames = [], isPart = false, synonyms } = type;
    const values = [...fields].map(([name, each]) => this.value(each, storedField(at, name)));
    const packed = namedValues(fields, sqlNames(fields.keys()), values, synonyms).map((each) => each.join(' := '));
    const check = isPart ? 'true' : this.withoutOthers(at, [...fields.keys(), ...otherNames]);
    const condition = check === 'true' ? isObject : `case when ${isObject} then ${check} end`;
    return `case when ${condition} then struct_pack(${packed.join(', ')}) end`;
  }

  #items(type: FieldType, { shape, path }: Stored, list: string): string {
    const row = `chronik_item_${path.length}`;
    return `list_transform(${list}, lambda ${row}: ${this.#item(type, { shape: shape!.item, path: [...path, null], row })})`;
  }

  /** Items of mixed types are JSON. */
  #item(type: FieldType, at: Stored): string {
    if (type.kind !== 'text') return this.value(type, at);
    if (at.shape?.gap === 'all') return `${this.unstored}::${type.isMixed === true ? 'json' : 'varchar'}`;
    if (type.isMixed !== true) return this.#either(NULL, at, { string: (text) => text, bytes: (text) => text });
    const json = (column: string): string => `to_json(${column})`;
    const digits = (column: string): string => `(${column}::json -> '$')`;
    return this.#anyScalar(at, 'json', {
      string: json,
      bytes: json,
      integer: json,
      boolean: json,
      double: JSON_NUMBER,
      digits,
    });
  }

  #decimal(type: FieldType & { readonly kind: 'decimal' }, at: Stored, kind: ValueKind, column: string): string {
    const { whole = 0, scale = 0 } = at.shape!.columns[kind]!;
    if (whole > type.whole || scale > type.scale) return this.#unstoredIf(`${column} is not null`, type, at);
    // A double becomes exact only at its own scale.
    const own = kind === 'double' ? `${column}::decimal(${Math.max(1, whole + scale)}, ${scale})` : column;
    return `${own}::decimal(${Math.max(1, type.whole + type.scale)}, ${type.scale})`;
  }

  #timestamp(type: FieldType & { readonly kind: 'timestamp' }, at: Stored): string {
    const micros = this.column(at, 'micros');
    if (micros === undefined || (at.shape!.columns.nanos !== undefined && !type.hasNanos))
      return this.#typed.ofText(type, this.column(at, 'string')!, checkOf(at));
    const time = `${micros}::timestamp`;
    const nanos = (): string =>
      `make_timestamp_ns(epoch_us(${time}) * 1000 + coalesce(${this.column(at, 'nanos') ?? 0}, 0))`;
    return `${type.isLocal ? '' : INSTANT_MACRO}(${type.hasNanos && !type.isFar ? nanos() : time})`;
  }

  #hasValue(at: Stored): string {
    if (at.shape?.gap === 'all') return `${this.unstored}::boolean`;
    const columns = [...VALUE_KINDS.map((kind) => this.column(at, kind)), this.#list(at)];
    return ['false', ...columns.flatMap((each) => (each === undefined ? [] : `${each} is not null`))].join(' or ');
  }

  #list({ shape, path, row }: Stored): string | undefined {
    if (shape?.item === undefined) return undefined;
    this.used.push({ path: [...path, null], kind: 'object' });
    return `${row}.${identifier(columnName(path, 'list'))}`;
  }

  #unstoredIf(condition: string, type: FieldType, at: Stored): string {
    return this.#typedAs(type, `case when ${condition} then ${this.unstored} end`, at);
  }

  /** Gives the type to an expression that is null, or fails. */
  #typedAs(type: FieldType, nothing: string, at: Stored): string {
    return this.#typed.ofJson(type, `(${nothing})::json`, checkOf(at));
  }
}

type Conversions = Partial<Record<ValueKind, (column: string) => string>>;

function first(values: readonly string[]): string {
  return values.length === 1 ? values[0]! : `coalesce(${values.join(', ')})`;
}

function checkOf({ path: [root, ...path] }: Stored): Check {
  return { root: root as Check['root'], path };
}
