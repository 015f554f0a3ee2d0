import { Projection } from '../../../decoding/index.ts';
import {
  FIELDS_MAX,
  type FieldPath,
  type FieldType,
  hasDecimals,
  isNested,
  isPossibleName,
  JSON_TEXT,
  MIXED,
  NULL,
  partsOf,
  TEXT,
} from '../types/field-type.ts';
import { nearest } from './failures.ts';
import { lookedUpKeys } from './query-forms.ts';
import { RenamedFields } from './renamed-fields.ts';
import type { Syntax } from './syntax.ts';
import { DECODED_KEY, DECODED_VALUE, type TopicTable } from './topic-table.ts';
import type { ViewColumns } from './topic-view.ts';
import { type Synonyms, sqlNames, type UsedStruct } from './typed-values.ts';
import type { Uses } from './uses.ts';

/** Fallbacks that are enabled after earlier attempts of a query have failed. */
export interface Concessions {
  /** Include columns that the query does not appear to name. */
  hasAllColumns: boolean;
  /** A nested field that no record has is null. */
  hasAbsentFields: boolean;
  /** Avoid nanosecond timestamps, which the engine cannot compare with a zoned time such as `now()`. */
  hasNoNanos: boolean;
  /** Treat a timestamp as text if the query uses it both as a time and as text. */
  hasTextTimes: boolean;
}

export const NO_CONCESSIONS: Readonly<Concessions> = {
  hasAllColumns: false,
  hasAbsentFields: false,
  hasNoNanos: false,
  hasTextTimes: false,
};

const DOUBLE_EXACT_DIGITS = 15;
const LIST_OF_JSON: FieldType = { kind: 'list', item: MIXED };

/** Chooses the columns of a topic for one query, and their types. */
export class ColumnChoice implements ViewColumns {
  readonly fields = new Map<string, FieldType>();
  readonly names: ReadonlyMap<string, string>;
  readonly synonyms: Synonyms | undefined;
  readonly decodedKey: FieldType | undefined;
  readonly decodedValue: FieldType | undefined;
  readonly newFields: ViewColumns['newFields'];
  /** Warnings that are returned with the result. */
  readonly warnings = new Set<string>();
  /** The query names a field whose type is not known yet. */
  hasUnknownTypes = false;
  readonly #topic: string;
  readonly #syntax: Syntax;
  readonly #renamed: RenamedFields;
  readonly #hasFormerNames: boolean;
  readonly #uses: Uses;
  readonly #concessions: Concessions;

  constructor(table: TopicTable, syntax: Syntax, uses: Uses, concessions: Concessions) {
    this.#topic = table.topic;
    this.#syntax = syntax;
    this.#uses = uses;
    this.#concessions = concessions;
    this.#renamed = new RenamedFields(table.topic, table.schemas.formerNames, syntax, uses);
    this.#hasFormerNames = table.schemas.formerNames.size > 0;
    const { hasStar } = syntax;
    const { words } = this.#renamed;
    this.names = table.columnNames();
    this.#warnOfCase(this.names);
    this.synonyms = this.#renamed.within([], this.names.values());
    for (const [field, name] of this.names) {
      if (hasStar || concessions.hasAllColumns || words.has(name.toLowerCase()))
        this.fields.set(field, this.#used([name], table.fields.get(field)!));
    }
    addSynonyms(this.fields, this.synonyms);
    if (words.has(DECODED_KEY) || (hasStar && table.hasEncodedKeys))
      this.decodedKey = this.#used([DECODED_KEY], table.key);
    if (words.has(DECODED_VALUE) || (hasStar && table.hasEncodedScalars)) {
      const hasFields = table.fields.size > 0;
      this.decodedValue = hasFields ? JSON_TEXT : this.#used([DECODED_VALUE], table.value);
    }
    if (!hasStar || table.hasMoreFields) this.newFields = 'ignored';
    else this.newFields = syntax.choosesColumns ? 'in records' : 'in results';
    if (hasStar && table.hasMoreFields)
      this.warnings.add(
        `* leaves out fields of ${table.topic}, which has more than ${FIELDS_MAX}: name them, or select ${DECODED_VALUE}`,
      );
    for (const warning of this.#renamed.warnings) this.warnings.add(warning);
  }

  /** The fields of a value that must be decoded. */
  projection(): Projection {
    if (this.decodedValue !== undefined || this.newFields !== 'ignored') return Projection.WHOLE;
    const pathsIn = (fields: ReadonlyMap<string, FieldType>): string[][] =>
      [...fields].flatMap(([name, type]) =>
        type.kind === 'struct' && (type as UsedStruct).isPart === true
          ? pathsIn(type.fields).map((path) => [name, ...path])
          : [[name]],
      );
    return new Projection(pathsIn(this.fields), { needsSource: true });
  }

  /** The text or JSON type for a column or field that the query uses verbatim; undefined if it needs its own type. */
  #asWritten(path: FieldPath, name: string, type: FieldType, isInWhole: boolean): FieldType | undefined {
    const uses = this.#uses;
    if (type.kind === 'timestamp' || type.kind === 'date') {
      if (uses.isUntyped(name) && uses.has(name, 'text')) return TEXT;
      if (!this.#concessions.hasTextTimes || !uses.has(name, 'text', 'beside text')) return undefined;
      this.warnings.add(`${pathText(path)} in ${this.#topic} is used as text, so its times are also compared as text`);
      return TEXT;
    }
    if (!isNested(type) || path.at(-1) === null) return undefined;
    // The engine reads the numbers in JSON as doubles.
    if (hasDecimals(type, uses.has(name, 'text', 'shape', 'looked up') ? DOUBLE_EXACT_DIGITS : undefined))
      return undefined;
    // A struct allows only constant subscripts.
    if (type.kind === 'struct' && uses.has(name, 'looked up')) return this.#scalar(path, name, JSON_TEXT);
    // A field that the query does not use directly counts as computed with if its parent object does.
    const hasOwnUse = path.length === 1 || !isInWhole || uses.has(name, 'json', 'text', 'printed');
    if (!hasOwnUse || !uses.isUntyped(name)) return undefined;
    // JSON shows a value as it was written, without nulls for the fields of other records.
    if (type.kind !== 'list') return JSON_TEXT;
    return uses.has(name, 'text', 'printed') || (uses.hasArrays && !isNested(type.item)) ? undefined : LIST_OF_JSON;
  }

  #used(path: FieldPath, type: FieldType, isInWhole = this.#syntax.hasStar): FieldType {
    const name = path.findLast((each) => each !== null)!.toLowerCase();
    const isWhole = isInWhole || !this.#uses.isOnlyEntered(name);
    const written = this.#asWritten(path, name, type, isInWhole);
    if (written !== undefined) return written;
    const keys = type.kind === 'map' && !isInWhole ? this.#lookedUpKeys(name, type.item) : undefined;
    if (keys !== undefined && 'item' in type) {
      const item = this.#used([...path, null], type.item, true);
      return { kind: 'struct', fields: new Map(keys.map((key) => [key, item])), isPart: true } as UsedStruct;
    }
    if ('item' in type) return { kind: type.kind, item: this.#used([...path, null], type.item, true) };
    const synonyms = type.kind === 'struct' ? this.#renamed.within(path, type.fields.keys()) : undefined;
    const absent = this.#absentFields(name, type, synonyms);
    if (type.kind !== 'struct' && absent.length === 0) return this.#scalar(path, name, type);
    const known = type.kind === 'struct' ? type.fields : new Map<string, FieldType>();
    const names = sqlNames(known.keys());
    this.#warnOfCase(names);
    // The numeric suffix of a name depends on the other fields, so none can be omitted then.
    const isPart = !isWhole && [...names].every(([field, its]) => field === its);
    const fields = new Map<string, FieldType>();
    for (const [field, its] of names) {
      if (isPart && !this.#renamed.words.has(its.toLowerCase())) continue;
      const own = known.get(field)!;
      const isOnlyInJson = this.#uses.has(name, 'json') && !this.#uses.has(its.toLowerCase(), 'whole', 'entered');
      fields.set(field, isOnlyInJson && changesInJson(own) ? JSON_TEXT : this.#used([...path, its], own, !isPart));
    }
    if (this.#uses.has(name, 'shape'))
      this.warnings.add(
        `${pathText(path)} in ${this.#topic} is a STRUCT here, with another text than its JSON and NULL for missing fields; ${DECODED_VALUE} has it as it was written`,
      );
    for (const field of absent) {
      fields.set(field, this.#used([...path, field], NULL, true));
      const near = nearest(field, [...known.keys()]);
      const hint = near === undefined ? '' : `; did you mean ${pathText([...path, near])}?`;
      this.warnings.add(
        `no record of ${this.#topic} that was read has ${pathText([...path, field])}, so it is NULL${hint}`,
      );
    }
    // A struct without fields would become JSON.
    if (isPart && fields.size === 0) return this.#used(path, type, true);
    addSynonyms(fields, synonyms);
    const struct: UsedStruct = {
      kind: 'struct',
      fields,
      otherNames: [...known.keys()].filter((field) => !fields.has(field)),
      isPart: isPart && absent.length === 0,
      synonyms,
    };
    return struct;
  }

  /** The engine ignores case, so the name of a field that has got a suffix means another field. */
  #warnOfCase(names: ReadonlyMap<string, string>): void {
    const { words } = this.#syntax;
    for (const [field, name] of names) {
      if (field === name || !words.has(field.toLowerCase()) || words.has(name.toLowerCase())) continue;
      const other = [...names.keys()].find((each) => each !== field && each.toLowerCase() === field.toLowerCase());
      if (other !== undefined)
        this.warnings.add(
          `names in SQL ignore case, so ${field} in ${this.#topic} means ${other}; the field ${field} is called ${name}`,
        );
    }
  }

  /** A map in which the query only looks up constant keys is read as a struct of those, which is many times faster. */
  #lookedUpKeys(name: string, item: FieldType): readonly string[] | undefined {
    // Mixed values are JSON in a map, but text in a struct.
    if (this.#hasFormerNames || (item.kind === 'text' && item.isMixed === true)) return undefined;
    const keys = lookedUpKeys(this.#syntax, name);
    const areNames = keys && [...sqlNames(keys)].every(([key, its]) => key === its && isPossibleName(key));
    return areNames ? keys : undefined;
  }

  /** The fields that the query accesses under this name, but that the type lacks. */
  #absentFields(name: string, type: FieldType, synonyms: Synonyms | undefined): string[] {
    if (!this.#concessions.hasAbsentFields || (type.kind !== 'struct' && type.kind !== 'null')) return [];
    const known = type.kind === 'struct' ? [...sqlNames(type.fields.keys()).values()] : [];
    const found = new Map<string, string>();
    for (const each of this.#uses.fieldsOf(name)) if (each.toLowerCase() !== name) found.set(each.toLowerCase(), each);
    for (const each of [...known, ...(synonyms?.keys() ?? [])]) found.delete(each.toLowerCase());
    return [...found.values()];
  }

  #scalar(path: FieldPath, name: string, type: FieldType): FieldType {
    const isNamed = this.#renamed.words.has(name);
    const warn = (text: string): void => void this.warnings.add(`${pathText(path)} in ${this.#topic} ${text}`);
    if (type.kind === 'null' && isNamed) this.hasUnknownTypes = true;
    if (type.kind === 'double' && type.isRounded === true)
      warn('has numbers of more than 38 digits, which are rounded');
    if (this.#uses.has(name, 'computed') && type.kind === 'text' && type.isMixed === true)
      warn('has values of several types, so they are compared as text; try_cast gives those of one type');
    else if (this.#uses.has(name, 'beside time') && type.kind === 'text')
      warn(
        "is compared with a time as text, since not all of its values are dates in a known notation; convert it with try_cast, or as in try_strptime(…, '%d.%m.%Y %H:%M')",
      );
    if (this.#uses.has(name, 'computed') && type.kind === 'json')
      warn('is JSON, whose values are compared as text; a cast gives them a type');
    if (type.kind !== 'timestamp' || !type.hasNanos || !(type.isFar || this.#concessions.hasNoNanos)) return type;
    warn('has nanoseconds, but microseconds are used here');
    return { ...type, isFar: true };
  }
}

/** A record that has a field with the former name does not fit NULL, so the table learns that field. */
function addSynonyms(fields: Map<string, FieldType>, synonyms: Synonyms = new Map()): void {
  for (const [former, current] of synonyms) if (fields.has(current)) fields.set(former, NULL);
}

/** Whether the engine's JSON output for this type could differ from the original text. */
function changesInJson(type: FieldType): boolean {
  if (type.kind === 'date') return type.isRewritten === true;
  return (type.kind === 'timestamp' || type.kind === 'double' || isNested(type)) && !hasDecimals(type);
}

function pathText(path: FieldPath): string {
  return path.map((name, index) => (name === null ? '[]' : index === 0 ? name : `.${name}`)).join('');
}

/** Lower-case names of all columns and fields that are timestamps in a query. */
export function timestampNames(view: ViewColumns): string[] {
  const { fields, names, synonyms = [], decodedKey = NULL, decodedValue = NULL } = view;
  const columns = new Map([...fields].map(([field, type]) => [names.get(field) ?? field, type]));
  columns.set(DECODED_KEY, decodedKey).set(DECODED_VALUE, decodedValue);
  const parts = [...partsOf({ kind: 'struct', fields: columns })];
  const found = parts.flatMap(([path, { kind }]) =>
    kind === 'timestamp' ? path.findLast((each) => each !== null)!.toLowerCase() : [],
  );
  const former = [...synonyms, ...parts.flatMap(([, type]) => [...((type as UsedStruct).synonyms ?? [])])];
  return [
    ...found,
    ...former.flatMap(([name, field]) => (found.includes(field.toLowerCase()) ? name.toLowerCase() : [])),
  ];
}
