import { type Field, findField } from '../document/field.ts';
import { askedWords } from '../document/values.ts';
import { listOf, type Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { boosted, type Clause, everything, NOTHING } from './clause.ts';
import { allOf, atLeast, bestOf, minimumOf } from './combine.ts';
import { fuzzinessIn, similarClauses } from './similar.ts';
import { phraseClause, wordClause, wordClauses } from './text.ts';

export interface BoostedField {
  readonly field: Field;
  readonly boost: number;
}

const FIELDS_MAX = 1_024;

/** Names with an optional boost, as in `title^3`. */
export function parseFields(names: unknown): readonly BoostedField[] {
  if (listOf(names).length > FIELDS_MAX)
    throw new SearchError(`a query may have ${FIELDS_MAX} fields`, 'too_many_clauses');
  return listOf(names).map((name) => {
    const [, plain = '', boost = '1'] = /^(.*?)(?:\^(\d+(?:\.\d+)?))?$/s.exec(String(name)) ?? [];
    return { field: findField(plain), boost: Number(boost) };
  });
}

const TYPES = ['best_fields', 'most_fields', 'cross_fields', 'phrase', 'phrase_prefix', 'bool_prefix'] as const;

/** Looks for the same text in several fields. `count`: throws if that is too much. */
export function multiMatch(options: Options, count: (text: string, fields: number) => void): Clause {
  const text = options.string('query');
  if (text === undefined) throw options.wrong('query', 'text');
  const type = options.choice('type', TYPES) ?? 'best_fields';
  const isAnd = options.choice('operator', ['or', 'and']) === 'and';
  const minimum = options.string('minimum_should_match');
  const tieBreaker = options.number('tie_breaker') ?? 0;
  const zeroTerms = options.choice('zero_terms_query', ['none', 'all']);
  if ((options.number('slop') ?? 0) !== 0) throw new SearchError('[multi_match] supports no [slop] but 0');
  const fuzziness = fuzzinessIn(options);
  if (fuzziness !== undefined && type !== 'best_fields' && type !== 'most_fields')
    throw new SearchError(`[multi_match] of the type [${type}] supports no [fuzziness]`);
  options.accept('lenient', 'auto_generate_synonyms_phrase_query');
  const fields = parseFields(options.any('fields') ?? ['*']);
  count(text, fields.length);
  const words = askedWords(text);
  if (words.length === 0) return zeroTerms === 'all' ? everything() : NOTHING;
  const combine = (clauses: readonly Clause[]): Clause => {
    if (isAnd) return allOf(clauses);
    return atLeast(clauses, Math.max(1, minimum === undefined ? 1 : minimumOf(minimum, clauses.length)));
  };
  const inEach = (make: (field: Field) => Clause): readonly Clause[] =>
    fields.map(({ field, boost }) => boosted(make(field), boost));
  if (fuzziness !== undefined) {
    const clauses = inEach((field) => combine(similarClauses(field, text, fuzziness)));
    return type === 'best_fields' ? bestOf(clauses, tieBreaker) : atLeast(clauses, 1);
  }
  switch (type) {
    case 'phrase':
    case 'phrase_prefix':
      return bestOf(
        inEach((field) => phraseClause(field, words, type === 'phrase_prefix')),
        tieBreaker,
      );
    case 'cross_fields':
      return combine(
        [...new Set(words)].map((word) =>
          bestOf(
            inEach((field) => wordClause(field, word)),
            tieBreaker,
          ),
        ),
      );
    case 'best_fields':
      return bestOf(
        inEach((field) => combine(wordClauses(field, text))),
        tieBreaker,
      );
    default:
      return atLeast(
        inEach((field) => combine(wordClauses(field, text, type === 'bool_prefix'))),
        1,
      );
  }
}
