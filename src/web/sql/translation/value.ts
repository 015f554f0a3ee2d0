/** An expression of a query, in DuckDB's dialect. */
export interface Value {
  readonly sql: string;
  /** DuckDB's type. `unknown` for a string, null or parameter that takes its type from its place; empty if none is known. */
  readonly own: string;
  /** The text of a literal, or null for NULL. Undefined for other expressions. */
  readonly literal?: string | null | undefined;
  /** The index of a parameter whose type the client has left open. */
  readonly parameter?: number;
  /** Other forms of the value, which a dialect may use in place of `sql`. */
  readonly forms?: Forms | undefined;
}

export interface Forms {
  /** A numeric as text, with all its digits. */
  readonly digits?: string;
  /** A numeric is the quotient of these two, whose scales are fixed. */
  readonly quotient?: readonly [Value, Value];
  /** A jsonb before it is normalized. */
  readonly json?: string;
  /** The items of an array, or the fields of a row, that the query lists. */
  readonly items?: readonly Value[];
  readonly fields?: readonly Value[];
  /** The names of these fields, if the row is that of a table. */
  readonly names?: readonly string[];
  /** The list whose items a function returns as rows. */
  readonly rows?: string;
}

export const UNKNOWN = 'unknown';
export const ZONED = 'TIMESTAMP WITH TIME ZONE';
