import { UNIT_DIGITS } from '../../values/index.ts';
import { COLUMNS_MAX, WIDEN_MACRO } from '../duck/functions.ts';
import { INSTANT_MACRO } from '../duck/zone.ts';
import { type FieldPath, type FieldType, isNumeral, type StructType, type TimestampType } from '../types/field-type.ts';

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Field names by the former names under which a query gets them too. */
export type Synonyms = ReadonlyMap<string, string>;

/** A type as one query uses it. */
export interface UsedStruct extends StructType {
  /** Existing fields that the query does not need. If absent, new fields are ignored too. */
  readonly otherNames?: readonly string[];
  readonly isPart?: boolean;
  readonly synonyms?: Synonyms | undefined;
}

/** A path in the key or value at which the engine checks that values fit their type. */
export interface Check {
  readonly root: 'key' | 'value';
  readonly path: FieldPath;
}

/** Maps field names to SQL names. Duplicates get a numeric suffix, since the engine ignores case. */
export function sqlNames(fields: Iterable<string>, taken: readonly string[] = []): Map<string, string> {
  const used = new Set(taken);
  const names = new Map<string, string>();
  for (const field of fields) {
    let name = field || '_';
    for (let number = 2; used.has(name.toLowerCase()); number++) name = `${field}_${number}`;
    used.add(name.toLowerCase());
    names.set(field, name);
  }
  return names;
}

/**
 * Pairs of a quoted name and an expression. `values` are those of `fields`, in their order. A synonym is among the
 * fields too, without a type: its value only checks that no record has a field of that name.
 */
export function namedValues(
  fields: ReadonlyMap<string, unknown>,
  names: ReadonlyMap<string, string>,
  values: readonly string[],
  synonyms: Synonyms = new Map(),
): (readonly [string, string])[] {
  const byField = new Map([...fields.keys()].map((field, index) => [field, values[index]!]));
  return [...byField].map(([field, value]) => {
    const current = synonyms.get(field);
    if (current === undefined) return [identifier(names.get(field)!), value];
    return [identifier(field), `case when ${value} is null then ${byField.get(current)} end`];
  });
}

/**
 * Writes the expressions that turn JSON text into typed values. Each fails for a value that does not fit exactly, with
 * the number of its check and the record's partition and offset.
 */
export class TypedValues {
  readonly checks: Check[] = [];
  readonly #view: number;

  constructor(view: number) {
    this.#view = view;
  }

  /**
   * The argument of `from_json` that reads all these fields in one pass, and an expression for each, given the name of
   * its result.
   */
  fields(
    fields: ReadonlyMap<string, FieldType>,
    json: string,
    parsed: string,
    { root, path }: Check,
  ): { readonly shape: string; readonly values: string[] } {
    const shape = new Map<string, string>();
    const lowerNames = new Set(['']);
    const values = [...fields].map(([name, type]) => {
      const at = { root, path: [...path, name] };
      if (lowerNames.has(name.toLowerCase())) {
        const pointer = literal(`/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`);
        return this.ofJson(type, `json_extract(${json}, ${pointer})`, at);
      }
      lowerNames.add(name.toLowerCase());
      shape.set(name, isUnquoted(type) ? 'VARCHAR' : 'JSON');
      return this.#value(type, `${parsed}.${identifier(name)}::varchar`, at);
    });
    return { shape: literal(JSON.stringify(Object.fromEntries(shape.size === 0 ? [['_', 'JSON']] : shape))), values };
  }

  /** `json` is an expression for any JSON text. */
  ofJson(type: FieldType, json: string, at: Check): string {
    return this.#value(type, isUnquoted(type) ? `(${json} ->> '$')` : `nullif(${json}::varchar, 'null')`, at);
  }

  /** `text` is an expression for a string that may be a date or a time. */
  ofText(type: FieldType, text: string, at: Check): string {
    return this.#value(type, text, at);
  }

  /** An expression that fails, because the value here does not fit its type. */
  misfit(at: Check): string {
    return `${WIDEN_MACRO}(${this.#checkArguments(at)})`;
  }

  /** An expression that yields `value`, and fails if the object has fields other than `names`. */
  withoutOthers(json: string, names: readonly string[], value: string, at: Check): string {
    const hasOthers = `not list_has_all([${names.map(literal).join(', ')}]::varchar[], json_keys(${json}))`;
    return `case when ${hasOthers} then ${this.misfit(at)} else ${value} end`;
  }

  /** `text` is null for JSON's null, and a string without its quotes if the type `isUnquoted`. */
  #value(type: FieldType, text: string, at: Check): string {
    const macro = (name: string): string => `chronik_${name}(${text}, ${this.#checkArguments(at)})`;
    // A macro would repeat the rewriting wherever it uses its argument.
    const rewritten = (name: string, iso: string): string =>
      `list_transform([${iso}], lambda chronik_iso: chronik_${name}(chronik_iso, ${this.#checkArguments(at)}))[1]`;
    switch (type.kind) {
      case 'text':
        return isNumeral(type) ? macro('string') : text;
      case 'json':
        return `${text}::json`;
      case 'integer':
        return macro(type.bits === 128 ? 'hugeint' : 'bigint');
      case 'double':
        return macro(type.isRounded === true || type.isLarge === true ? 'rounded' : 'double');
      case 'decimal':
        return `${macro('string')}::decimal(${Math.max(1, type.whole + type.scale)}, ${type.scale})`;
      case 'date':
        return type.isRewritten === true ? rewritten('date', `chronik_day_text(${text})`) : macro('date');
      case 'timestamp': {
        const precision = type.hasNanos ? (type.isFar ? 'cut_timestamp' : 'timestamp_ns') : 'timestamp';
        const name = type.isLocal ? `local_${precision}` : precision;
        if (type.isRewritten !== true) return macro(name);
        const [notation, digits] = type.unit === undefined ? [undefined, ''] : ['epoch', `, ${UNIT_DIGITS[type.unit]}`];
        const any = rewritten(name, `chronik_${notation ?? 'time'}_text(${text}${digits})`);
        if (type.isLocal) return any;
        return `coalesce(${ofNanos(type, `chronik_${notation ?? 'log'}_nanos(${text}${digits})`)}, ${any})`;
      }
      case 'struct':
        return this.#beginning('{', text, this.#struct(type, text, at), at);
      case 'list':
      case 'map':
        return this.#beginning(type.kind === 'list' ? '[' : '{', text, this.#items(type, text, at), at);
      default:
        return macro(type.kind);
    }
  }

  #beginning(character: string, text: string, value: string, at: Check): string {
    return `case when ${text} is null then null when starts_with(${text}, '${character}') then ${value} else ${this.misfit(at)} end`;
  }

  #struct({ fields, otherNames, isPart, synonyms }: UsedStruct, text: string, at: Check): string {
    const parsed = `chronik_${at.path.length}`;
    const { shape, values } = this.fields(fields, text, parsed, at);
    const names = sqlNames([...fields.keys()]);
    const packed = namedValues(fields, names, values, synonyms)
      .map(([name, value]) => `${name} := ${value}`)
      .join(', ');
    // The engine has no struct without fields, and only a lambda can name a value.
    const value =
      fields.size === 0
        ? `${text}::json`
        : `list_transform([from_json(${text}, ${shape})], lambda ${parsed}: struct_pack(${packed}))[1]`;
    return isPart === true ? value : this.withoutOthers(text, [...fields.keys(), ...(otherNames ?? [])], value, at);
  }

  #items({ kind, item }: FieldType & { readonly kind: 'list' | 'map' }, text: string, { root, path }: Check): string {
    const at = { root, path: [...path, null] };
    const each = `chronik_${path.length}`;
    const json = kind === 'list' ? each : `${each}.value`;
    const shape = isUnquoted(item) && item.kind !== 'text' ? 'VARCHAR' : 'JSON';
    let value = json;
    // Elements of mixed types stay JSON, which preserves each one's type.
    if (item.kind !== 'text') value = this.#value(item, `${json}::varchar`, at);
    else if (item.isMixed !== true) value = `chronik_string(${json}::varchar, ${this.#checkArguments(at)})`;
    if (kind === 'list') return `list_transform(from_json(${text}, '["${shape}"]'), lambda ${each}: ${value})`;
    const entries = `map_entries(from_json(${text}, '"MAP(VARCHAR, ${shape})"'))`;
    return `map_from_entries(list_transform(${entries}, lambda ${each}: struct_pack(key := ${each}.key, value := ${value})))`;
  }

  #checkArguments(at: Check): string {
    return `${this.#view * COLUMNS_MAX + this.checks.push(at) - 1}, partition, "offset"`;
  }
}

/** NULL if the type cannot hold the time exactly. */
function ofNanos({ hasNanos, isFar }: TimestampType, nanos: string): string {
  if (hasNanos)
    return `${INSTANT_MACRO}(${isFar ? `make_timestamp(${nanos} // 1000)` : `make_timestamp_ns(${nanos})`})`;
  const whole = 'case when chronik_nanos % 1000 = 0 then make_timestamp(chronik_nanos // 1000) end';
  return `${INSTANT_MACRO}(list_transform([${nanos}], lambda chronik_nanos: ${whole})[1])`;
}

function isUnquoted(type: FieldType): boolean {
  return (type.kind === 'text' && !isNumeral(type)) || type.kind === 'timestamp' || type.kind === 'date';
}
