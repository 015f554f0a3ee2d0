import { Assumptions, Numbering } from '../assumptions.ts';
import type { Comparison } from '../types.ts';
import { textOf } from './constraints.ts';
import { checkArrays, checkObjects, type Rules } from './evolution-content.ts';
import { checkLimits } from './evolution-limits.ts';
import { COMBINATIONS, type Shape } from './shapes.ts';

/**
 * Which changes Confluent's registry allows. It compares keyword by keyword, so it refuses some that keep all values
 * valid, such as an enum that becomes a string, and overlooks some that do not.
 */
export class EvolutionRules implements Rules {
  readonly #assumptions = new Assumptions();
  readonly #numbers = new Numbering();

  check(reader: Shape, writer: Shape, path: string, found: Comparison): void {
    found.step(path);
    this.#assumptions.run(`${this.#numbers.of(reader)}:${this.#numbers.of(writer)}`, () => {
      const before = found.count;
      this.#compare(reader, writer, path, found);
      return found.count === before;
    });
  }

  allows(reader: Shape, writer: Shape, path: string, found: Comparison): boolean {
    const attempt = found.nested();
    this.check(reader, writer, path, attempt);
    return attempt.count === 0;
  }

  #compare(reader: Shape, writer: Shape, path: string, found: Comparison): void {
    const [isRead, isWritten] = [reader, writer].map(({ kind }) => COMBINATIONS.includes(kind));
    if (isRead && isWritten) this.#combinations(reader, writer, path, found);
    else if (reader.kind === writer.kind) this.#sameKind(reader, writer, path, found);
    else if (!this.#isWidened(reader, writer, path, found))
      found.add(
        'TYPE_CHANGED',
        path,
        `The schema at ${path} is of the kind '${reader.kind}' in the reading schema and '${writer.kind}' in the writing schema`,
      );
  }

  #isWidened(reader: Shape, writer: Shape, path: string, found: Comparison): boolean {
    if (writer.kind === 'false' || reader.kind === 'empty') return true;
    if (reader.node['connect.type'] === 'bytes' && writer.node['connect.type'] === 'bytes') return true;
    const [own, others] = [reader.parts(), writer.parts()];
    const alternatives = reader.kind !== 'allOf' || own.length === 1 ? own : [];
    const conditions = writer.kind === 'allOf' || others.length === 1 ? others : [];
    return (
      alternatives.some((each) => this.allows(each, writer, path, found)) ||
      conditions.some((each) => this.allows(reader, each, path, found))
    );
  }

  #sameKind(reader: Shape, writer: Shape, path: string, found: Comparison): void {
    const { kind, node } = reader;
    checkLimits(reader, writer, path, found);
    if (kind === 'object') checkObjects(this, reader, writer, path, found);
    else if (kind === 'array') checkArrays(this, reader, writer, path, found);
    else if (kind === 'not') {
      if (!this.allows(writer.of(writer.node['not']), reader.of(node['not']), path, found))
        found.add('NOT_TYPE_EXTENDED', `${path}/not`, `'not' at ${path} excludes more in the reading schema`);
    } else if (kind === 'enum' || kind === 'const') {
      const valuesOf = (shape: Shape): string[] =>
        (kind === 'enum' ? [shape.node[kind]].flat() : [shape.node[kind]]).map(textOf);
      const allowed = new Set(valuesOf(reader));
      if (!valuesOf(writer).every((each) => allowed.has(each)))
        found.add('ENUM_ARRAY_NARROWED', path, `The reading schema lacks values of the writing schema at ${path}`);
    }
  }

  #combinations(reader: Shape, writer: Shape, path: string, found: Comparison): void {
    const [own, others] = [distinct(reader), distinct(writer)];
    const isKindAllowed =
      reader.kind === writer.kind ||
      reader.kind === 'anyOf' ||
      (writer.parts().length === 1 && (reader.parts().length === 1 || reader.kind === 'oneOf')) ||
      (reader.parts().length === 1 && writer.kind === 'allOf');
    const at = `${path}/${reader.kind}`;
    if (!isKindAllowed)
      found.add(
        'COMBINED_TYPE_CHANGED',
        path,
        `The reading schema has ${reader.kind} at ${path}, the writing schema ${writer.kind}`,
      );
    else if (own.length > others.length && reader.kind === 'allOf')
      found.add(
        'PRODUCT_TYPE_EXTENDED',
        at,
        `The reading schema has more conditions at ${path} than the writing schema`,
      );
    else if (own.length < others.length && writer.kind !== 'allOf')
      found.add(
        'SUM_TYPE_NARROWED',
        at,
        `The reading schema has fewer alternatives at ${path} than the writing schema`,
      );
    else if (
      pairsOf(own, others, (left, right) => this.allows(left, right, at, found)) < Math.min(own.length, others.length)
    )
      found.add(
        'COMBINED_TYPE_SUBSCHEMAS_CHANGED',
        at,
        `Not every part at ${path} in the writing schema has one of its own in the reading schema that accepts it`,
      );
  }
}

function distinct(shape: Shape): readonly Shape[] {
  const parts = shape.parts();
  // Deduplicate only explicit lists: the parts of a type list, or of a schema with several kinds, share their keywords.
  const listed = shape.node[shape.kind];
  if (!Array.isArray(listed) || !parts.every((part, index) => part === shape.of(listed[index]))) return parts;
  return [...new Map(parts.map((part, index) => [textOf(listed[index]), part])).values()];
}

/** Size of the maximum matching between compatible readers and writers (Kuhn's algorithm). */
function pairsOf(
  readers: readonly Shape[],
  writers: readonly Shape[],
  fits: (reader: Shape, writer: Shape) => boolean,
): number {
  const partners = new Map<number, Shape>();
  const place = (writer: Shape, start: number, tried: Set<number>): boolean => {
    for (let step = 0; step < readers.length; step++) {
      // Parts mostly keep their position, so start there; long lists then need few comparisons.
      const index = (start + step) % readers.length;
      if (tried.has(index) || !fits(readers[index]!, writer)) continue;
      tried.add(index);
      const partner = partners.get(index);
      if (partner !== undefined && !place(partner, index, tried)) continue;
      partners.set(index, writer);
      return true;
    }
    return false;
  };
  return writers.filter((writer, index) => place(writer, index, new Set())).length;
}
