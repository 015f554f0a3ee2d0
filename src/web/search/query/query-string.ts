import { type Field, findField } from '../document/field.ts';
import { askedWords } from '../document/values.ts';
import { SearchError } from '../request/search-error.ts';
import { boosted, type Clause, everything } from './clause.ts';
import { allOf, atLeast, bestOf, boolClause, minimumOf } from './combine.ts';
import { existsClause, idsClause, prefixClause, termClause, wildcardClause } from './exact.ts';
import type { BoostedField } from './multi-match.ts';
import { type RangeLimit, rangeClause } from './range.ts';
import { AUTO, fixedEdits, similarClauses } from './similar.ts';
import { phraseClause } from './text.ts';

export interface QueryStringOptions {
  readonly fields: readonly BoostedField[];
  /** Words without an operator between them must all match. */
  readonly isAnd: boolean;
  readonly minimum: string | undefined;
  readonly context: { readonly nowMs: number };
}

const DEPTH_MAX = 32;
const CLAUSES_MAX = 1_024;
/** What ends a word, unless a backslash is before it. */
const WORD = /(?:\\.|[^\s()[\]{}":^~\\])+/suy;
const QUOTED = /"((?:\\.|[^"\\])*)"/suy;
const RANGE = /([[{])\s*("[^"]*"|\S+)\s+TO\s+("[^"]*"|[^\s\]}]+)\s*([\]}])/suy;
const COMPARISON = /(>=|<=|>|<)\s*("[^"]*"|[^\s()]+)/suy;
/** After a word: similar ones match too. */
const SIMILAR = /~([012](?![\w.]))?/suy;
const BOOST = /\^(\d+(?:\.\d+)?)/suy;

type Role = 'must' | 'should' | 'mustNot';

/** The language of Lucene: `status:failed AND (berlin OR "new york") -customer.name:a* amount:[10 TO 20]`. Throws SearchError. */
export function queryString(text: string, options: QueryStringOptions): Clause {
  return new Parser(text, options).parse();
}

class Parser {
  readonly #text: string;
  readonly #options: QueryStringOptions;
  #at = 0;
  #depth = 0;
  #count = 0;

  constructor(text: string, options: QueryStringOptions) {
    this.#text = text;
    this.#options = options;
  }

  parse(): Clause {
    const clause = this.#list(this.#options.fields, this.#options.minimum);
    if (this.#at < this.#text.length) throw this.#wrong('a closing bracket without an opening one');
    return clause;
  }

  #list(fields: readonly BoostedField[], minimum?: string): Clause {
    if (++this.#depth > DEPTH_MAX) throw this.#wrong(`more than ${DEPTH_MAX} brackets within each other`);
    const found: { role: Role; readonly clause: Clause }[] = [];
    for (;;) {
      const operator = this.#take(/(?:AND|OR|&&|\|\|)(?=[\s("]|$)/suy)?.[0];
      this.#space();
      if (this.#at >= this.#text.length || this.#text[this.#at] === ')') {
        if (operator !== undefined) throw this.#wrong(`nothing after ${operator}`);
        break;
      }
      const isAnd = operator === 'AND' || operator === '&&';
      const isOr = operator === 'OR' || operator === '||';
      const sign = this.#take(/(?:NOT(?=[\s("])|[!+-](?=\S))/suy)?.[0];
      const clause = this.#clause(fields);
      const before = found.at(-1);
      if (before !== undefined && before.role !== 'mustNot') {
        if (isAnd) before.role = 'must';
        else if (isOr && this.#options.isAnd) before.role = 'should';
      }
      const isRequired = sign === '+' || (this.#options.isAnd ? !isOr : isAnd);
      const isExcluded = sign !== undefined && sign !== '+';
      found.push({ role: isExcluded ? 'mustNot' : isRequired ? 'must' : 'should', clause });
      if (++this.#count > CLAUSES_MAX) throw this.#wrong(`more than ${CLAUSES_MAX} words`);
    }
    this.#depth--;
    const of = (role: Role): readonly Clause[] =>
      found.filter((each) => each.role === role).map(({ clause }) => clause);
    const [must, should, mustNot] = [of('must'), of('should'), of('mustNot')];
    const usual = must.length === 0 && should.length > 0 ? 1 : 0;
    const shouldMin = minimum === undefined ? usual : Math.max(usual, minimumOf(minimum, should.length));
    return boolClause({ must, filter: [], should, mustNot, shouldMin });
  }

  #clause(fields: readonly BoostedField[]): Clause {
    this.#space();
    const clause = this.#unboosted(fields);
    const boost = this.#take(BOOST, false);
    if (this.#text[this.#at] === '~') throw this.#wrong('~ after something else than a word');
    return boost === undefined ? clause : boosted(clause, Number(boost[1]));
  }

  #unboosted(fields: readonly BoostedField[]): Clause {
    if (this.#take(/\(/suy) !== undefined) {
      const clause = this.#list(fields);
      if (this.#take(/\)/suy, false) === undefined) throw this.#wrong('a bracket that is not closed');
      return clause;
    }
    const quoted = this.#take(QUOTED, false);
    if (quoted !== undefined) {
      const words = askedWords(unescaped(quoted[1]!));
      return inFields(fields, (field) => phraseClause(field, words));
    }
    const from = this.#at;
    const word = this.#take(WORD, false)?.[0];
    if (word === undefined)
      throw this.#wrong(`${this.#text[this.#at]} where a word should be; put it in quotes to look for it`);
    const similar = this.#take(SIMILAR, false);
    if (similar !== undefined) {
      const fuzziness = similar[1] === undefined ? AUTO : fixedEdits(Number(similar[1]));
      return inFields(fields, (field) => allOf(similarClauses(field, unescaped(word), fuzziness)));
    }
    if (this.#text[this.#at] !== ':') return wordIn(fields, word);
    // An address or a time rather than the name of a field.
    if (/^\d/.test(word) || this.#text.startsWith('://', this.#at)) {
      const more = this.#take(/\S*/suy, false)![0];
      return wordIn(
        fields,
        (word + more).replace(/[)]+$/, (end) => this.#back(end)),
      );
    }
    this.#at++;
    this.#space();
    if (this.#at >= this.#text.length) throw this.#wrong(`nothing after ${this.#text.slice(from)}`);
    return this.#inField(unescaped(word));
  }

  #inField(name: string): Clause {
    const { context } = this.#options;
    if (name === '_exists_') return existsClause(findField(unescaped(this.#take(WORD, false)?.[0] ?? '*')));
    if (name === '_id')
      return idsClause([unescaped(this.#take(/"([^"]*)"|[^\s()]+/suy, false)?.[0].replaceAll('"', '') ?? '')]);
    const field = findField(name);
    const range = this.#take(RANGE, false);
    if (range !== undefined) {
      const [, open, low = '*', high = '*', close] = range;
      const limits = { min: limitOf(low, open === '['), max: limitOf(high, close === ']') };
      return rangeClause(field, { ...limits, nowMs: context.nowMs });
    }
    const comparison = this.#take(COMPARISON, false);
    if (comparison !== undefined) {
      const [, operator = '', value = ''] = comparison;
      const limit = limitOf(value, operator.endsWith('='));
      return rangeClause(field, { [operator.startsWith('>') ? 'min' : 'max']: limit, nowMs: context.nowMs });
    }
    if (/[[{]/.test(this.#text[this.#at]!)) throw this.#wrong('a range that is not of the form [10 TO 20]');
    return this.#clause([{ field, boost: 1 }]);
  }

  #back(end: string): string {
    this.#at -= end.length;
    return '';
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

/** Words between which `+` is and, `|` is or; `-` excludes. Anything that makes no sense is taken as text. */
export function simpleQueryString(text: string, { fields, isAnd, minimum }: QueryStringOptions): Clause {
  const tokens = text.match(/"[^"]*"|[()|]|[+-](?=\S)|\+|[^\s()|"]+/gu) ?? [];
  let at = 0;
  const list = (depth: number): Clause => {
    let alternatives: Clause[] = [];
    const all: Clause[][] = [alternatives];
    let isOr = !isAnd;
    let isFirst = true;
    while (at < tokens.length) {
      const token = tokens[at++]!;
      if (token === ')') break;
      if (token === '|') isOr = true;
      else if (token === '+') isOr = false;
      else {
        const clause = one(token, depth);
        if (!isOr && !isFirst) {
          alternatives = [];
          all.push(alternatives);
        }
        alternatives.push(clause);
        isOr = !isAnd;
        isFirst = false;
      }
    }
    const groups = all.filter(({ length }) => length > 0);
    const min = minimum === undefined || groups.length !== 1 ? 1 : Math.max(1, minimumOf(minimum, groups[0]!.length));
    return boolClause({
      must: groups.map((group) => atLeast(group, min)),
      filter: [],
      should: [],
      mustNot: [],
      shouldMin: 0,
    });
  };
  const one = (token: string, depth: number): Clause => {
    if (token === '-' && at < tokens.length) {
      const mustNot = [one(tokens[at++]!, depth)];
      return boolClause({ must: [], filter: [], should: [], mustNot, shouldMin: 0 });
    }
    if (token === '(' && depth < DEPTH_MAX) return list(depth + 1);
    const words = askedWords(token);
    const isPrefix = token.endsWith('*') && !token.startsWith('"');
    return inFields(fields, (field) => phraseClause(field, words, isPrefix));
  };
  return list(0);
}

function inFields(fields: readonly BoostedField[], make: (field: Field) => Clause): Clause {
  return bestOf(fields.map(({ field, boost }) => boosted(make(field), boost)));
}

function wordIn(fields: readonly BoostedField[], word: string): Clause {
  if (/^\/.+\/$/.test(word))
    throw new SearchError(
      `[${word}] is a regular expression, which is not supported: use * and ?, or put it in quotes`,
    );
  const text = unescaped(word);
  const isPattern = /(?<!\\)[*?]/.test(word);
  return inFields(fields, (field) => {
    if (word === '*') return field.name === '*' ? everything() : existsClause(field);
    if (!isPattern) {
      const isPlace = field.place !== undefined || (field.name !== '*' && Number.isFinite(Number(text)));
      return isPlace || field.isKeyword ? termClause(field, [text]) : phraseClause(field, askedWords(text));
    }
    const isPrefix = /^[^*?]+\*$/.test(word) && !word.endsWith('\\*');
    return isPrefix
      ? prefixClause(field, text.slice(0, -1).toLowerCase(), true)
      : wildcardClause(field, word.toLowerCase(), true);
  });
}

function limitOf(text: string, isIncluded: boolean): RangeLimit | undefined {
  return text === '*' ? undefined : { value: unescaped(text.replace(/^"(.*)"$/s, '$1')), isIncluded };
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/gsu, '$1');
}
