import { DuckError } from '../engine/duck-thread.ts';
import { identifier } from '../engine/typed-values.ts';
import type { Value } from './value.ts';

type Columns = readonly (readonly [name: string, type: string])[];

/** Returns the names and types of a query's columns. Throws DuckError. */
export type Describe = (query: string) => Promise<Columns>;

/** What names mean at one place of a query. The engine resolves them, in a query that has only the tables around it. */
export class Scope {
  /** The items of the select list so far, by their names in lower case. */
  readonly aliases = new Map<string, Value>();
  /** The SQL of the expressions that the rows are grouped by. */
  readonly groupKeys = new Set<string>();
  /** The parameters of the lambdas around the current expression, by their names in lower case. */
  variables: ReadonlyMap<string, string> = new Map();
  readonly #describe: Describe;
  readonly #from: string;
  readonly #types = new Map<string, string>();

  constructor(describe: Describe, from = '') {
    this.#describe = describe;
    this.#from = from;
  }

  /** The scope of an inner query, which also sees these tables. */
  inner(from: string): Scope {
    if (this.#from === '') return new Scope(this.#describe, from);
    const lateral = (query: string): string => `select chronik_inner.* from ${this.#from}, (${query}) as chronik_inner`;
    return new Scope((query) => this.#describe(lateral(query)), from);
  }

  /** The scope of an inner query that has this WITH clause. */
  with(clause: string): Scope {
    const describe = this.inner('').#describe;
    return new Scope((query) => describe(`${clause} select * from (${query})`));
  }

  /** Finds the types of several columns at once. Throws DuckError. */
  async learn(expressions: readonly string[]): Promise<void> {
    const missing = [...new Set(expressions)].filter((each) => !this.#types.has(each));
    if (missing.length === 0) return;
    const items = missing.map((each, at) => `${each} as chronik_${at}`).join(', ');
    const types = await this.#select(items);
    for (const [at, each] of missing.entries()) this.#types.set(each, types[at]![1]);
  }

  /** The columns of a table; undefined if the name is that of a column, or of no table. */
  async fieldsOfTable(name: string): Promise<Columns | undefined> {
    const hasName = (columns: Columns): boolean =>
      columns.some(([each]) => identifier(each).toLowerCase() === name.toLowerCase());
    try {
      if (!(await this.typeOf(name)).startsWith('STRUCT') || (this.#from !== '' && hasName(await this.#select('*'))))
        return undefined;
      return await this.#select(`unnest(${name})`);
    } catch (error) {
      if (error instanceof DuckError) return undefined;
      throw error;
    }
  }

  #select(items: string): Promise<Columns> {
    return this.#describe(`select ${items}${this.#from === '' ? '' : ` from ${this.#from}`}`);
  }

  async typeOf(expression: string): Promise<string> {
    await this.learn([expression]);
    return this.#types.get(expression)!;
  }
}
