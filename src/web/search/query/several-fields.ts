import { type Field, namesIn, singleField } from '../document/field.ts';
import { listOf } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { boosted, type Clause } from './clause.ts';
import { bestOf, bestOfFields } from './combine.ts';
import type { QueryContext } from './context.ts';
import { maybe, or } from './prefilter.ts';

export interface BoostedField {
  readonly field: Field;
  readonly boost: number;
}

const FIELDS_MAX = 1_024;

/** Names with an optional boost, as in `title^3`. Without any, all fields. */
export function parseFields(given: unknown, context: QueryContext): readonly BoostedField[] {
  const names = listOf(given);
  if (names.length > FIELDS_MAX) throw new SearchError(`a query may have ${FIELDS_MAX} fields`, 'too_many_clauses');
  return (names.length === 0 ? ['*'] : names).map((name) => {
    const [, plain = '', boost = '1'] = /^(.*?)(?:\^(\d+(?:\.\d+)?))?$/s.exec(String(name)) ?? [];
    return { field: context.fields.find(plain), boost: Number(boost) };
  });
}

export interface FieldChoice {
  readonly fields: readonly BoostedField[];
  /** The share of the scores of other fields that is added to that of the best one. */
  readonly tieBreaker: number;
  readonly context: QueryContext;
}

/**
 * Applies a clause to each field. `needsOneField`: one field must meet all of the clause's conditions. Undefined if
 * there is nothing to search for in any field.
 */
export function inFields(
  { fields, tieBreaker, context }: FieldChoice,
  make: (field: Field) => Clause | undefined,
  needsOneField = false,
): Clause | undefined {
  const clauses = fields.flatMap(({ field, boost }) => {
    context.fields.need(field);
    const isPattern = field.name.includes('*');
    // A text without words can still be a whole value.
    const together = make(field) ?? (isPattern ? make({ ...field, isKeyword: true }) : undefined);
    if (together === undefined) return [];
    if (!isPattern) return [boosted(together, boost)];
    const { marks } = together;
    if (!needsOneField && context.scoring === undefined) return [withoutMinimum(together)];
    // A whole value can match although its stems do not.
    const whole = context.analyzer.hasStems ? make({ ...field, isKeyword: true }) : undefined;
    const either = whole === undefined ? together.prefilter : or([together.prefilter, whole.prefilter]);
    const prefilter = needsOneField ? maybe(either) : either;
    return [boosted({ ...eachField(field, make, tieBreaker), prefilter, marks }, boost)];
  });
  return clauses.length === 0 ? undefined : bestOf(clauses, tieBreaker);
}

function withoutMinimum({ withMinimum: _, ...clause }: Clause): Clause {
  return clause;
}

/** Without a mapping, only the record tells which fields a pattern stands for. Each has a `.keyword` as well. */
function eachField(
  pattern: Field,
  make: (field: Field) => Clause | undefined,
  tieBreaker: number,
): Pick<Clause, 'score' | 'select'> {
  const known = new Map<string, readonly Clause[]>();
  const clausesOf = (name: string): readonly Clause[] => {
    const clauses =
      known.get(name) ??
      (pattern.isKeyword ? [true] : [false, true]).flatMap((isKeyword) => make(singleField(name, isKeyword)) ?? []);
    if (known.size >= FIELDS_MAX) known.clear();
    known.set(name, clauses);
    return clauses;
  };
  return bestOfFields(
    (document) => namesIn(document, pattern).flatMap(clausesOf),
    (table) => table.names(pattern).flatMap(clausesOf),
    tieBreaker,
  );
}
