import { SqlError, stateError, type Token } from '../sql/index.ts';

const PARAMETERS_MAX = 65_535;

export interface Query {
  readonly kind: 'query';
  readonly sql: string;
  /** Where it begins in the text that the client has sent. */
  readonly start: number;
  /** The highest number of a parameter. */
  readonly parameterCount: number;
}

/** The tokens of one statement, which are read from the left. */
export class Words {
  readonly #sql: string;
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(sql: string, tokens: readonly Token[]) {
    this.#sql = sql;
    this.#tokens = tokens;
  }

  /** The next keyword or sign. Empty at the end. */
  get next(): string {
    return this.#keywordAt(this.#at);
  }

  /** Moves past the first of these phrases that follows. */
  skip(...phrases: readonly string[]): boolean {
    const follows = (phrase: readonly string[]): boolean =>
      phrase.every((word, at) => this.#keywordAt(this.#at + at) === word);
    const found = phrases.map((phrase) => phrase.split(' ')).find(follows);
    this.#at += found?.length ?? 0;
    return found !== undefined;
  }

  name(): string {
    const token = this.#tokens[this.#at];
    if (token?.kind !== 'word' && token?.kind !== 'name') throw this.mistake();
    this.#at++;
    return token.text;
  }

  number(): number | undefined {
    const token = this.#tokens[this.#at];
    return token?.kind === 'number' ? Number.parseInt(this.#tokens[this.#at++]!.text, 10) : undefined;
  }

  rest(): readonly Token[] {
    const rest = this.#tokens.slice(this.#at);
    this.#at = this.#tokens.length;
    return rest;
  }

  /** The next token, whatever it is. */
  any(): string {
    if (this.#at >= this.#tokens.length) throw this.mistake();
    return this.#tokens[this.#at++]!.text;
  }

  /** What stands in the parentheses that follow. */
  enclosed(): Words {
    const start = this.#at + 1;
    let depth = 0;
    do {
      depth += Number(this.next === '(') - Number(this.next === ')');
      this.any();
    } while (depth > 0);
    return new Words(this.#sql, this.#tokens.slice(start, this.#at - 1));
  }

  /** The rest, as a query. */
  query(moves = true): Query {
    const { start } = this.#tokens[this.#at]!;
    const numbers = this.#tokens.flatMap(({ kind, text }) => (kind === 'parameter' ? Number(text) : []));
    const invalid = numbers.find((number) => number < 1 || number > PARAMETERS_MAX);
    if (invalid !== undefined) throw stateError('42P02', `there is no parameter $${invalid}`);
    if (moves) this.rest();
    const parameterCount = numbers.reduce((highest, number) => Math.max(highest, number), 0);
    return { kind: 'query', sql: this.#sql.slice(start, this.#tokens.at(-1)!.end), start, parameterCount };
  }

  mistake(): Error {
    const token = this.#tokens[this.#at];
    const place = token === undefined ? 'the end of the statement' : `"${this.#sql.slice(token.start, token.end)}"`;
    const hint = this.#at === 0 ? 'begin with SELECT, FROM, WITH, DESCRIBE, SUMMARIZE or EXPLAIN' : undefined;
    const position = token?.start ?? this.#tokens.at(-1)?.end;
    return new SqlError({
      status: 400,
      type: 'QueryError',
      sqlState: '42601',
      message: `syntax error or unsupported statement at ${place}`,
      hint,
      position,
    });
  }

  #keywordAt(index: number): string {
    const token = this.#tokens[index];
    return token === undefined ? '' : token.kind === 'word' || token.kind === 'sign' ? token.text : '?';
  }
}
