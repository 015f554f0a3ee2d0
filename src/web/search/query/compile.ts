import { findField } from '../document/field.ts';
import { askedWords } from '../document/values.ts';
import { isObject, listOf, Options, onlyEntry } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { boosted, type Clause, everything, NO_MATCH, NOTHING, plainClause } from './clause.ts';
import { allOf, atLeast, bestOf, boolClause, minimumOf } from './combine.ts';
import { parseZone } from './dates.ts';
import { existsClause, idsClause, prefixClause, termClause, wildcardClause } from './exact.ts';
import { multiMatch, parseFields } from './multi-match.ts';
import { queryString, simpleQueryString } from './query-string.ts';
import { type RangeLimit, rangeClause } from './range.ts';
import { AUTO, fuzzinessIn, similarClauses } from './similar.ts';
import { phraseClause, wordClauses } from './text.ts';

export interface QueryContext {
  /** What `now` is, the same in all threads of a search. */
  readonly nowMs: number;
}

/** Queries within queries. */
const DEPTH_MAX = 32;
/** Clauses in one request, each of which is checked for every document. */
const CLAUSES_MAX = 1_024;
const TERMS_MAX = 65_536;
/** Of the texts in one request, each counted once for every field in which it is looked for. */
const WORDS_MAX = 65_536;
const CHARACTERS_MAX = 4_000_000;

type Compile = (value: unknown, compiler: QueryCompiler) => Clause;

/** Compiles queries in the language of Elasticsearch. Throws SearchError for what is wrong or not supported. */
export function compileQuery(query: unknown, context: QueryContext): Clause {
  return query === undefined || query === null ? everything() : new QueryCompiler(context).compile(query);
}

class QueryCompiler {
  readonly context: QueryContext;
  #depth = 0;
  #clauses = 0;
  #words = 0;
  #characters = 0;

  constructor(context: QueryContext) {
    this.context = context;
  }

  compile(query: unknown): Clause {
    const [name, value] = onlyEntry(query, 'query');
    const compile = Object.hasOwn(QUERIES, name) ? QUERIES[name] : undefined;
    if (compile === undefined) {
      const known = Object.keys(QUERIES).join(', ');
      throw new SearchError(`unknown query [${name}]; there are ${known}`);
    }
    if (++this.#depth > DEPTH_MAX) throw tooLarge(`queries may be nested ${DEPTH_MAX} deep`);
    if (++this.#clauses > CLAUSES_MAX) throw tooLarge(`a request may have ${CLAUSES_MAX} clauses`);
    const clause = compile(value, this);
    this.#depth--;
    return clause;
  }

  /** Returns the text, after counting it: each of its words becomes a clause for each field. */
  counted(text: string, fields = 1): string {
    this.#characters += text.length * fields;
    if (this.#characters > CHARACTERS_MAX)
      throw tooLarge(`the texts of a request may have ${CHARACTERS_MAX} characters, counted for each field`);
    this.#words += askedWords(text).length * fields;
    if (this.#words > WORDS_MAX) throw tooLarge(`a request may have ${WORDS_MAX} words, counted for each field`);
    return text;
  }

  /** One query or a list of them. */
  list(queries: unknown): readonly Clause[] {
    return listOf(queries).map((query) => this.compile(query));
  }
}

function tooLarge(message: string): SearchError {
  return new SearchError(message, 'too_many_clauses');
}

/** `{ "field": "text" }` or `{ "field": { "query": "text", … } }`. */
function fieldOptions(value: unknown, query: string, main: string): readonly [field: string, options: Options] {
  const [field, given] = onlyEntry(value, query);
  return [field, new Options(isObject(given) ? given : { [main]: given }, query)];
}

function textIn(options: Options, name: string): string {
  const text = options.string(name);
  if (text === undefined) throw options.wrong(name, 'text');
  return text;
}

function finish(options: Options, make: () => Clause): Clause {
  const boost = options.number('boost') ?? 1;
  if (boost < 0) throw options.wrong('boost', 'a number that is not negative');
  options.accept('_name');
  options.end();
  return boosted(make(), boost);
}

const QUERIES: Readonly<Record<string, Compile>> = {
  match_all: (value) => finish(new Options(value ?? {}, 'match_all'), () => everything()),
  match_none: (value) => finish(new Options(value ?? {}, 'match_none'), () => NOTHING),
  match: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'match', 'query');
    const text = compiler.counted(textIn(options, 'query'));
    const operator = options.choice('operator', ['or', 'and']) ?? 'or';
    const minimum = options.string('minimum_should_match');
    const zeroTerms = options.choice('zero_terms_query', ['none', 'all']) ?? 'none';
    const fuzziness = fuzzinessIn(options);
    options.accept('lenient', 'auto_generate_synonyms_phrase_query');
    return finish(options, () => {
      const field = findField(name);
      const clauses = fuzziness === undefined ? wordClauses(field, text) : similarClauses(field, text, fuzziness);
      if (clauses.length === 0) return zeroTerms === 'all' ? everything() : NOTHING;
      if (operator === 'and') return allOf(clauses);
      return atLeast(clauses, Math.max(1, minimum === undefined ? 1 : minimumOf(minimum, clauses.length)));
    });
  },
  match_phrase: (value, compiler) => phrase(value, 'match_phrase', false, compiler),
  match_phrase_prefix: (value, compiler) => phrase(value, 'match_phrase_prefix', true, compiler),
  match_bool_prefix: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'match_bool_prefix', 'query');
    const text = compiler.counted(textIn(options, 'query'));
    const operator = options.choice('operator', ['or', 'and']) ?? 'or';
    const minimum = options.string('minimum_should_match');
    return finish(options, () => {
      const clauses = wordClauses(findField(name), text, true);
      if (operator === 'and') return allOf(clauses);
      return atLeast(clauses, Math.max(1, minimum === undefined ? 1 : minimumOf(minimum, clauses.length)));
    });
  },
  multi_match: (value, compiler) => {
    const options = new Options(value, 'multi_match');
    const clause = multiMatch(options, (text, fields) => compiler.counted(text, fields));
    return finish(options, () => clause);
  },
  query_string: (value, compiler) => {
    const { context } = compiler;
    const options = new Options(isObject(value) ? value : { query: value }, 'query_string');
    const fields = defaultFields(options);
    const text = compiler.counted(textIn(options, 'query'), Math.max(1, fields.length));
    const isAnd = options.choice('default_operator', ['or', 'and']) === 'and';
    const minimum = options.string('minimum_should_match');
    options.accept('lenient', 'analyze_wildcard', 'allow_leading_wildcard', 'escape');
    return finish(options, () => queryString(text, { fields, isAnd, minimum, context }));
  },
  simple_query_string: (value, compiler) => {
    const { context } = compiler;
    const options = new Options(value, 'simple_query_string');
    const fields = defaultFields(options);
    const text = compiler.counted(textIn(options, 'query'), Math.max(1, fields.length));
    const isAnd = options.choice('default_operator', ['or', 'and']) === 'and';
    const minimum = options.string('minimum_should_match');
    options.accept('lenient', 'analyze_wildcard');
    return finish(options, () => simpleQueryString(text, { fields, isAnd, minimum, context }));
  },
  term: (value) => {
    const [name, options] = fieldOptions(value, 'term', 'value');
    const term = scalar(options.any('value'), 'term');
    const ignoresCase = options.boolean('case_insensitive') === true;
    return finish(options, () =>
      name === '_id' ? idsClause([String(term)]) : termClause(findField(name), [term], ignoresCase),
    );
  },
  terms: (value) => {
    if (!isObject(value)) throw new SearchError('[terms] must be an object');
    const { boost, ...rest } = value;
    const [name, terms] = onlyEntry(rest, 'terms');
    if (!Array.isArray(terms))
      throw new SearchError('[terms] needs a list of values; it cannot look them up elsewhere');
    if (terms.length > TERMS_MAX) throw tooLarge(`[terms] may have ${TERMS_MAX} values`);
    const options = new Options(boost === undefined ? {} : { boost }, 'terms');
    const values = terms.map((term) => scalar(term, 'terms'));
    return finish(options, () =>
      name === '_id' ? idsClause(values.map(String)) : termClause(findField(name), values),
    );
  },
  ids: (value) => {
    const options = new Options(value, 'ids');
    const ids = listOf(options.any('values')).map(String);
    return finish(options, () => idsClause(ids));
  },
  exists: (value) => {
    const options = new Options(value, 'exists');
    const field = textIn(options, 'field');
    return finish(options, () => existsClause(findField(field)));
  },
  prefix: (value) => {
    const [name, options] = fieldOptions(value, 'prefix', 'value');
    const prefix = textIn(options, 'value');
    const ignoresCase = options.boolean('case_insensitive') === true;
    options.accept('rewrite');
    return finish(options, () => prefixClause(findField(name), prefix, ignoresCase));
  },
  fuzzy: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'fuzzy', 'value');
    const text = compiler.counted(textIn(options, 'value'));
    const fuzziness = fuzzinessIn(options) ?? AUTO;
    options.accept('rewrite', 'transpositions');
    return finish(options, () => allOf(similarClauses(findField(name), text, fuzziness)));
  },
  wildcard: (value, compiler) => {
    const [name, options] = fieldOptions(value, 'wildcard', 'value');
    const pattern = compiler.counted(options.string('value') ?? textIn(options, 'wildcard'));
    const ignoresCase = options.boolean('case_insensitive') === true;
    options.accept('rewrite', 'wildcard');
    return finish(options, () => wildcardClause(findField(name), pattern, ignoresCase));
  },
  range: (value, { context }) => {
    const [name, given] = onlyEntry(value, 'range');
    const options = new Options(given, 'range');
    const limit = (included: string, excluded: string): RangeLimit | undefined => {
      const isIncluded = options.has(included);
      const [first, second] = [options.any(included), options.any(excluded)];
      const limiting = isIncluded ? first : second;
      return limiting === undefined || limiting === null ? undefined : { value: scalar(limiting, 'range'), isIncluded };
    };
    const min = limit('gte', 'gt');
    const max = limit('lte', 'lt');
    const format = options.string('format') ?? '';
    if (!/^$|date|iso|epoch_/.test(format))
      throw new SearchError(`[range] does not support the format [${format}]: write dates in ISO 8601`);
    const zone = options.string('time_zone') ?? 'Z';
    const zoneMs = parseZone(zone);
    if (zoneMs === undefined)
      throw new SearchError(`[range] does not know the time zone [${zone}]: write it as +02:00`);
    return finish(options, () =>
      rangeClause(findField(name), { min, max, zoneMs, isInSeconds: format === 'epoch_second', nowMs: context.nowMs }),
    );
  },
  bool: (value, compiler) => {
    const options = new Options(value, 'bool');
    const must = compiler.list(options.any('must'));
    const filter = compiler.list(options.any('filter'));
    const should = compiler.list(options.any('should'));
    const mustNot = compiler.list(options.any('must_not'));
    const minimum = options.string('minimum_should_match');
    const usual = must.length + filter.length === 0 && should.length > 0 ? 1 : 0;
    const shouldMin = minimum === undefined ? usual : minimumOf(minimum, should.length);
    return finish(options, () => boolClause({ must, filter, should, mustNot, shouldMin }));
  },
  constant_score: (value, compiler) => {
    const options = new Options(value, 'constant_score');
    const clause = compiler.compile(options.any('filter'));
    return finish(options, () =>
      plainClause((document) => clause.score(document) !== NO_MATCH, clause.prefilter, 1, clause.marks),
    );
  },
  dis_max: (value, compiler) => {
    const options = new Options(value, 'dis_max');
    const clauses = compiler.list(options.any('queries'));
    const tieBreaker = options.number('tie_breaker');
    return finish(options, () => bestOf(clauses, tieBreaker));
  },
};

function phrase(value: unknown, query: string, isPrefix: boolean, compiler: QueryCompiler): Clause {
  const [name, options] = fieldOptions(value, query, 'query');
  const text = compiler.counted(textIn(options, 'query'));
  const zeroTerms = options.choice('zero_terms_query', ['none', 'all']) ?? 'none';
  if ((options.number('slop') ?? 0) !== 0) throw new SearchError(`[${query}] supports no [slop] but 0`);
  options.accept('max_expansions');
  return finish(options, () => {
    const words = askedWords(text);
    return words.length === 0 && zeroTerms === 'all' ? everything() : phraseClause(findField(name), words, isPrefix);
  });
}

function defaultFields(options: Options): ReturnType<typeof parseFields> {
  const fields = options.any('fields');
  const field = options.string('default_field');
  return parseFields(fields ?? (field === undefined ? ['*'] : [field]));
}

function scalar(value: unknown, query: string): unknown {
  if (value === undefined || value === null || isObject(value) || Array.isArray(value))
    throw new SearchError(`[${query}] needs a single value: text, a number, true or false`);
  return value;
}
