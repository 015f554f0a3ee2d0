// The operators that differ for PostgreSQL's clients. Their generated queries rely on them: a filter for a text with `_`
// is sent as LIKE '%a\_b%', which would silently match nothing, and Metabase reads nested fields with `#>>`.
// Those that begin with `@` stand for `#>>`, which the engine's parser lacks, and for `~`, which would match a whole text.

const LIKES = { '~~': 'like', '!~~': 'not_like', '~~*': 'ilike', '!~~*': 'not_ilike' };

const MACROS = [
  // A constant pattern without a backslash keeps the engine's faster forms.
  ...Object.entries(LIKES).map(([operator, name]) => [
    operator,
    `(a, b) as case when contains(b, '\\') then ${name}_escape(a, b, '\\') else system.main."${operator}"(a, b) end`,
  ]),
  ['@~', '(a, b) as regexp_matches(a, b), (bits) as ~bits'],
  ['@!~', '(a, b) as not regexp_matches(a, b)'],
  ['@~*', "(a, b) as regexp_matches(a, b, 'i')"],
  ['@!~*', "(a, b) as not regexp_matches(a, b, 'i')"],
  [
    '@>>',
    `(a, b) as json_extract_string(a::json, '/' || array_to_string(
      list_transform(b::varchar[], lambda step: replace(replace(step, '~', '~0'), '/', '~1')), '/'))`,
  ],
];

export function operatorsSql(isPostgres: boolean): string {
  return MACROS.map(([operator, body]) =>
    isPostgres ? `create or replace temp macro "${operator}"${body};` : `drop macro if exists temp."${operator}";`,
  ).join('\n');
}
