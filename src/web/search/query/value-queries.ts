import { isObject, listOf, Options, onlyEntry } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { dateStyleIn } from '../time/date-style.ts';
import type { QueryContext } from './context.ts';
import { type Casing, prefixClause, regexpClause, wildcardClause } from './patterns.ts';
import { type Compile, fieldOptions, textIn, tooLarge } from './query-options.ts';
import { type RangeLimit, rangeClause } from './range.ts';
import { operatorsOf } from './regexp.ts';
import { fuzzinessIn, similarClause } from './similar.ts';
import { termClause, termsClause } from './terms.ts';
import { existsClause, idsClause } from './whole-values.ts';

const TERMS_MAX = 65_536;

/** Queries that take their value as it is. */
export const VALUE_QUERIES: Readonly<Record<string, Compile>> = {
  term: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'term', 'value');
    const term = String(scalar(options.any('value'), 'term'));
    noteTerms(compiler.context, name, [term]);
    const ignoresCase = options.boolean('case_insensitive') === true;
    return compiler.finish(options, () =>
      termClause(compiler.context.fields.need(name), term, compiler.context, ignoresCase),
    );
  },
  terms: (value, compiler) => {
    if (!isObject(value)) throw new SearchError('[terms] must be an object');
    const { boost, _name, ...rest } = value;
    const [name, terms] = onlyEntry(rest, 'terms');
    if (!Array.isArray(terms))
      throw new SearchError('[terms] needs a list of values; it cannot look them up elsewhere');
    if (terms.length > TERMS_MAX) throw tooLarge(`[terms] may have ${TERMS_MAX} values`);
    const texts = terms.map((term) => String(scalar(term, 'terms')));
    noteTerms(compiler.context, name, texts);
    const options = new Options({ boost, _name }, 'terms');
    return compiler.finish(options, () => termsClause(compiler.context.fields.need(name), texts, compiler.context));
  },
  ids: (value, compiler) => {
    const options = new Options(value, 'ids');
    const ids = listOf(options.any('values')).map(String);
    return compiler.finish(options, () => idsClause(ids, compiler.context));
  },
  exists: (value, compiler) => {
    const options = new Options(value, 'exists');
    const field = textIn(options, 'field');
    return compiler.finish(options, () => existsClause(compiler.context.fields.need(field)));
  },
  prefix: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'prefix', 'value');
    const prefix = textIn(options, 'value');
    const casing = casingIn(options);
    return compiler.finish(options, () =>
      prefixClause(compiler.context.fields.need(name), prefix, compiler.context, casing),
    );
  },
  fuzzy: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'fuzzy', 'value');
    const text = compiler.counted(textIn(options, 'value'));
    const fuzziness = fuzzinessIn(options);
    options.only('transpositions', true);
    return compiler.finish(options, () =>
      similarClause(compiler.context.fields.need(name), text, fuzziness, compiler.context),
    );
  },
  wildcard: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'wildcard', 'value');
    const pattern = compiler.counted(options.string('value') ?? textIn(options, 'wildcard'));
    const casing = casingIn(options);
    return compiler.finish(options, () =>
      wildcardClause(compiler.context.fields.need(name), pattern, compiler.context, casing),
    );
  },
  regexp: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'regexp', 'value');
    const pattern = compiler.counted(textIn(options, 'value'));
    const casing = casingIn(options);
    const operators = operatorsOf(options.string('flags'), options.number('flags_value'));
    // No automaton is built in advance, so none can be too large.
    options.accept('max_determinized_states');
    return compiler.finish(options, () =>
      regexpClause(compiler.context.fields.need(name), pattern, compiler.context, casing, operators),
    );
  },
  range: (value, compiler) => {
    const [name, given] = onlyEntry(value, 'range');
    const options = new Options(given, 'range');
    const min = limitIn(options, ['gte', 'gt', 'from'], 'include_lower');
    const max = limitIn(options, ['lte', 'lt', 'to'], 'include_upper');
    const dates = dateStyleIn(options, compiler.context.nowMs);
    // This option applies only to fields whose values are ranges.
    options.choice('relation', ['intersects', 'contains', 'within']);
    return compiler.finish(options, () =>
      rangeClause(compiler.context.fields.need(name), { min, max, dates }, compiler.context),
    );
  },
};

function noteTerms({ fields }: QueryContext, name: string, terms: readonly string[]): void {
  const noted = fields.compared.terms.getOrInsertComputed(name, () => new Set());
  for (const term of terms) noted.add(term);
}

function casingIn(options: Options): Casing {
  options.only('rewrite', 'constant_score', 'constant_score_blended', 'constant_score_boolean');
  return options.boolean('case_insensitive') === true ? 'any' : 'exact';
}

/** The builders of older clients write `from` with `include_lower` instead of `gte`. */
function limitIn(options: Options, names: readonly string[], includes: string): RangeLimit | undefined {
  const isIncluded = options.boolean(includes);
  const [name, other] = names.filter((each) => (options.any(each) ?? null) !== null);
  if (other !== undefined) throw new SearchError(`[range] cannot have both [${name}] and [${other}]`);
  if (name === undefined) return undefined;
  return { value: scalar(options.any(name), 'range'), isIncluded: isIncluded ?? name !== names[1] };
}

function scalar(value: unknown, query: string): unknown {
  if (value === undefined || value === null || isObject(value) || Array.isArray(value))
    throw new SearchError(`[${query}] needs a single value: text, a number, true or false`);
  return value;
}
