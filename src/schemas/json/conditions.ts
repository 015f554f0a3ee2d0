import { type JsonObject, numberOf } from '../json-text.ts';
import type { Comparison } from '../types.ts';
import { both, type Conjunction } from './conjunction.ts';
import { type Kind, kindsOf, kindsOfAll, valuesOf } from './constraints.ts';
import { dependentSchemasOf } from './content.ts';
import type { Node } from './document.ts';
import type { Inclusion } from './structure.ts';

const A_STRING: JsonObject = { type: 'string' };
const AN_OBJECT: JsonObject = { type: 'object' };

/** Compares the keywords whose schemas hold under a condition, or must not hold. */
export function compareConditions(
  inclusion: Inclusion,
  reader: JsonObject,
  writer: readonly JsonObject[],
  kinds: ReadonlySet<Kind>,
  path: string,
  found: Comparison,
): void {
  const holds = (direction: Inclusion, outer: unknown, inner: unknown): boolean => {
    const attempt = found.nested();
    direction.check(outer as Node, direction.written([inner as Node]), path, attempt);
    return attempt.count === 0;
  };
  const parts: Parts = {
    isWider: (own, other) => other !== undefined && holds(inclusion, own, other),
    isNarrower: (own, other) => other !== undefined && holds(inclusion.reverse, other, own),
  };
  const written = (nodes: readonly unknown[]): Conjunction =>
    inclusion.written(nodes.map((each) => (each ?? true) as Node));
  const { not, if: condition, contains, propertyNames } = reader;
  if (
    not !== undefined &&
    !isExcluded(not as Node, writer) &&
    !writer.some((node) => parts.isNarrower(not, node['not']))
  )
    found.add(
      'NOT_TYPE_EXTENDED',
      `${path}/not`,
      `'not' at ${path} in the reading schema excludes values that the writing schema allows`,
    );
  if (condition !== undefined)
    for (const [keyword, isImplied] of [
      ['then', parts.isNarrower],
      ['else', parts.isWider],
    ] as const) {
      if (reader[keyword] === undefined) continue;
      const known = writer
        .filter((node) => isImplied(condition, node['if']))
        .flatMap((node) => (keyword === 'then' ? [node['if'], node[keyword]] : [node[keyword]]));
      inclusion.check(reader[keyword] as Node, both(writer, written(known)), `${path}/${keyword}`, found);
    }
  if (kinds.has('array') && contains !== undefined) compareContains(parts, reader, writer, path, found);
  if (!kinds.has('object')) return;
  if (propertyNames !== undefined) {
    const names = written([A_STRING, ...writer.map((node) => node['propertyNames'])]);
    inclusion.check(propertyNames as Node, names, `${path}/propertyNames`, found);
  }
  for (const [name, schema] of dependentSchemasOf(reader)) {
    const known = written([AN_OBJECT, ...writer.map((node) => dependentSchemasOf(node).get(name))]);
    inclusion.check(schema, both(writer, known), `${path}/dependencies/${name}`, found);
  }
}

/** Whether a part of the reader allows at least, or at most, what a part of the writer does. */
interface Parts {
  isWider(own: unknown, other: unknown): boolean;
  isNarrower(own: unknown, other: unknown): boolean;
}

/** Whether the types alone show that no value of the writer fits a schema. */
function isExcluded(node: Node, writer: readonly JsonObject[]): boolean {
  if (typeof node === 'boolean') return !node;
  const kinds = kindsOf(node);
  return valuesOf(node)?.length === 0 || !kindsOfAll(writer).some((kind) => kinds.has(kind));
}

function compareContains(
  parts: Parts,
  reader: JsonObject,
  writer: readonly JsonObject[],
  path: string,
  found: Comparison,
): void {
  const { contains } = reader;
  const leastOf = (node: JsonObject): number => numberOf(node['minContains']) ?? 1;
  const mostOf = (node: JsonObject): number => numberOf(node['maxContains']) ?? Number.POSITIVE_INFINITY;
  const [least, most] = [leastOf(reader), mostOf(reader)];
  if (least > 0 && !writer.some((node) => leastOf(node) >= least && parts.isWider(contains, node['contains'])))
    found.add(
      'MIN_CONTAINS_INCREASED',
      `${path}/contains`,
      `Arrays at ${path} must contain more in the reading schema than in the writing schema`,
    );
  if (
    Number.isFinite(most) &&
    !writer.some((node) => mostOf(node) <= most && parts.isNarrower(contains, node['contains']))
  )
    found.add(
      'MAX_CONTAINS_DECREASED',
      `${path}/contains`,
      `Arrays at ${path} may contain less in the reading schema than in the writing schema`,
    );
}
