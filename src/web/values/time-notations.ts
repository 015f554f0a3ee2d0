// The notations of dates besides the complete ones of ISO 8601. `dates.ts` reads them for search, Iceberg tables and
// the types of SQL. The patterns are valid in DuckDB too, which converts the values of a query.

export type DatePart = 'year' | 'month' | 'day' | 'hour' | 'minute' | 'second' | 'fraction' | 'offset';

interface Notation {
  readonly pattern: RegExp;
  /** The meaning of each group. A month is a number, or one of `MONTHS`. */
  readonly parts: readonly DatePart[];
}

export const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

export const NOTATIONS: readonly Notation[] = [
  // Elasticsearch also takes a year, a month, a day or an hour alone, and times without colons.
  {
    pattern:
      /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?)?\s?(Z|[+-]\d\d(?::?\d\d)?)?)?)?)?$/,
    parts: ['year', 'month', 'day', 'hour', 'minute', 'second', 'fraction', 'offset'],
  },
  {
    pattern: /^(\d{4})\/(\d\d)\/(\d\d)(?: (\d\d):(\d\d):(\d\d))?$/,
    parts: ['year', 'month', 'day', 'hour', 'minute', 'second'],
  },
  // The Common Log Format of nginx and Apache.
  {
    pattern: /^(\d\d)\/([A-Z][a-z]{2})\/(\d{4}):(\d\d):(\d\d):(\d\d)(?:\.(\d{1,3}))?(?: ([+-]\d{4}))?$/,
    parts: ['day', 'month', 'year', 'hour', 'minute', 'second', 'fraction', 'offset'],
  },
];
