/** Which charts suit the result of a query. */

interface Result {
  readonly query: string;
  readonly options?: { readonly time_zone: string };
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: readonly { readonly cells: readonly (string | null)[] }[];
}

export interface Series {
  readonly name: string;
  readonly values: readonly (number | null)[];
}

const NUMBER = /^(U?(TINY|SMALL|BIG|HUGE)?INT(EGER)?|DOUBLE|FLOAT|DECIMAL\b.*)$/;
const TIME = /^(TIMESTAMP|DATE)/;
const SERIES_MAX = 6;
/** Maximum ratio between lines on one axis; a smaller line would look flat. */
const SCALE_RATIO_MAX = 10;
const BARS_MAX = 30;
const LABEL_COLUMNS_MAX = 2;
/** Names of numeric columns that are identifiers, not measures. */
const IDENTIFIER = /^(_offset|_?partition|id)$|_id$|[a-z]Id$/;
/** The usual aggregate functions of DuckDB. */
const AGGREGATE =
  /^(?:count(?:_?if|_star)?|f?sum|kahan_sum|f?avg|mean|geomean|weighted_avg|min|max|median|mode|mad|product|first|last|any_value|corr|entropy|skewness|variance|arg_?m(?:in|ax)|m(?:in|ax)_by|(?:approx|quantile|percentile|stddev|kurtosis)\w*|(?:var|covar|regr)_\w+)$/;

export function isNumberType(type: string): boolean {
  return NUMBER.test(type);
}

export function isTimeType(type: string): boolean {
  return TIME.test(type);
}

interface TimeCharts {
  readonly times: readonly number[];
  /** The series of each chart. */
  readonly charts: readonly (readonly Series[])[];
  /** The column that all series show, if there is one series for each category. */
  readonly measure: string | undefined;
}

/**
 * Line charts for a result with a time and numbers in each row; undefined for other results. With one text column too,
 * as in `group by time, status`, each text value gets a line.
 */
export function timeCharts(result: Result): TimeCharts | undefined {
  const { columns, rows } = result;
  const time = columns.findIndex(({ type }) => isTimeType(type));
  const numbers = measuresOf(result);
  const texts = columns.flatMap((_, index) => (index !== time && !numbers.includes(index) ? index : []));
  if (time < 0 || numbers.length === 0 || texts.length > 1 || rows.length < 2) return undefined;
  if (texts.length === 1 && numbers.length > 1) return undefined;
  const values = new Map<number, Map<string, number | null>>();
  const names = new Set<string>();
  for (const { cells } of rows) {
    const at = cells[time] === null ? Number.NaN : timeOf(cells[time]!, result);
    if (Number.isNaN(at)) continue;
    const row = values.get(at) ?? new Map<string, number | null>();
    values.set(at, row);
    for (const index of numbers) {
      const name = texts.length === 1 ? (cells[texts[0]!] ?? 'NULL') : columns[index]!.name;
      names.add(name);
      row.set(name, numberOf(cells[index]));
    }
  }
  // Times that repeat without a text that tells them apart are no series.
  if (values.size < 2 || names.size > SERIES_MAX || (texts.length === 0 && values.size < rows.length)) return undefined;
  const times = [...values.keys()].sort((a, b) => a - b);
  const series = [...names].map((name) => ({ name, values: times.map((at) => values.get(at)!.get(name) ?? null) }));
  // The categories of one column share a chart, for comparison.
  if (texts.length === 1) return { times, charts: [series], measure: columns[numbers[0]!]!.name };
  return { times, charts: byScale(series), measure: undefined };
}

/** In a query with a zone, which is that of the browser, a date means local midnight. */
function timeOf(text: string, { options }: Result): number {
  const isLocalDate = (options?.time_zone ?? 'UTC') !== 'UTC' && !text.includes('T');
  return Date.parse(isLocalDate ? `${text}T00:00` : text);
}

/** Series share an axis only if they are of a similar size. */
function byScale(all: readonly Series[]): Series[][] {
  const sizeOf = ({ values }: Series): number =>
    values.reduce<number>((max, each) => Math.max(max, Math.abs(each ?? 0)), 0);
  const charts: Series[][] = [];
  for (const series of all) {
    const fitting = charts.find((others) => {
      const sizes = [...others, series].map(sizeOf);
      return Math.max(...sizes) <= SCALE_RATIO_MAX * Math.min(...sizes);
    });
    if (fitting === undefined) charts.push([series]);
    else fitting.push(series);
  }
  return charts;
}

interface Categories {
  /** The columns that the labels come from. */
  readonly by: string;
  readonly labels: readonly string[];
  /** Each series has its own chart. */
  readonly series: readonly Series[];
}

/** Bars for the first rows, if each has its own label and numbers. Undefined for other results. */
export function categories(result: Result): Categories | undefined {
  const { columns, rows } = result;
  if (rows.length < 2 || columns.some(({ type }) => isTimeType(type))) return undefined;
  const numbers = measuresOf(result);
  const texts = columns.flatMap((_, index) => (numbers.includes(index) ? [] : index));
  if (numbers.length === 0 || numbers.length > SERIES_MAX || texts.length === 0 || texts.length > LABEL_COLUMNS_MAX)
    return undefined;
  const labels = rows.map(({ cells }) => texts.map((index) => cells[index] ?? 'NULL').join(', '));
  if (new Set(labels).size < labels.length) return undefined;
  return {
    by: texts.map((index) => columns[index]!.name).join(', '),
    labels: labels.slice(0, BARS_MAX),
    series: numbers.map((index) => ({
      name: columns[index]!.name,
      values: rows.slice(0, BARS_MAX).map(({ cells }) => numberOf(cells[index])),
    })),
  };
}

/** Numbers that the rows are grouped by, as in `select status_code, count(*) … group by 1`, are labels. */
function measuresOf({ query, columns }: Result): number[] {
  const grouped = groupedBy(query, columns.length);
  return columns.flatMap(({ type, name }, index) => {
    const isLabel =
      IDENTIFIER.test(name) || grouped.includes(String(index + 1)) || grouped.includes(name.toLowerCase());
    return isNumberType(type) && !isLabel ? index : [];
  });
}

/** The positions and names in the outermost GROUP BY, in lower case. */
function groupedBy(query: string, columnCount: number): string[] {
  let outer = query.toLowerCase().replace(/'[^']*'|--.*|\/\*[\s\S]*?\*\//g, ' ');
  // Each parenthesized part becomes one character: # if it holds an aggregate, and ? otherwise.
  while (/\([^()]*\)/.test(outer))
    outer = outer.replace(/(?:\b(\w+)\s*)?\(([^()]*)\)/g, (_, name = '', inner: string) => {
      return `${name} ${AGGREGATE.test(name) || inner.includes('#') ? '#' : '?'} `;
    });
  const [, list = ''] =
    /\bgroup\s+by\b(.*?)(?:\b(?:having|window|qualify|order\s+by|limit|union)\b|;|$)/s.exec(outer) ?? [];
  if (list.trim() === 'all') {
    const items =
      /\bselect\b(.*?)\b(?:from|where|group\s+by)\b/s.exec(outer)?.[1]?.replace(/,\s*$/, '').split(',') ?? [];
    return items.length === columnCount ? items.flatMap((item, at) => (item.includes('#') ? [] : String(at + 1))) : [];
  }
  return list.split(',').map((item) => item.trim().replace(/^(?:\w+\.)+|"/g, ''));
}

/** Infinity and NaN cannot be drawn. */
function numberOf(text: string | null | undefined): number | null {
  const value = Number(text ?? Number.NaN);
  return Number.isFinite(value) ? value : null;
}
