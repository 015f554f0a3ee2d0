import { randomBytes } from 'node:crypto';
import type { DuckThread } from '../engine/duck-thread.ts';
import type { SyntaxNode } from '../engine/nodes.ts';
import { selectOf, serialized } from '../engine/syntax.ts';

/** Turns syntax trees into text. Parts that are text already stand in a tree as names, which are replaced afterwards. */
export class Printer {
  readonly #duck: DuckThread;
  /** Random, so that no text of the query can have it. */
  readonly #prefix = `chronik_${randomBytes(8).toString('hex')}_`;
  /** A name that stays in the printed text. */
  readonly mark = `${this.#prefix}mark`;
  readonly #texts: string[] = [];

  constructor(duck: DuckThread) {
    this.#duck = duck;
  }

  /** An expression that is printed as this text. */
  node(sql: string, alias = ''): SyntaxNode {
    return { class: 'COLUMN_REF', type: 'COLUMN_REF', alias, column_names: [this.#name(sql)] };
  }

  /** A table that is printed as this text, with the aliases of another. */
  table(sql: string, { alias, column_name_alias }: SyntaxNode): SyntaxNode {
    const table_name = this.#name(sql);
    return { type: 'BASE_TABLE', alias, table_name, column_name_alias, qualified_name: { path: [table_name] } };
  }

  #name(sql: string): string {
    return this.#prefix + (this.#texts.push(sql) - 1);
  }

  async statement(node: SyntaxNode): Promise<string> {
    const text = await this.#duck.print(serialized(node));
    return text.replaceAll(new RegExp(`${this.#prefix}(\\d+)`, 'g'), (_, index) => this.#texts[index]!);
  }

  async expression(node: SyntaxNode): Promise<string> {
    return (await this.statement(selectOf([{ ...node, alias: '' }]))).slice('SELECT '.length);
  }

  /** The text after FROM; empty if the node names no table. */
  async tables(from_table: SyntaxNode): Promise<string> {
    return (await this.statement({ ...selectOf([this.node('1')]), from_table })).slice('SELECT 1 FROM '.length);
  }

  /** A whole WITH clause. */
  async withClause(map: readonly SyntaxNode[]): Promise<string> {
    return (await this.statement({ ...selectOf([this.node('1')]), cte_map: { map } })).slice(0, -'SELECT 1'.length);
  }
}
