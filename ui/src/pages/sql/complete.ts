const KEYWORDS =
  'SELECT FROM WHERE GROUP BY ORDER BY LIMIT OFFSET JOIN LEFT JOIN USING ON AND OR NOT IN IS NULL LIKE ILIKE BETWEEN AS DISTINCT HAVING QUALIFY WITH CASE WHEN THEN ELSE END INTERVAL DESC ASC UNION ALL DESCRIBE SUMMARIZE EXPLAIN OVER PARTITION BY'
    .split(' ')
    .filter((word, index, all) => all.indexOf(word) === index);
const FUNCTIONS =
  'count sum avg min max median quantile_cont time_bucket date_trunc now row_number lag lead first last arg_max arg_min approx_count_distinct string_agg list coalesce round length lower upper regexp_matches json_extract_string decode_utf8 epoch_ms'.split(
    ' ',
  );
const SHOWN_MAX = 8;

export interface TableColumn {
  readonly name: string;
  readonly data_type: string;
}

export interface Completion {
  readonly text: string;
  readonly kind: 'column' | 'table' | 'function' | 'keyword';
}

/** The word that ends at the cursor. */
export function wordBefore(text: string, cursor: number): string {
  return /[\w."]*$/.exec(text.slice(0, cursor))![0];
}

/** The columns of the tables that a query names. */
export type UsedTables = ReadonlyMap<string, readonly TableColumn[]>;

/** A name as a query needs it: in quotes unless it is a plain word. */
export function asName(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}

const plain = (name: string): string => name.toLowerCase().replaceAll('"', '');

/** Completions for the word at the cursor, most likely first. Each replaces the whole word. */
export function completions(
  word: string,
  query: string,
  tables: readonly string[],
  used: UsedTables,
): readonly Completion[] {
  const typed = plain(word);
  if (typed === '') return [];
  const isUpper = word.length > 1 && word === word.toUpperCase() && /[A-Z]/.test(word);
  const prefix = /^(?:(?:\w+|"[^"]*")\.)*/.exec(word)![0];
  // Every topic has the table of its current records, whether it is listed or not.
  const current = typed.includes('__') ? tables.flatMap((name) => (/^\w+$/.test(name) ? `${name}__current` : [])) : [];
  const all: Completion[] = [
    ...columnsAfter(prefix, query, used).map(({ name }) => ({ text: prefix + asName(name), kind: 'column' as const })),
    ...[...tables, ...current.filter((name) => !name.endsWith('__current__current'))].map((text) => ({
      text,
      kind: 'table' as const,
    })),
    ...KEYWORDS.map((text) => ({ text: isUpper ? text : text.toLowerCase(), kind: 'keyword' as const })),
    ...FUNCTIONS.map((text) => ({ text, kind: 'function' as const })),
  ];
  const found = all.filter(({ text }) => plain(text).startsWith(typed) && plain(text) !== typed);
  return [...new Map(found.map((each) => [each.text, each])).values()].slice(0, SHOWN_MAX);
}

/** What may follow a prefix such as `o.customer.`: the columns of a table or its alias, or the fields of a struct. */
function columnsAfter(prefix: string, query: string, used: UsedTables): readonly TableColumn[] {
  const path = (prefix.match(/\w+|"[^"]*"/g) ?? []).map(plain);
  const words = (query.match(/"[^"]*"|[\w.]+|\S/g) ?? []).map(plain).filter((each) => each !== 'as');
  const aliased = words.filter((_, at) => words[at + 1] === path[0]);
  const table = [...used.keys()].find((name) => path.length > 0 && [path[0], ...aliased].includes(plain(name)));
  let columns = table === undefined ? [...used.values()].flat() : used.get(table)!;
  for (const part of path.slice(table === undefined ? 0 : 1))
    columns = fieldsOf(columns.find(({ name }) => plain(name) === part)?.data_type ?? '');
  return columns;
}

/** The fields of a type such as `STRUCT(id BIGINT, "name" VARCHAR)`; none for other types. */
function fieldsOf(type: string): TableColumn[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of (/^STRUCT\((.*)\)$/s.exec(type)?.[1] ?? '').matchAll(/"[^"]*"|[^"(),]+|./g)) {
    depth += token === '(' ? 1 : token === ')' ? -1 : 0;
    if (token === ',' && depth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  return parts.flatMap((part) => {
    const [, quoted, bare, data_type] = /^ *(?:"((?:[^"]|"")*)"|(\S+)) (.+)$/s.exec(part) ?? [];
    return data_type === undefined ? [] : { name: bare ?? quoted!.replaceAll('""', '"'), data_type };
  });
}
