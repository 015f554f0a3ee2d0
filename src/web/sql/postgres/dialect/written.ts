import { childrenOf, functionName, type SyntaxNode } from '../../engine/nodes.ts';
import { tokensOf } from '../tokens.ts';
import { STAND_INS } from './spelling.ts';

/** A type as a cast names it. */
export interface WrittenType {
  /** PostgreSQL's own name, such as `int4` for `integer`. */
  readonly name: string;
  readonly modifiers: readonly number[];
  readonly isArray: boolean;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  smallint: 'int2',
  int: 'int4',
  integer: 'int4',
  bigint: 'int8',
  real: 'float4',
  float: 'float8',
  'double precision': 'float8',
  decimal: 'numeric',
  dec: 'numeric',
  boolean: 'bool',
  'character varying': 'varchar',
  'char varying': 'varchar',
  char: 'bpchar',
  character: 'bpchar',
  'bit varying': 'varbit',
  'timestamp without time zone': 'timestamp',
  'timestamp with time zone': 'timestamptz',
  'time without time zone': 'time',
  'time with time zone': 'timetz',
};
/** `float(p)` counts bits. */
const REAL_BITS = 24;
const OPERATORS = new Map(Object.entries(STAND_INS).map(([operator, standIn]) => [standIn, operator]));
/** The functions that the parser renames. */
const RENAMED: Readonly<Record<string, string>> = { count_star: 'count', trim: 'btrim' };

/** What the text of a query says, where its syntax tree does not. */
export class Written {
  readonly #bytes: Buffer;
  readonly #quoted: ReadonlySet<string>;

  constructor(sql: string) {
    this.#bytes = Buffer.from(sql);
    this.#quoted = new Set(tokensOf(sql).flatMap(({ kind, text }) => (kind === 'name' ? [text] : [])));
  }

  /** Empty for a node that the parser has added. */
  text(node: SyntaxNode): string {
    const start = Number(node['query_location']);
    return start < this.#bytes.length
      ? this.#bytes.toString('utf8', start, start + Number(node['query_location_length']))
      : '';
  }

  /** In characters. */
  position(node: SyntaxNode): number | undefined {
    return this.text(node) === '' ? undefined : this.#bytes.toString('utf8', 0, Number(node['query_location'])).length;
  }

  /** A name without quotes is in lower case. */
  name(name: string): string {
    return this.#quoted.has(name) ? name : name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
  }

  /** PostgreSQL's name for a function or an operator. */
  function(node: SyntaxNode): string {
    const name = functionName(node);
    const [word] =
      name === 'date_part' || name.startsWith('quantile_')
        ? (/^(extract|percentile_\w+)/i.exec(this.text(node)) ?? [])
        : [];
    return word?.toLowerCase() ?? OPERATORS.get(name) ?? RENAMED[name] ?? name;
  }

  #typeBefore(cast: SyntaxNode): string | undefined {
    return this.isDateCall(cast) ? 'date' : /^interval(?=\s*')/i.exec(this.text(cast))?.[0];
  }

  /** The parser turns the function `date` into a cast. */
  isDateCall(cast: SyntaxNode): boolean {
    const type = cast['type_expr'] as SyntaxNode;
    return String(type['type_name']).toUpperCase() === 'DATE' && this.text(type) === '';
  }

  /** The target of a cast; undefined if the parser has added the cast. */
  type(cast: SyntaxNode): WrittenType | undefined {
    const whole = cast['type_expr'] as SyntaxNode;
    const isArray = whole['type_name'] === 'list';
    const type = isArray ? childrenOf(whole)[0]! : whole;
    // `interval '1 day'` and `date(time)` have no position for their type.
    const text = (this.text(type) || this.#typeBefore(cast))?.toLowerCase();
    if (text === undefined) return undefined;
    const modifiers = /\(([\d\s,]+)\)/.exec(text)?.[1]?.split(',').map(Number) ?? [];
    const words = text
      .replaceAll(/\(.*\)|pg_catalog\.|"/gs, ' ')
      .trim()
      .replaceAll(/\s+/g, ' ');
    const name = words === 'float' && modifiers[0]! <= REAL_BITS ? 'float4' : (TYPE_NAMES[words] ?? words);
    return { name, modifiers: words === 'float' ? [] : modifiers, isArray };
  }
}
