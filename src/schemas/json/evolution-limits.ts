import { numberOf } from '../json-text.ts';
import type { Comparison } from '../types.ts';
import { isMultiple } from './constraints.ts';
import type { Shape } from './shapes.ts';

const LIMITS: Readonly<Record<string, readonly string[]>> = {
  string: ['maxLength', 'minLength'],
  number: ['maximum', 'minimum', 'exclusiveMaximum', 'exclusiveMinimum'],
  array: ['maxItems', 'minItems', 'maxContains', 'minContains'],
  object: ['maxProperties', 'minProperties'],
};

/** Checks the limits of two schemas of one kind: they may be loosened or removed, but not added, even if implied. */
export function checkLimits({ kind, node: own }: Shape, { node: other }: Shape, path: string, found: Comparison): void {
  const refuse = (keyword: string, change: string): void =>
    found.add(
      `${keyword.replace(/[A-Z]/g, '_$&').toUpperCase()}_${other[keyword] === undefined ? 'ADDED' : change}`,
      `${path}/${keyword}`,
      `'${keyword}' at ${path} in the reading schema is missing or less strict in the writing schema`,
    );
  for (const keyword of LIMITS[kind] ?? []) {
    const [limit, before] = [numberOf(own[keyword]), numberOf(other[keyword])];
    const isMaximum = /max/i.test(keyword);
    if (limit !== undefined && (before === undefined || (isMaximum ? limit < before : limit > before)))
      refuse(keyword, isMaximum ? 'DECREASED' : 'INCREASED');
  }
  if (kind === 'string' && own['pattern'] !== undefined && own['pattern'] !== other['pattern'])
    refuse('pattern', 'CHANGED');
  if (kind === 'array' && own['uniqueItems'] === true && other['uniqueItems'] !== true) refuse('uniqueItems', 'ADDED');
  if (kind !== 'number') return;
  if (own['type'] === 'integer' && other['type'] !== 'integer') refuse('type', 'NARROWED');
  const factor = numberOf(own['multipleOf']);
  if (factor !== undefined && !isMultiple(numberOf(other['multipleOf']) ?? Number.NaN, factor))
    refuse('multipleOf', 'CHANGED');
}
