import type { Choices } from './choices.ts';

const NAMES = ['a', 'b', 'x1'];
const TYPES = ['string', 'integer', 'number', 'boolean', 'null', 'object', 'object', 'array'] as const;

export const NEWER_DRAFT = 'https://json-schema.org/draft/2020-12/schema';

interface Place {
  readonly depth: number;
  readonly isNewer: boolean;
  /** References that may be used here. */
  readonly targets: readonly string[];
}

/** Of draft 7, or one in four of 2020-12. */
export function jsonSchema(choices: Choices): string {
  const isNewer = choices.fixed.chance('newer', 25);
  const holder = isNewer ? '$defs' : 'definitions';
  const hasDefinition = choices.fixed.chance('definition', 33);
  const place = { depth: 0, isNewer, targets: hasDefinition ? [`#/${holder}/D`] : [] };
  const root = choices.chance('object', 60) ? typed(choices, 'object', place) : schemaOf(choices, place);
  return JSON.stringify({
    ...(isNewer ? { $schema: NEWER_DRAFT } : {}),
    ...root,
    ...(hasDefinition ? { [holder]: { D: schemaOf(choices.at('D'), { ...place, depth: 1 }, false) } } : {}),
  });
}

function schemaOf(choices: Choices, place: Place, mayRefer = true): object {
  const kind = choices.below('kind', place.depth > 1 ? 14 : 20);
  const deeper = { ...place, depth: place.depth + 1 };
  const type = choices.pick('type', place.depth > 2 ? TYPES.slice(0, 5) : TYPES);
  const values = ['a', ...choices.some('value', ['ab', 1, 2.5, null], 30)];
  if (kind === 0) return {};
  if (kind === 1) return { enum: values };
  if (kind === 2) return choices.chance('const', 50) ? { const: values.at(-1) ?? true } : { type: 'string', enum: ['a', ...choices.some('word', ['ab', 'b'], 50)] };
  if (kind === 3) return { ...typed(choices, type, place), type: [...new Set([type, choices.pick('second', ['null', 'null', 'string'])])] };
  if (kind <= 5 && mayRefer && place.targets.length > 0) return { $ref: place.targets[0] };
  if (kind < 14) return typed(choices, type, place);
  const simple = (name: string): object => typed(choices.at(name), choices.chance('of strings', 50) ? 'string' : choices.pick(`${name} type`, ['integer', 'number']), deeper);
  if (kind === 14) return { not: simple('not') };
  // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
  if (kind === 15) return { if: simple('if'), then: simple('then'), ...choices.maybe('else', 50, () => simple('else')) };
  const parts = [0, ...choices.some('part', [1, 2], 60)].map((index) => schemaOf(choices.at(index), deeper, mayRefer));
  return { [choices.pick('combination', ['anyOf', 'oneOf', 'oneOf', 'allOf'])]: parts };
}

function typed(choices: Choices, type: string, place: Place): object {
  const limit = (name: string, values: readonly unknown[], percent = 20): object => choices.maybe(name, percent, (each) => each.pick('limit', values));
  const inner = (each: Choices): object => schemaOf(each, { ...place, depth: place.depth + 1 });
  const rest = (each: Choices): unknown => (each.chance('closed', 65) ? false : each.chance('open', 20) || inner(each));
  const head = { type, ...limit('description', ['one', 'two'], 5) };
  if (type === 'string') return { ...head, ...limit('minLength', [1, 2]), ...limit('maxLength', [1, 2, 3]), ...limit('pattern', ['^a', 'b$'], 12), ...limit('default', ['a'], 15) };
  if (type === 'integer' || type === 'number')
    return { ...head, ...limit('minimum', [0, 1, 2]), ...limit('maximum', [2, 3, 6]), ...limit('exclusiveMinimum', [0, 1], 8), ...limit('multipleOf', [2, 3, 6, 0.5], 12) };
  if (type === 'array') {
    const isTuple = choices.chance('tuple', 30);
    const first = [0, ...choices.some('item', [1], 50)].map((index) => (isTuple ? inner(choices.at(index)) : {}));
    const items = isTuple
      ? { [place.isNewer ? 'prefixItems' : 'items']: first, ...choices.maybe(place.isNewer ? 'items' : 'additionalItems', 60, rest) }
      : choices.maybe('items', 80, inner);
    // Ajv overlooks `contains` in an empty array that has `prefixItems`.
    const contains = !isTuple && choices.chance('contains', 15) && {
      contains: typed(choices.at('contained'), 'integer', place),
      ...(place.isNewer ? { ...limit('minContains', [1, 2], 40), ...limit('maxContains', [2, 3], 30) } : {}),
    };
    return { ...head, ...items, ...contains, ...limit('minItems', [1, 2], 12), ...limit('maxItems', [1, 3], 12), ...limit('uniqueItems', [true, false], 10) };
  }
  if (type !== 'object') return head;
  const names = choices.some('property', NAMES, 55);
  const needed = (each: Choices): string[] => ['b', ...each.some('needed', ['x1'], 50)];
  return {
    ...head,
    properties: Object.fromEntries(names.map((name) => [name, inner(choices.at(name))])),
    ...choices.maybe('required', 50, (each) => NAMES.filter((name) => each.chance(name, names.includes(name) ? 45 : 8))),
    ...choices.maybe(place.isNewer && choices.chance('unevaluated', 30) ? 'unevaluatedProperties' : 'additionalProperties', 55, rest),
    ...choices.maybe('patternProperties', 10, (each) => ({ [each.pick('pattern', ['^x', '^y', '1$'])]: inner(each) })),
    ...(choices.chance('by schema', 50)
      ? choices.maybe(place.isNewer ? 'dependentSchemas' : 'dependencies', 12, (each) => ({ a: { required: needed(each) } }))
      : choices.maybe(place.isNewer ? 'dependentRequired' : 'dependencies', 12, (each) => ({ a: needed(each) }))),
    ...choices.maybe('propertyNames', 5, (each) => ({ maxLength: each.pick('length', [1, 2]) })),
    ...limit('minProperties', [1, 2], 6),
    ...limit('maxProperties', [1, 2], 6),
  };
}

// biome-ignore lint/suspicious/noExplicitAny: any keyword may be there
type Schema = any;

const SCALARS = ['', 'a', 'b', 'ab', 'aab', 'abab', -1, 0, 0.25, 1, 1.5, 2, 2.5, 3, 4, 5, 6, 9, 12, true, null];

/** A value that is likely to fit a schema; a validator must tell. */
export function jsonValue(choices: Choices, schema: Schema, root: Schema = schema, depth = 0): unknown {
  const again = (name: string, inner: Schema): unknown => jsonValue(choices.at(name), inner, root, depth + 1);
  if (depth > 6 || schema === false) return choices.pick('scalar', SCALARS);
  if (schema?.$ref !== undefined) return again('ref', (root.$defs ?? root.definitions).D);
  const parts = schema?.anyOf ?? schema?.oneOf ?? schema?.allOf;
  if (parts !== undefined) return again('part', choices.pick('part', parts));
  if (schema?.enum !== undefined) return choices.pick('value', schema.enum);
  if (schema?.const !== undefined) return schema.const;
  const type = choices.pick('type', [schema?.type ?? (depth > 2 ? TYPES.slice(0, 5) : TYPES)].flat());
  if (type === 'array') {
    const first = [schema?.prefixItems, schema?.items].find(Array.isArray) ?? [];
    const rest = Array.isArray(schema?.items) ? schema.additionalItems : schema?.items;
    const itemOf = (index: number): Schema => first[index] ?? (choices.chance(`contained ${index}`, 60) ? (schema?.contains ?? rest) : rest);
    return Array.from({ length: choices.below('length', 5) }, (_, index) => again(`item ${index}`, itemOf(index)));
  }
  if (type === 'object') {
    const rest = schema?.additionalProperties ?? schema?.unevaluatedProperties;
    const patterned = (name: string): Schema => Object.entries(schema?.patternProperties ?? {}).find(([pattern]) => name.match(pattern))?.[1];
    const entries = [...NAMES, 'x', 'y1', 'other'].flatMap((name) => {
      const inner = schema?.properties?.[name] ?? patterned(name) ?? rest;
      const isThere = schema?.required?.includes(name) || (inner !== false && choices.chance(name, NAMES.includes(name) ? 45 : 15));
      return isThere ? [[name, again(name, inner)]] : [];
    });
    return Object.fromEntries(entries);
  }
  const fitting = SCALARS.filter((each) => (each === null ? 'null' : typeof each) === (type === 'integer' ? 'number' : type));
  return choices.pick('scalar', fitting);
}
