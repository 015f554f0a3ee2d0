import type { Case } from './case.ts';

const string = { type: 'string' };
const integer = { type: 'integer' };
const number = { type: 'number' };
const object = (properties: object, more = {}) => ({ type: 'object', properties, ...more });
const closed = (properties: object, more = {}) => object(properties, { additionalProperties: false, ...more });
const partial = (properties: object, rest: unknown, more = {}) =>
  object(properties, { additionalProperties: rest, ...more });
const tree = (more: object) => ({
  $ref: '#/definitions/node',
  definitions: {
    node: closed({ children: { type: 'array', items: { $ref: '#/definitions/node' } }, value: integer, ...more }),
  },
});

const ADDED_OPEN = 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL';
const REMOVED_CLOSED = 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL';
const REQUIRED = 'REQUIRED_ATTRIBUTE_ADDED';
const NARROWED = 'TYPE_NARROWED';
const CHANGED = 'TYPE_CHANGED';

/** Confluent's rules for JSON Schema: what the schema after accepts must include what the one before allowed. */
export const jsonCases: readonly Case[] = [
  // Content models.
  ['add to an open model', object({ a: string }), object({ a: string, b: string }), ADDED_OPEN, true],
  ['delete from an open model', object({ a: string, b: string }), object({ a: string }), true, ADDED_OPEN],
  ['add anything to an open model', object({ a: string }), object({ a: string, b: {} }), true, true],
  ['add to a closed model', closed({ a: string }), closed({ a: string, b: string }), true, REMOVED_CLOSED],
  ['delete from a closed model', closed({ a: string, b: string }), closed({ a: string }), REMOVED_CLOSED, true],
  ['delete what was not allowed', closed({ a: string, b: false }), closed({ a: string }), true, true],
  ['close a model', object({ a: string }), closed({ a: string }), 'ADDITIONAL_PROPERTIES_REMOVED', true],
  ['add what additional properties cover', partial({}, string), partial({ b: string }, string), true, true],
  [
    'add what they do not cover',
    partial({}, string),
    partial({ b: integer }, string),
    'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  ],
  ['widen additional properties', partial({}, integer), partial({}, number), true, NARROWED],
  [
    'a pattern covers the property',
    closed({}, { patternProperties: { '^s_': string } }),
    closed({ s_a: string }, { patternProperties: { '^s_': string } }),
    true,
    true,
  ],
  // Required properties.
  [
    'add a required property',
    closed({}),
    closed({ b: string }, { required: ['b'] }),
    'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
    REMOVED_CLOSED,
  ],
  ['with a default', closed({}), closed({ b: { ...string, default: '' } }, { required: ['b'] }), true, REMOVED_CLOSED],
  ['require a property', object({ a: string }), object({ a: string }, { required: ['a'] }), REQUIRED, true],
  [
    'a dependency',
    object({ a: string }),
    object({ a: string }, { dependencies: { a: ['b'] } }),
    'DEPENDENCY_ARRAY_ADDED',
    true,
  ],
  // Types.
  ['integer to number', integer, number, true, NARROWED],
  ['string to integer', string, integer, CHANGED, CHANGED],
  ['add a type', string, { type: ['string', 'null'] }, true, NARROWED],
  ['any value to a type', {}, string, NARROWED, true],
  ['a type in true', string, true, true, NARROWED],
  // Limits.
  ['a longer maximum', { ...string, maxLength: 5 }, { ...string, maxLength: 9 }, true, 'MAX_LENGTH_DECREASED'],
  ['a maximum is new', string, { ...string, maxLength: 9 }, 'MAX_LENGTH_ADDED', true],
  ['a shorter minimum', { ...string, minLength: 5 }, { ...string, minLength: 1 }, true, 'MIN_LENGTH_INCREASED'],
  ['another pattern', { ...string, pattern: 'a' }, { ...string, pattern: 'b' }, 'PATTERN_CHANGED', 'PATTERN_CHANGED'],
  ['a higher maximum', { ...number, maximum: 5 }, { ...number, maximum: 9 }, true, 'MAXIMUM_DECREASED'],
  ['a lower minimum', { ...number, minimum: 5 }, { ...number, minimum: 1 }, true, 'MINIMUM_INCREASED'],
  [
    'exclusive minimum of draft 4',
    { ...number, minimum: 1 },
    { ...number, minimum: 1, exclusiveMinimum: true },
    'EXCLUSIVE_MINIMUM_INCREASED',
    true,
  ],
  [
    'exclusive minimum since draft 6',
    { ...number, minimum: 1 },
    { ...number, exclusiveMinimum: 1 },
    'EXCLUSIVE_MINIMUM_INCREASED',
    'MINIMUM_ADDED',
  ],
  ['a factor', { ...integer, multipleOf: 10 }, { ...integer, multipleOf: 5 }, true, 'MULTIPLE_OF_CHANGED'],
  ['a new factor', integer, { ...integer, multipleOf: 5 }, 'MULTIPLE_OF_ADDED', true],
  // Enumerations.
  ['add a value', { enum: ['a'] }, { enum: ['a', 'b'] }, true, 'ENUM_ARRAY_NARROWED'],
  ['values to their type', { enum: ['a'] }, string, 'TYPE_CHANGED', 'ENUM_ARRAY_ADDED'],
  ['const to enum', { const: 1 }, { enum: [1, 2] }, 'TYPE_CHANGED', 'ENUM_ARRAY_NARROWED'],
  // Arrays.
  ['items', { type: 'array', items: integer }, { type: 'array', items: number }, true, NARROWED],
  [
    'one more item in a closed tuple',
    { type: 'array', items: [string], additionalItems: false },
    { type: 'array', items: [string, string], additionalItems: false },
    true,
    'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ],
  [
    'a tuple of draft 2020-12',
    { type: 'array', prefixItems: [integer], items: false },
    { type: 'array', items: [number], additionalItems: false },
    true,
    NARROWED,
  ],
  ['unique items', { type: 'array' }, { type: 'array', uniqueItems: true }, 'UNIQUE_ITEMS_ADDED', true],
  ['fewer items needed', { type: 'array', minItems: 2 }, { type: 'array', minItems: 1 }, true, 'MIN_ITEMS_INCREASED'],
  // Combinations.
  ['one more alternative', { oneOf: [string] }, { oneOf: [string, integer] }, true, 'SUM_TYPE_NARROWED'],
  ['a type to alternatives', string, { anyOf: [string, integer] }, true, CHANGED],
  ['one more condition', { allOf: [string] }, { allOf: [string, { maxLength: 3 }] }, 'MAX_LENGTH_ADDED', true],
  [
    'conditions in one',
    { allOf: [object({ a: string }), { required: ['a'] }] },
    object({ a: string }, { required: ['a'] }),
    'TYPE_CHANGED',
    'TYPE_CHANGED',
  ],
  ['an exception', string, { ...string, not: { const: 'a' } }, 'NOT_TYPE_EXTENDED', true],
  ['types to alternatives', { type: ['string', 'null'] }, { anyOf: [{ type: 'null' }, string] }, true, true],
  [
    'one more of many alternatives',
    { oneOf: Array.from({ length: 500 }, (_, index) => object({ kind: { const: index } })) },
    { oneOf: Array.from({ length: 501 }, (_, index) => object({ kind: { const: index } })) },
    true,
    'SUM_TYPE_NARROWED',
  ],
  // References.
  ['a recursive schema', tree({}), tree({ more: string }), true, REMOVED_CLOSED],
  ['a definition in another place', { $ref: '#/$defs/a', $defs: { a: string } }, string, true, true],
  [
    'an anchor',
    { $ref: '#a', $defs: { x: { $anchor: 'a', type: 'integer' } } },
    { $ref: 'http://example.com/n', $defs: { x: { $id: 'http://example.com/n', type: 'number' } } },
    true,
    NARROWED,
  ],
  ['texts', { ...string, title: 'a', description: 'b' }, { ...string, title: 'c', $comment: 'd' }, true, true],
];
