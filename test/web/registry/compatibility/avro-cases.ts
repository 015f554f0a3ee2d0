import type { Case } from './case.ts';

const record = (...fields: readonly object[]) => ({ type: 'record', name: 'R', fields });
const a = { name: 'a', type: 'string' };
const field = (type: unknown, more = {}) => record({ name: 'f', type, ...more });
const enumeration = (symbols: readonly string[], more = {}) => ({ type: 'enum', name: 'E', symbols, ...more });
const fixed = (size: number, name = 'F') => ({ type: 'fixed', name, size });
const list = (...more: readonly object[]) =>
  record({ name: 'next', type: ['null', 'R'], default: null }, { name: 'value', type: 'int' }, ...more);

const NO_DEFAULT = 'READER_FIELD_MISSING_DEFAULT_VALUE';
const TYPE = 'TYPE_MISMATCH';
const BRANCH = 'MISSING_UNION_BRANCH';
const SYMBOLS = 'MISSING_ENUM_SYMBOLS';
const NAME = 'NAME_MISMATCH';

/** Confluent's table of changes for Avro, and the rules of schema resolution in Avro's specification. */
export const avroCases: readonly Case[] = [
  ['add a field without default', record(a), record(a, { name: 'b', type: 'int' }), NO_DEFAULT, true],
  ['add a field with default', record(a), record(a, { name: 'b', type: 'int', default: 1 }), true, true],
  ['add an optional field', record(a), record(a, { name: 'b', type: ['null', 'int'], default: null }), true, true],
  ['a union with null is no default', record(a), record(a, { name: 'b', type: ['null', 'int'] }), NO_DEFAULT, true],
  ['delete a field without default', record(a, { name: 'b', type: 'int' }), record(a), true, NO_DEFAULT],
  ['delete a field with default', record(a, { name: 'b', type: 'int', default: 1 }), record(a), true, true],
  ['rename a field', field('int'), record({ name: 'g', type: 'int' }), NO_DEFAULT, NO_DEFAULT],
  ['rename with an alias', field('int'), record({ name: 'g', type: 'int', aliases: ['f'] }), true, NO_DEFAULT],
  ['reorder fields', record(a, { name: 'b', type: 'int' }), record({ name: 'b', type: 'int' }, a), true, true],
  ['change documentation', record(a), { ...record(a), doc: 'text' }, true, true],
  ['int to long', field('int'), field('long'), true, TYPE],
  ['int to float', field('int'), field('float'), true, TYPE],
  ['int to double', field('int'), field('double'), true, TYPE],
  ['long to float', field('long'), field('float'), true, TYPE],
  ['long to double', field('long'), field('double'), true, TYPE],
  ['float to double', field('float'), field('double'), true, TYPE],
  ['string to bytes and back', field('string'), field('bytes'), true, true],
  ['int to string', field('int'), field('string'), TYPE, TYPE],
  ['int to boolean', field('int'), field('boolean'), TYPE, TYPE],
  ['bytes to fixed', field('bytes'), field(fixed(4)), TYPE, TYPE],
  ['a logical type', field('long'), field({ type: 'long', logicalType: 'timestamp-millis' }), true, true],
  ['make a field nullable', field('int'), field(['null', 'int']), true, TYPE],
  ['nullable and wider', field('int'), field(['null', 'long']), true, TYPE],
  ['add a branch', field(['null', 'int']), field(['null', 'int', 'string']), true, BRANCH],
  ['delete a branch', field(['null', 'int', 'string']), field(['null', 'int']), BRANCH, true],
  ['reorder branches', field(['null', 'int']), field(['int', 'null']), true, true],
  ['a branch that is promoted', field(['int', 'string']), field(['long', 'string']), true, BRANCH],
  ['add a symbol', enumeration(['A']), enumeration(['A', 'B']), true, SYMBOLS],
  ['add a symbol, with a default before', enumeration(['A'], { default: 'A' }), enumeration(['A', 'B']), true, true],
  ['delete a symbol', enumeration(['A', 'B']), enumeration(['A']), SYMBOLS, true],
  ['delete a symbol, with a default', enumeration(['A', 'B']), enumeration(['A'], { default: 'A' }), true, true],
  ['reorder symbols', enumeration(['A', 'B']), enumeration(['B', 'A']), true, true],
  ['change the size of fixed', fixed(4), fixed(8), 'FIXED_SIZE_MISMATCH', 'FIXED_SIZE_MISMATCH'],
  ['rename fixed', fixed(4), fixed(4, 'G'), NAME, NAME],
  ['rename a record', record(a), { ...record(a), name: 'S' }, NAME, NAME],
  ['rename a record with an alias', record(a), { ...record(a), name: 'S', aliases: ['R'] }, true, NAME],
  ['change the namespace', record(a), { ...record(a), namespace: 'n' }, true, true],
  ['items of an array', { type: 'array', items: 'int' }, { type: 'array', items: 'long' }, true, TYPE],
  ['values of a map', { type: 'map', values: 'int' }, { type: 'map', values: 'string' }, TYPE, TYPE],
  ['array to map', { type: 'array', items: 'int' }, { type: 'map', values: 'int' }, TYPE, TYPE],
  ['a recursive type', list(), list({ name: 'more', type: 'int', default: 0 }), true, true],
  ['a recursive type that breaks', list(), list({ name: 'more', type: 'int' }), NO_DEFAULT, true],
  [
    'a field of a nested record',
    field({ type: 'record', name: 'N', fields: [a] }),
    field({ type: 'record', name: 'N', fields: [a, { name: 'b', type: 'int' }] }),
    NO_DEFAULT,
    true,
  ],
];
