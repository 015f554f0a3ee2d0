const KEYWORDS =
  'SELECT FROM WHERE GROUP BY ORDER BY LIMIT OFFSET JOIN LEFT JOIN USING ON AND OR NOT IN IS NULL LIKE ILIKE BETWEEN AS DISTINCT HAVING QUALIFY WITH CASE WHEN THEN ELSE END INTERVAL DESC ASC UNION ALL DESCRIBE SUMMARIZE EXPLAIN OVER PARTITION BY'
    .split(' ')
    .filter((word, index, all) => all.indexOf(word) === index);
const FUNCTIONS =
  'count sum avg min max median quantile_cont time_bucket date_trunc now row_number lag lead first last arg_max arg_min approx_count_distinct string_agg list coalesce round length lower upper regexp_matches json_extract_string decode_utf8 epoch_ms'.split(
    ' ',
  );
const SHOWN_MAX = 8;

export interface Completion {
  readonly text: string;
  readonly kind: 'column' | 'table' | 'function' | 'keyword';
}

/** The word that ends at the cursor. */
export function wordBefore(text: string, cursor: number): string {
  return /[\w."]*$/.exec(text.slice(0, cursor))![0];
}

/** Completions for the word at the cursor, most likely first. */
export function completions(
  word: string,
  tables: readonly string[],
  columns: readonly string[],
): readonly Completion[] {
  const typed = word
    .toLowerCase()
    .replace(/^.*\.(?!$)/, (prefix) => (tables.some((each) => each.startsWith(prefix)) ? prefix : ''));
  if (typed.replaceAll('"', '').length < 1) return [];
  const isUpper = word.length > 1 && word === word.toUpperCase() && /[A-Z]/.test(word);
  const all: Completion[] = [
    ...columns.map((text) => ({ text, kind: 'column' as const })),
    ...tables.map((text) => ({ text, kind: 'table' as const })),
    ...KEYWORDS.map((text) => ({ text: isUpper ? text : text.toLowerCase(), kind: 'keyword' as const })),
    ...FUNCTIONS.map((text) => ({ text, kind: 'function' as const })),
  ];
  const plain = typed.replaceAll('"', '');
  const found = all.filter(({ text }) => {
    const candidate = text.toLowerCase().replaceAll('"', '');
    return candidate.startsWith(plain) && candidate !== plain;
  });
  return [...new Map(found.map((each) => [each.text, each])).values()].slice(0, SHOWN_MAX);
}
