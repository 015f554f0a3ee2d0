import { Projection } from '../../../decoding/index.ts';
import type { DocumentNeeds } from './document.ts';
import { type Field, namesOf } from './field.ts';

/** Undefined if the fields cover all of a record. `hasHits`: documents may be `kept`. */
export function needsOf(fields: readonly Field[], hasHits = false): DocumentNeeds | undefined {
  if (fields.some(({ name }) => name === '*')) return undefined;
  const paths = fields.flatMap((field) => {
    const { name, isContent } = field.converts ?? field;
    // `@timestamp` is read from the value if that has one.
    if (!isContent) return name === '@timestamp' ? [['value', name]] : [];
    return namesOf(name).map((each) => {
      const parts = each.split('.');
      const pattern = parts.findIndex((part) => part.includes('*'));
      return pattern < 0 ? parts : parts.slice(0, pattern);
    });
  });
  const within = (root: string): string[][] => paths.filter(([first]) => first === root).map((path) => path.slice(1));
  return {
    key: hasHits || within('key').length > 0 ? new Projection(within('key')) : undefined,
    value: new Projection(within('value')),
    hasHeaders: within('headers').length > 0,
  };
}
