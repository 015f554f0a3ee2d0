import { isObject, listOf, Options } from '../request/json-object.ts';
import { dateStyle } from '../time/date-style.ts';
import { type Clause, everything, NOTHING, withMinimum } from './clause.ts';
import { matchTypeIn, multiMatch } from './multi-match.ts';
import { type Compile, type Compiler, fieldOptions, slopIn, textIn } from './query-options.ts';
import { queryString } from './query-string.ts';
import { parseFields } from './several-fields.ts';
import { fuzzinessIn } from './similar.ts';
import { simpleQueryString } from './simple-query-string.ts';
import { type TextOptions, textClause } from './text.ts';
import type { TypedOptions } from './typed-text.ts';

/** Queries that split their text into words. */
export const TEXT_QUERIES: Readonly<Record<string, Compile>> = {
  match: inOneField('match', wordOptions),
  match_phrase: inOneField('match_phrase', (options) => phraseOptions(options, false)),
  match_phrase_prefix: inOneField('match_phrase_prefix', (options) => phraseOptions(options, true)),
  match_bool_prefix: inOneField('match_bool_prefix', (options) => ({ ...wordOptions(options), isPrefix: true })),
  multi_match: (value, compiler) => {
    const options = new Options(value, 'multi_match');
    const fields = parseFields(options.any('fields'), compiler.context);
    const text = compiler.counted(textIn(options, 'query'), fields.length);
    const { type, tieBreaker } = matchTypeIn(options);
    const own = { ...wordOptions(options), slop: slopIn(options) };
    const withoutWords = sharedOptions(options, compiler);
    if (type === 'bool_prefix') options.only('slop', 0);
    const choice = { fields, tieBreaker, context: compiler.context };
    return compiler.finish(options, () => multiMatch(choice, type, text, own) ?? withoutWords);
  },
  query_string: (value, compiler) => {
    const options = new Options(isObject(value) ? value : { query: value }, 'query_string');
    const { text, minimum, ...typed } = typedOptions(options, compiler);
    const { context } = compiler;
    context.typed?.push({ text, syntax: 'lucene' });
    const own = {
      ...typed,
      ...matchTypeIn(options),
      context: { ...context, dates: dateStyle(context.nowMs, undefined, options.string('time_zone')) },
      allowsLeadingWildcard: options.boolean('allow_leading_wildcard') !== false,
      makesPhrases: options.boolean('auto_generate_phrase_queries') === true,
      slop: slopIn(options, 'phrase_slop'),
    };
    const written = options.boolean('escape') === true ? text.replace(/[\\+!():^[\]"{}~*?|&/-]/g, '\\$&') : text;
    if (context.analyzer.hasStems) options.only('enable_position_increments', true);
    // These options concern automata that are not built here, and stop words.
    options.accept('max_determinized_states', 'enable_position_increments');
    return compiler.finish(options, () => withMinimum(queryString(written, own), minimum));
  },
  simple_query_string: (value, compiler) => {
    const options = new Options(value, 'simple_query_string');
    const { text, minimum, ...typed } = typedOptions(options, compiler);
    options.only('flags', -1, 'ALL');
    return compiler.finish(options, () => withMinimum(simpleQueryString(text, typed), minimum));
  },
};

function inOneField(query: string, read: (options: Options) => TextOptions): Compile {
  return (value, compiler) => {
    const [name, options] = fieldOptions(value, query, 'query');
    const text = compiler.counted(textIn(options, 'query'));
    const own = read(options);
    const withoutWords = sharedOptions(options, compiler);
    return compiler.finish(
      options,
      () => textClause(compiler.context.fields.need(name), text, own, compiler.context) ?? withoutWords,
    );
  };
}

function wordOptions(options: Options): TextOptions {
  const fuzziness = fuzzinessIn(options);
  return {
    isAnd: options.choice('operator', ['or', 'and']) === 'and',
    minimum: options.string('minimum_should_match'),
    fuzziness: options.has('fuzziness') ? fuzziness : undefined,
  };
}

function phraseOptions(options: Options, isPrefix: boolean): TextOptions {
  if (isPrefix) options.accept('max_expansions');
  return { isPhrase: true, isPrefix, slop: slopIn(options) };
}

/** Reads the common options, and returns the clause for a text without words. */
function sharedOptions(options: Options, compiler: Compiler): Clause {
  noteAnalyzer(options, compiler);
  // There are no synonyms, and no field has a type that a text could not fit.
  options.accept('lenient', 'auto_generate_synonyms_phrase_query');
  return options.choice('zero_terms_query', ['none', 'all']) === 'all' ? everything() : NOTHING;
}

function noteAnalyzer(options: Options, { context }: Compiler): void {
  const name = options.string('analyzer');
  if (name !== undefined) context.askedAnalyzers?.add(name);
}

function typedOptions(
  options: Options,
  compiler: Compiler,
): TypedOptions & { readonly text: string; readonly minimum: string | undefined } {
  const [names, name] = [listOf(options.any('fields')), options.string('default_field')];
  const fields = parseFields(names.length > 0 ? names : name, compiler.context);
  noteAnalyzer(options, compiler);
  options.accept('lenient', 'auto_generate_synonyms_phrase_query');
  return {
    text: compiler.counted(textIn(options, 'query'), fields.length),
    minimum: options.string('minimum_should_match'),
    fields,
    tieBreaker: 1,
    context: compiler.context,
    isAnd: options.choice('default_operator', ['or', 'and']) === 'and',
    fuzziness: fuzzinessIn(options, 'fuzzy_'),
    splitsPrefixes: options.boolean('analyze_wildcard') === true,
  };
}
