import { hintFor } from '../advice/hints.ts';
import { sentenceOf } from '../advice/query-warnings.ts';
import { listOf, Options, onlyEntry } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { dateStyle } from '../time/date-style.ts';
import { boosted, type Clause, everything, NO_MATCH, NOTHING, plainClause } from './clause.ts';
import { bestOf, boolClause } from './combine.ts';
import { consoleQuery } from './console-query.ts';
import type { QueryContext, TypedQuery } from './context.ts';
import { givenScores } from './given-scores.ts';
import { type Compile, type Compiler, tooLarge } from './query-options.ts';
import { TEXT_QUERIES } from './text-queries.ts';
import { VALUE_QUERIES } from './value-queries.ts';

/** Maximum nesting depth of queries. */
const DEPTH_MAX = 32;
/** Maximum clauses in one request, since each is checked for every document. */
const CLAUSES_MAX = 1_024;
/** Maximum words and characters in one request. A text counts once for every field in which it is searched. */
const WORDS_MAX = 65_536;
const CHARACTERS_MAX = 4_000_000;
/** Maximum length of a `chronik_query`; limits the time that its regular expressions take. */
const TRANSLATED_MAX = 10_000;

/** Compiles queries in the language of Elasticsearch. Throws SearchError for what is wrong or not supported. */
export function compileQuery(query: unknown, context: QueryContext): Clause {
  return query === undefined || query === null ? everything() : new QueryCompiler(context).compile(query);
}

/** As `compileQuery`. The error for a text in the syntax of another language says what would work. */
export function compileWithHints(
  query: unknown,
  context: QueryContext & Required<Pick<QueryContext, 'typed'>>,
): Clause {
  try {
    return compileQuery(query, context);
  } catch (error) {
    const last = context.typed.findLast(({ syntax }) => syntax === 'chronik');
    throw last !== undefined && error instanceof SearchError ? withHint(error, last.text) : error;
  }
}

function withHint(error: SearchError, text: string): SearchError {
  const hint = hintFor(text, 'q');
  return hint === undefined
    ? error
    : new SearchError(`${error.message}. ${sentenceOf(hint)}`, error.type, error.statusCode);
}

/** For a search without matches: throws SearchError if one of its texts is no query. */
export function assertReadable(typed: readonly TypedQuery[]): void {
  for (const { text, problem } of typed) if (problem !== undefined) throw withHint(problem, text);
}

class QueryCompiler implements Compiler {
  context: QueryContext;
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

  counted(text: string, fields = 1): string {
    this.#characters += text.length * fields;
    if (this.#characters > CHARACTERS_MAX)
      throw tooLarge(`the texts of a request may have ${CHARACTERS_MAX} characters, counted for each field`);
    this.#words += this.context.analyzer.tokens(text).length * fields;
    if (this.#words > WORDS_MAX) throw tooLarge(`a request may have ${WORDS_MAX} words, counted for each field`);
    return text;
  }

  list(queries: unknown): readonly Clause[] {
    return listOf(queries).map((query) => this.compile(query));
  }

  filters(queries: unknown): readonly Clause[] {
    const { context } = this;
    this.context = { ...context, scoring: undefined };
    const clauses = this.list(queries);
    this.context = context;
    return clauses;
  }

  finish(options: Options, make: () => Clause): Clause {
    const boost = options.number('boost') ?? 1;
    if (boost < 0) throw options.wrong('boost', 'a number that is not negative');
    const name = options.string('_name');
    options.end();
    const clause = boosted(make(), boost);
    if (name !== undefined) this.context.named.set(name, clause);
    return clause;
  }
}

/** The engine replaces these queries before it compiles a search. */
function onlyInSearches(name: string): Compile {
  return () => {
    throw new SearchError(`[${name}] works only in the query of a search: not in aggregations, and not with [scroll]`);
  };
}

const QUERIES: Readonly<Record<string, Compile>> = {
  match_all: (value, compiler) => compiler.finish(new Options(value ?? {}, 'match_all'), () => everything()),
  match_none: (value, compiler) => compiler.finish(new Options(value ?? {}, 'match_none'), () => NOTHING),
  ...TEXT_QUERIES,
  ...VALUE_QUERIES,
  chronik_scores: givenScores,
  knn: onlyInSearches('knn'),
  semantic: onlyInSearches('semantic'),
  // The syntax of the console and of MCP. `query_string` itself stays as in Elasticsearch.
  chronik_query: (value, compiler) => {
    const options = new Options(value, 'chronik_query');
    const text = options.string('query');
    if (text === undefined) throw options.wrong('query', 'a text');
    if (text.length > TRANSLATED_MAX) throw tooLarge(`a query may have ${TRANSLATED_MAX} characters`);
    const { context } = compiler;
    const typed: TypedQuery = { text: compiler.counted(text), syntax: 'chronik' };
    context.typed?.push(typed);
    const recordDates = dateStyle(context.nowMs, undefined, options.string('time_zone'));
    return compiler.finish(options, () => consoleQuery(typed, { ...context, recordDates, isConsole: true }));
  },
  bool: (value, compiler) => {
    const options = new Options(value, 'bool');
    const must = compiler.list(options.any('must'));
    const filter = compiler.filters(options.any('filter'));
    const should = compiler.list(options.any('should'));
    const mustNot = compiler.filters(options.any('must_not'));
    const minimum = options.string('minimum_should_match');
    const needsPositive = options.boolean('adjust_pure_negative') === false;
    const isNegative = mustNot.length > 0 && must.length + filter.length + should.length === 0;
    return compiler.finish(options, () => {
      if (isNegative) return needsPositive ? NOTHING : boolClause({ mustNot });
      return boolClause({ must, filter, should, mustNot, minimum });
    });
  },
  constant_score: (value, compiler) => {
    const options = new Options(value, 'constant_score');
    const [clause] = compiler.filters([options.any('filter')]) as [Clause];
    return compiler.finish(options, () => ({
      ...plainClause((document) => clause.score(document) !== NO_MATCH, clause.prefilter, 1, clause.marks),
      select: clause.select,
      field: clause.field,
    }));
  },
  dis_max: (value, compiler) => {
    const options = new Options(value, 'dis_max');
    const clauses = compiler.list(options.any('queries'));
    const tieBreaker = options.number('tie_breaker');
    return compiler.finish(options, () => bestOf(clauses, tieBreaker));
  },
};
