import { Projection } from '../../../decoding/index.ts';
import type { Field } from './field.ts';

/** The parts of a record that a search reads. */
export interface DocumentNeeds {
  readonly key: Projection;
  readonly value: Projection;
  readonly hasHeaders: boolean;
}

/** Undefined if the fields cover all of a record. */
export function needsOf(fields: readonly Field[]): DocumentNeeds | undefined {
  if (fields.some(({ name }) => name === '*')) return undefined;
  const paths = fields.flatMap(({ name, isContent }) => {
    // `@timestamp` is read from the value if that has one.
    if (!isContent) return name === '@timestamp' ? [['value', name]] : [];
    const parts = name.split('.');
    const pattern = parts.findIndex((part) => part.includes('*'));
    return [pattern < 0 ? parts : parts.slice(0, pattern)];
  });
  const within = (root: string): string[][] => paths.filter(([first]) => first === root).map((path) => path.slice(1));
  return {
    key: new Projection(within('key')),
    value: new Projection(within('value')),
    hasHeaders: within('headers').length > 0,
  };
}
