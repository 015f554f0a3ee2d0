// The operators that differ for PostgreSQL's clients. Their generated queries rely on them: a filter for a text with `_`
// is sent as LIKE '%a\_b%', which would silently match nothing, and Metabase reads nested fields with `#>>`.

/** The engine's parser takes no operator with `#`, so this one of the same length stands for `#>>`. */
export const PATH_OPERATOR = '@>>';

const LIKES = { '~~': 'like', '!~~': 'not_like', '~~*': 'ilike', '!~~*': 'not_ilike' };

const MACROS = [
  // A constant pattern without a backslash keeps the engine's faster forms.
  ...Object.entries(LIKES).map(([operator, name]) => [
    operator,
    `case when contains(b, '\\') then ${name}_escape(a, b, '\\') else system.main."${operator}"(a, b) end`,
  ]),
  [
    PATH_OPERATOR,
    `json_extract_string(a::json, '/' || array_to_string(
      list_transform(b::varchar[], lambda step: replace(replace(step, '~', '~0'), '/', '~1')), '/'))`,
  ],
];

export function operatorsSql(isPostgres: boolean): string {
  return MACROS.map(([operator, body]) =>
    isPostgres
      ? `create or replace temp macro "${operator}"(a, b) as ${body};`
      : `drop macro if exists temp."${operator}";`,
  ).join('\n');
}
