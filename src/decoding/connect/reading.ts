import type { AvroType } from '../../schemas/index.ts';
import { setField } from '../values/byte-reader.ts';
import { bytesOf, isObject } from '../values/byte-writer.ts';
import { type Convert, meaningOf } from './meanings.ts';

/** Maximum number of records visited in a schema, which can use one many times. Further ones are not converted. */
const VISITS_MAX = 5_000;
const NOT_FINITE: ReadonlySet<unknown> = new Set(['NaN', 'Infinity', '-Infinity']);

/** Whether the field with these names, from the outermost on, keeps the type in which it was sent. */
export type KeepsField = (path: readonly string[]) => boolean;

/** How the values of a schema get the types that Connect means. */
export interface Reading {
  /** Describes the converted values. */
  readonly type: AvroType;
  /** Changes the value in place. */
  readonly convert?: Convert | undefined;
}

/** `isJson`: bytes are in Base64. The result has the same `type` if no field has a meaning. */
export function readingOf(root: AvroType, isJson: boolean, keeps?: KeepsField): Reading {
  const around = new Set<AvroType>();
  let visitsLeft = VISITS_MAX;

  const visit = (type: AvroType, path: readonly string[]): Reading => {
    const meaning = meaningOf(type);
    if (meaning !== undefined && keeps?.(path) !== true)
      return { type: { kind: 'bytes', logical: meaning.logical, properties: [] }, convert: meaning.convert };
    const wrap = (inner: AvroType, outer: (type: AvroType) => AvroType, each: (convert: Convert) => Convert) => {
      const { type: found, convert } = visit(inner, path);
      return { type: found === inner ? type : outer(found), convert: convert && each(convert) };
    };
    switch (type.kind) {
      case 'record':
        return around.has(type) || visitsLeft-- <= 0 ? { type } : record(type, path);
      case 'array':
        return wrap(type.items, (items) => ({ ...type, items }), eachItem);
      case 'map':
        return wrap(type.values, (values) => ({ ...type, values }), eachValue);
      case 'union': {
        // A decoded value does not say which of several members it is.
        const [member, other] = type.branches.filter(({ kind }) => kind !== 'null');
        if (member === undefined || other !== undefined) return { type };
        return wrap(
          member,
          (found) => found,
          (convert) => convert,
        );
      }
      default:
        return { type, convert: isJson ? FROM_JSON[type.kind] : undefined };
    }
  };

  const record = (type: AvroType & { readonly kind: 'record' }, path: readonly string[]): Reading => {
    around.add(type);
    const readings = type.fields.map((field) => ({ field, ...visit(field.type, [...path, field.name]) }));
    around.delete(type);
    const converts = readings.flatMap(({ field: { name }, convert }) => (convert ? [{ name, convert }] : []));
    const isSame = readings.every((each) => each.type === each.field.type);
    return {
      type: isSame ? type : { ...type, fields: readings.map((each) => ({ ...each.field, type: each.type })) },
      convert: converts.length === 0 ? undefined : eachField(converts),
    };
  };

  return visit(root, []);
}

const FROM_JSON: Readonly<Partial<Record<AvroType['kind'], Convert>>> = {
  bytes: (value) => bytesOf(value) ?? value,
  double: (value) => (NOT_FINITE.has(value) ? Number(value) : value),
};

function eachField(converts: readonly { readonly name: string; readonly convert: Convert }[]): Convert {
  return (value) => {
    if (isObject(value))
      for (const { name, convert } of converts)
        if (value[name] !== null && Object.hasOwn(value, name)) setField(value, name, convert(value[name]));
    return value;
  };
}

function eachItem(convert: Convert): Convert {
  return (value) => (Array.isArray(value) ? value.map((item) => convert(item)) : value);
}

function eachValue(convert: Convert): Convert {
  return (value) => {
    if (isObject(value)) for (const [name, item] of Object.entries(value)) setField(value, name, convert(item));
    return value;
  };
}
