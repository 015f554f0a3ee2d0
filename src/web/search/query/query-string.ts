import { parseNetwork } from '../document/addresses.ts';
import { SearchError } from '../request/search-error.ts';
import { boosted, type Clause, everything, NOTHING } from './clause.ts';
import { bestOf, boolClause, orElse } from './combine.ts';
import { NAME } from './comparisons.ts';
import { datesFor } from './context.ts';
import { type MatchType, multiMatch } from './multi-match.ts';
import { regexpClause } from './patterns.ts';
import { type RangeLimit, rangeClause } from './range.ts';
import { inFields } from './several-fields.ts';
import { DEPTH_MAX, readingsOf, type TypedOptions, typedPattern, typedSimilar, unescaped } from './typed-text.ts';
import { endsWithinNumber } from './verbatim.ts';
import { existsClause } from './whole-values.ts';

export interface QueryStringOptions extends TypedOptions {
  readonly type: MatchType;
  readonly allowsLeadingWildcard: boolean;
  /** Splits the query at whitespace. A term with several words, such as `order-42`, is searched as a phrase. */
  readonly makesPhrases: boolean;
  /** That of phrases without `~`. */
  readonly slop?: number;
  /** The query has named the field. */
  readonly isNamed?: boolean;
  /** For the console's syntax: matches records that have a term such as `Main.java:12` as text. */
  readonly asText?: (term: string) => Clause;
}

const CLAUSES_MAX = 1_024;
/** An unquoted word. A backslash escapes the characters that would end it. */
const WORD = /(?:\\.|[^\s()[\]{}":^~!\\])+/suy;
const OPERATOR = /(?:AND|OR|&&|\|\|)(?=[\s()"]|$)/suy;
const SIGN = /NOT(?=[\s("]|$)|[!+-](?=\S)/suy;
/** A word that is not an operator, and is not followed by an operator or modifier that applies to it. */
const PLAIN_WORD =
  /(?![+/-]|(?:AND|OR|NOT|&&|\|\|)(?:[\s()"]|$))(?:\\.|[^\s()[\]{}":^~!*?\\])+(?=[\s()"!]|$)(?!\s*(?:[:^~]|(?:AND|OR|&&|\|\||\*)(?:[\s()"]|$)))/suy;
const QUOTED = /"((?:\\.|[^"\\])*)"/suy;
const RANGE = /([[{])\s*("[^"]*"|\S+)\s+TO\s+("[^"]*"|[^\s\]}]+)\s*([\]}])/suy;
const COMPARISON = /(>=|<=|>|<)\s*("[^"]*"|[^\s()^]+)/suy;
/** The fuzzy suffix of a word: `~`, optionally with a number of edits. */
const SIMILAR = /~([012](?![\w.]))?(?![\w.])/suy;
const BOOST = /\^(\d+(?:\.\d+)?)/suy;

const SLOP = /~(\d*)(?:\.\d+)?/suy;
const REGEXP = /\/((?:\\.|[^/\\])*)\/(?=[\s)^]|$)/suy;

// In the console's syntax, signs within a term are a part of it, as they are of a URL, a path or an address.
const CONSOLE = {
  word: /(?:\\.|[^\s()"])+?(?=(?:~\d*)?(?:\^\d+(?:\.\d+)?)?(?:[\s()"]|$))/suy,
  field: new RegExp(
    String.raw`((?:\*\.?|\\.|\d+\.)?(?:${NAME})?)(?<!\d\.|^|\s):(?!//|:(?!:)|(?<=(?<![\w.])\w:)\\)`,
    'suy',
  ),
  sign: /NOT(?=[\s("]|$)|[!+-](?![\s=>)+!-]|$)/suy,
  /** A path such as `/health/` has none of these signs. */
  regexp: /\/(?=[^/\s]*[.*+?|[{\\])((?:\\.|[^/\s\\])+)\/(?=[\s)^]|$)/suy,
};

type Role = 'must' | 'should' | 'mustNot';

/**
 * The language of Lucene: `status:failed AND (berlin OR "new york") -customer.name:a* amount:[10 TO 20]`. Throws
 * SearchError.
 */
export function queryString(text: string, options: QueryStringOptions): Clause {
  return new Parser(text).parse(options);
}

/** The methods return undefined for a part without words, which is then ignored. */
class Parser {
  readonly #text: string;
  #at = 0;
  #depth = 0;
  #count = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(options: QueryStringOptions): Clause {
    const clause = this.#list(options);
    if (this.#at < this.#text.length) throw this.#wrong('a closing bracket without an opening one');
    return clause ?? NOTHING;
  }

  #list(options: QueryStringOptions): Clause | undefined {
    if (++this.#depth > DEPTH_MAX) throw this.#wrong(`more than ${DEPTH_MAX} brackets within each other`);
    const found: { role: Role; readonly clause: Clause }[] = [];
    let first: Clause | undefined;
    for (let isFirst = true; ; isFirst = false) {
      const operator = this.#take(OPERATOR)?.[0];
      this.#space();
      if (this.#at >= this.#text.length || this.#text[this.#at] === ')') {
        if (operator !== undefined) throw this.#wrong(`nothing after ${operator}`);
        break;
      }
      if (isFirst && operator !== undefined) throw this.#wrong(`nothing before ${operator}`);
      const isAnd = operator === 'AND' || operator === '&&';
      const isOr = operator === 'OR' || operator === '||';
      const sign = this.#take(options.context.isConsole ? CONSOLE.sign : SIGN)?.[0];
      const several = operator === undefined && sign === undefined ? this.#plainWords(options) : undefined;
      const clauses = (several ?? [this.#clause(options)]).filter((clause) => clause !== undefined);
      const before = found.at(-1);
      if (before !== undefined && before.role !== 'mustNot') {
        if (isAnd) before.role = 'must';
        else if (isOr && options.isAnd) before.role = 'should';
      }
      const isRequired = options.isAnd ? !isOr : isAnd || sign === '+';
      const role = sign !== undefined && sign !== '+' ? 'mustNot' : isRequired ? 'must' : 'should';
      for (const clause of clauses) found.push({ role, clause });
      if (isFirst && sign === undefined) first = clauses[0];
      if (++this.#count > CLAUSES_MAX) throw this.#wrong(`more than ${CLAUSES_MAX} words`);
    }
    this.#depth--;
    if (found.length === 0 || (found.length === 1 && first !== undefined)) return first;
    const of = (role: Role): readonly Clause[] =>
      found.filter((each) => each.role === role).map(({ clause }) => clause);
    return boolClause({ must: of('must'), should: of('should'), mustNot: of('mustNot') });
  }

  /** Words without operators between them are one text, as in `match`. Undefined if there are not at least two. */
  #plainWords(options: QueryStringOptions): readonly (Clause | undefined)[] | undefined {
    if (options.makesPhrases || this.#isComparison(options)) return undefined;
    const from = this.#at;
    const pieces: string[] = [];
    for (
      let word = this.#take(PLAIN_WORD);
      word !== undefined;
      word = this.#isComparison(options) ? undefined : this.#take(PLAIN_WORD)
    )
      pieces.push(unescaped(word[0]));
    if (pieces.length < 2) {
      this.#at = from;
      return undefined;
    }
    const [{ field, boost }, ...others] = options.fields as [QueryStringOptions['fields'][number]];
    const isOneText =
      others.length === 0 && boost === 1 && !field.name.includes('*') && !options.type.includes('phrase');
    if (field.place !== undefined && isOneText) return pieces.map((piece) => this.#match(piece, options));
    if (field.isKeyword || !isOneText) return [this.#match(pieces.join(' '), options)];
    // In a single field, each word counts for `minimum_should_match`.
    return pieces
      .flatMap((piece) => (/^-?\d[\d.:TZ+-]*$/.test(piece) ? [piece] : options.context.analyzer.tokens(piece)))
      .map((word) => this.#match(word, options));
  }

  #clause(options: QueryStringOptions): Clause | undefined {
    this.#space();
    const clause = this.#unboosted(options);
    const boost = this.#take(BOOST, false);
    if (this.#text[this.#at] === '~') throw this.#wrong('~ after something else than a word, or with more than 2');
    return boost === undefined || clause === undefined ? clause : boosted(clause, Number(boost[1]));
  }

  /** `isValue`: it directly follows the name of a field. */
  #unboosted(options: QueryStringOptions, isValue = false): Clause | undefined {
    const { context } = options;
    if (this.#take(/\(/suy) !== undefined) {
      const clause = this.#list(options);
      if (this.#take(/\)/suy, false) === undefined) throw this.#wrong('a bracket that is not closed');
      return clause;
    }
    const quoted = this.#take(QUOTED, false);
    if (quoted !== undefined) return this.#phrase(quoted[1]!, options);
    const limits = this.#limits(options);
    if (limits !== undefined)
      return inFields(options, (field) =>
        rangeClause(field, { ...limits, dates: datesFor(field, context), hasExactTimes: context.isConsole }, context),
      );
    const regexp = this.#take(context.isConsole ? CONSOLE.regexp : REGEXP, false)?.[1];
    if (regexp !== undefined) return inFields(options, (field) => regexpClause(field, regexp, context, 'words'));
    if (this.#take(/!(?=\s)/suy, false) !== undefined) return undefined;
    const from = this.#at;
    const name = context.isConsole && !isValue ? this.#consoleField() : undefined;
    if (name !== undefined) return this.#orAsText(this.#value(name, options), from, name, options);
    const word = this.#take(context.isConsole ? CONSOLE.word : WORD, false)?.[0];
    if (word === undefined || (/^(?:AND|OR|NOT)$/.test(word) && !/[:~]/.test(this.#text[this.#at] ?? '')))
      throw this.#wrong(
        `${word ?? this.#text[this.#at] ?? 'nothing'} where a word should be; put it in quotes to look for it`,
      );
    const similar = this.#take(SIMILAR, false);
    if (similar !== undefined)
      return typedSimilar(options, unescaped(word), similar[1] === undefined ? undefined : Number(similar[1]));
    if (context.isConsole) return this.#consoleWord(word, options);
    // The colon belongs to a URL or a time, not to a field name.
    const more =
      /^\d/.test(word) || this.#text.startsWith('://', this.#at) ? this.#take(/:[^\s)]*/suy, false) : undefined;
    if (more !== undefined) return this.#word(word + more[0], { ...options, makesPhrases: true });
    return this.#take(/:/suy) === undefined ? this.#word(word, options) : this.#value(word, options);
  }

  #value(word: string, options: QueryStringOptions): Clause | undefined {
    this.#space();
    if (this.#at >= this.#text.length) throw this.#wrong(`nothing after ${word}:`);
    if (++this.#depth > DEPTH_MAX) throw this.#wrong(`more than ${DEPTH_MAX} fields within each other`);
    const fields = [{ field: options.context.fields.find(unescaped(word)), boost: 1 }];
    const clause = this.#unboosted({ ...options, fields, isNamed: true }, true);
    this.#depth--;
    return clause;
  }

  /** Takes a name with its colon, unless they begin an address. */
  #consoleField(): string | undefined {
    const from = this.#at;
    const word = this.#take(CONSOLE.word, false)?.[0] ?? '';
    this.#at = from;
    return parseNetwork(word) === undefined ? this.#take(CONSOLE.field, false)?.[1] : undefined;
  }

  #orAsText(
    clause: Clause | undefined,
    from: number,
    name: string,
    { asText, context }: QueryStringOptions,
  ): Clause | undefined {
    const term = this.#text.slice(from, this.#at);
    const isOwn = !context.fields.find(name).isContent || /^_exists_$|^_?(?:key|value|headers)\./.test(name);
    if (asText === undefined || isOwn || !/^[^\s"()*]+:\s*[^\s"()*<>[{\\]+$/.test(term)) return clause;
    return clause === undefined ? asText(term) : orElse(clause, asText(term));
  }

  #consoleWord(word: string, options: QueryStringOptions): Clause | undefined {
    if (/^[=!]==?$/.test(word) && options.isNamed !== true)
      throw this.#wrong(`${word} without the name of a field before it, or without one value after it`);
    // Punctuation between words, such as an arrow, is nothing that a record must have.
    const isSigns = !/[*]/.test(word) && options.context.analyzer.tokens(word).length === 0;
    if (isSigns && options.isNamed !== true) return undefined;
    if (options.asText !== undefined && options.isNamed !== true && endsWithinNumber(word))
      return anyOf([this.#word(word, options), options.asText(word)]);
    const readings = readingsOf(word);
    if (readings.length === 1) return this.#word(word, options);
    // Each is escaped again, except for its wildcards.
    return anyOf(readings.map((text) => this.#word(text.replaceAll('\\', '\\\\'), options)));
  }

  #phrase(written: string, options: QueryStringOptions): Clause | undefined {
    const { isConsole = false } = options.context;
    const isPrefix = isConsole && this.#take(/\*(?=[\s)]|$)/suy, false) !== undefined;
    const moves = this.#take(SLOP, false)?.[1];
    const slop = moves ? Number(moves) : options.slop;
    const texts = isConsole ? readingsOf(written) : [unescaped(written)];
    const phrases = texts.map((text) => multiMatch(options, isPrefix ? 'phrase_prefix' : 'phrase', text, { slop }));
    // The star may also be within the quotes, except for a value that is compared as a whole.
    const isOpen = isConsole && /[^\\\s]\*$/.test(written) && !options.fields[0]!.field.isKeyword;
    return anyOf([
      ...phrases,
      ...(isOpen ? texts : []).map((text) => multiMatch(options, 'phrase_prefix', text.slice(0, -1), { slop })),
    ]);
  }

  /** As in Elasticsearch, `>5` needs one field, so `total > 5` is words. */
  #isComparison({ isNamed, fields, context }: QueryStringOptions): boolean {
    this.#space();
    const hasOneField = fields.length === 1 && !fields[0]!.field.name.includes('*') && context.isConsole !== true;
    return (
      (isNamed ? /^[<>]/ : /^[<>]=?[^\s=]/).test(this.#text.slice(this.#at, this.#at + 3)) && (isNamed || hasOneField)
    );
  }

  #limits(
    options: QueryStringOptions,
  ): { readonly min?: RangeLimit | undefined; readonly max?: RangeLimit | undefined } | undefined {
    const range = this.#take(RANGE, false);
    if (range !== undefined) {
      const [, open, low = '*', high = '*', close] = range;
      return { min: limitOf(low, open === '['), max: limitOf(high, close === ']') };
    }
    if (/[[{]/.test(this.#text[this.#at] ?? '') && (options.isNamed || !options.context.isConsole))
      throw this.#wrong('a range that is not of the form [10 TO 20]');
    if (!this.#isComparison(options)) return undefined;
    const [, operator, value = ''] = this.#take(COMPARISON, false) ?? [];
    if (operator === undefined) return undefined;
    return { [operator.startsWith('>') ? 'min' : 'max']: limitOf(value, operator.endsWith('=')) };
  }

  #word(word: string, options: QueryStringOptions): Clause | undefined {
    const signs = word.replace(/\\./gsu, '_');
    if (word === '*')
      return options.fields.some(({ field }) => field.name === '*') ? everything() : inFields(options, existsClause);
    if (!/[*?]/.test(signs) || namesFields(options)) return this.#match(unescaped(word), options);
    if (/^[*?]/.test(signs) && !options.allowsLeadingWildcard)
      throw this.#wrong('a word that begins with * or ?, although [allow_leading_wildcard] is false');
    return typedPattern(options, word);
  }

  #match(text: string, options: QueryStringOptions): Clause | undefined {
    if (namesFields(options)) return existsClause(options.context.fields.need(text));
    return multiMatch(options, options.makesPhrases ? 'phrase' : options.type, text, { isAnd: options.isAnd });
  }

  #space(): void {
    while (/\s/.test(this.#text[this.#at] ?? '')) this.#at++;
  }

  #take(pattern: RegExp, skipsSpace = true): RegExpExecArray | undefined {
    if (skipsSpace) this.#space();
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text);
    if (found === null) return undefined;
    this.#at += found[0].length;
    return found;
  }

  #wrong(what: string): SearchError {
    return new SearchError(
      `cannot read [${this.#text}]: at character ${this.#at + 1} there is ${what}`,
      'query_shard_exception',
    );
  }
}

function anyOf(all: readonly (Clause | undefined)[]): Clause | undefined {
  const clauses = all.filter((clause) => clause !== undefined);
  return clauses.length === 0 ? undefined : bestOf(clauses);
}

/** After `_exists_:`, words are names of fields. */
function namesFields({ fields }: QueryStringOptions): boolean {
  return fields[0]?.field.asked === '_exists_';
}

function limitOf(text: string, isIncluded: boolean): RangeLimit | undefined {
  return text === '*' ? undefined : { value: unescaped(text.replace(/^"(.*)"$/s, '$1')), isIncluded };
}
