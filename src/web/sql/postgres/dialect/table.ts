// Every function and operator whose name both PostgreSQL and DuckDB have, and those of PostgreSQL that tools generate.
// A call that fits no signature is none that PostgreSQL accepts, and has DuckDB's meaning. Casts are in casts.ts.
// test/web/postgres/dialect.long.ts compares each row with PostgreSQL, and finds the signatures that are missing.
import { ELAPSED } from '../../translation/elapsed-time.ts';
import { computed } from '../computed/index.ts';
import { EQUAL, REFUSED, type Row, signaturesOf } from './rules.ts';
import * as rule from './translations.ts';
import { list, strict } from './translations.ts';

const NUMBERS: readonly Row[] = [
  ['+ - *', 'I, I -> I; F, F -> F; float4, float8 -> float8; float8, float4 -> float8', EQUAL],
  ['/', 'F, F -> F; float4, float8 -> float8; float8, float4 -> float8', EQUAL],
  ['/', 'I, I -> I', '$1 // $2'],
  ['% mod', 'I, I -> I', '$1 % $2'],
  ['+ - * / % mod', 'numeric, numeric -> numeric', rule.arithmetic],
  [
    'div',
    'numeric, numeric -> numeric',
    ([a, b], { casts: { numerics } }) => numerics.rounded('trunc', numerics.arithmetic('/', a!, b!)),
  ],
  ['+', 'I -> I; F -> F; numeric -> numeric', ([value]) => value!],
  ['- abs @', 'I -> I; F -> F', EQUAL],
  [
    '- abs @',
    'numeric -> numeric',
    ([value], { name, casts }) => casts.numerics.signed(name === '-' ? name : 'abs', value!),
  ],
  ['& |', 'I, I -> I', EQUAL],
  ['#', 'I, I -> I', 'xor($1, $2)'],
  ['~', 'I -> I', EQUAL],
  ['<< >>', 'int4, int4 -> int4', (_, { name }) => `$1 ${name} ($2 & 31)`],
  ['<< >>', 'int8, int4 -> int8', (_, { name }) => `$1 ${name} ($2 & 63)`],
  ['<< >>', 'int2, int4 -> int2', REFUSED],
  ['ceil ceiling floor trunc', 'float8 -> float8', EQUAL],
  ['round', 'float8 -> float8', 'case when abs($1 - trunc($1)) = 0.5 then 2 * round($1 / 2) else round($1) end'],
  ['ceil ceiling floor trunc round', 'numeric -> numeric', rule.rounded],
  ['trunc round', 'numeric, int4 -> numeric', rule.rounded],
  ['sign', 'float8 -> float8', EQUAL],
  ['sign', 'numeric -> numeric', ([value]) => ({ sql: `sign(${value!.sql})::DECIMAL(1,0)`, own: 'DECIMAL(1,0)' })],
  ['sqrt cbrt exp ln log log10 degrees radians gamma lgamma', 'float8 -> float8', EQUAL],
  ['sin cos tan cot asin acos atan sinh cosh tanh asinh acosh atanh', 'float8 -> float8', EQUAL],
  ['^ pow power atan2', 'float8, float8 -> float8', EQUAL],
  ['sqrt exp ln log log10', 'numeric -> numeric', rule.approximated],
  ['^ pow power log', 'numeric, numeric -> numeric', rule.approximated],
  ['pi random', '-> float8', EQUAL],
  ['gcd lcm', 'int4, int4 -> int4; int8, int8 -> int8', EQUAL],
  ['gcd lcm', 'numeric, numeric -> numeric', REFUSED],
  ['factorial', 'int8 -> numeric', ([value]) => ({ sql: `factorial((${value!.sql})::INTEGER)`, own: 'HUGEINT' })],
  ['random', 'int4, int4 -> int4; int8, int8 -> int8; numeric, numeric -> numeric', REFUSED],
  [
    'width_bucket',
    'float8, float8, float8, int4 -> int4',
    'case when ($1 < $2) = ($2 < $3) and $1 <> $2 then 0 else least(floor($4 * (($1 - $2) / ($3 - $2))), $4) + 1 + 0 * sign($1 + $2 + $3) end',
  ],
  ['to_char', 'float8, text -> text', computed('format_float', "printf('%.40f', $1)", '$2')],
  ['to_hex', 'int4 -> text', 'lower(to_hex($1::BIGINT & 4294967295))'],
  ['to_hex', 'int8 -> text', 'lower(to_hex($1))'],
  [
    'to_char',
    'int4, text -> text; int8, text -> text; numeric, text -> text',
    ([value, format], { casts }) => ({
      sql: computed('format_number', casts.numerics.digits(casts.cast(value!, 'numeric')), format!.sql),
      own: 'VARCHAR',
    }),
  ],
];

const SUBSTRING = 'substr($1, greatest($2, 1), greatest($3::BIGINT + least($2, 1) - 1, 0))';
const MATCHES = (flags: string): string => list(computed('matches', '$1', '$2', flags), '["VARCHAR"]');

const TEXTS: readonly Row[] = [
  ['||', 'text, text -> text; bytea, bytea -> bytea', EQUAL],
  [
    '||',
    'text, scalar -> text; scalar, text -> text',
    ([a, b], { casts }) => ({
      sql: `(${casts.cast(a!, 'text').sql} || ${casts.cast(b!, 'text').sql})`,
      own: 'VARCHAR',
    }),
  ],
  ['concat', '...any -> text', rule.printed],
  ['concat_ws', 'text, ...any -> text', rule.printed],
  ['format', 'text, ...any -> text', rule.formatted],
  ['length char_length character_length bit_length', 'text -> int4', EQUAL],
  ['octet_length', 'text -> int4', 'strlen($1)'],
  ['length octet_length', 'bytea -> int4', 'octet_length($1)'],
  ['lower md5', 'text -> text', EQUAL],
  ['upper', 'text -> text', "replace(upper($1), 'ẞ', 'ß')"],
  ['initcap', 'text -> text', computed('initcap', '$1')],
  ['md5', 'bytea -> text', EQUAL],
  ['sha256', 'bytea -> bytea', 'unhex(sha256($1))'],
  ['ascii', 'text -> int4', 'greatest(unicode($1), 0) + 0 * length($1)'],
  ['chr', 'int4 -> text', EQUAL],
  ['left right repeat', 'text, int4 -> text', EQUAL],
  ['lpad rpad', 'text, int4, text -> text', EQUAL],
  ['lpad rpad', 'text, int4 -> text', (_, { name }) => `${name}($1, $2, ' ')`],
  ['ltrim rtrim', 'text, text -> text', EQUAL],
  ['btrim', 'text, text -> text', 'trim($1, $2)'],
  ['btrim ltrim rtrim', 'text -> text', (_, { name }) => `${name.replace('b', '')}($1, ' ')`],
  ['replace translate', 'text, text, text -> text', EQUAL],
  ['reverse', 'text -> text', "array_to_string(list_reverse(string_split($1, '')), '')"],
  ['strpos position', 'text, text -> int4', 'strpos($1, $2)'],
  ['starts_with ^@', 'text, text -> bool', 'starts_with($1, $2)'],
  ['substr substring', 'text, int4 -> text', strict('substr($1, greatest($2, 1))')],
  ['substr substring', 'text, int4, int4 -> text', strict(SUBSTRING)],
  ['substring', 'text, text -> text', computed('first_group', '$1', '$2')],
  ['overlay', 'text, text, int4 -> text', 'left($1, $3 - 1) || $2 || substr($1, $3 + length($2))'],
  ['overlay', 'text, text, int4, int4 -> text', strict('left($1, $3 - 1) || $2 || substr($1, greatest($3 + $4, 1))')],
  [
    'split_part',
    'text, text, int4 -> text',
    strict("coalesce((case when $2 = '' then [$1] else string_split($1, $2) end)[$3], '')"),
  ],
  [
    'string_to_array',
    'text, text -> text[]',
    "case when $1 = '' then [] when $2 = '' and $1 is not null then [$1] else string_split($1, coalesce($2, '')) end",
  ],
  ['encode convert_from', 'bytea, text -> text', rule.encoded],
  ['decode convert_to', 'text, text -> bytea', rule.encoded],
  ['~~ !~~ ~~* !~~*', 'words, text -> bool', rule.like],
  ['~ !~ ~* !~* regexp_like', 'words, text -> bool', rule.matches],
  ['regexp_like', 'words, text, text -> bool', rule.matches],
  ['regexp_match', 'words, text -> text[]', `${MATCHES("''")}[1]`],
  ['regexp_match', 'words, text, text -> text[]', `${MATCHES('$3')}[1]`],
  ['regexp_matches', 'words, text -> setof text[]', MATCHES("''")],
  ['regexp_matches', 'words, text, text -> setof text[]', MATCHES('$3')],
  ['regexp_count', 'words, text -> int4', `len(${MATCHES("'g'")})`],
  ['regexp_substr', 'words, text -> text', computed('first_match', '$1', '$2')],
  ['regexp_replace', 'words, text, text -> text', computed('replace', '$1', '$2', '$3', "''")],
  ['regexp_replace', 'words, text, text, text -> text', computed('replace', '$1', '$2', '$3', '$4')],
  ['regexp_split_to_array', 'words, text -> text[]', list(computed('split', '$1', '$2', "''"))],
  ['regexp_split_to_array', 'words, text, text -> text[]', list(computed('split', '$1', '$2', '$3'))],
  ['regexp_split_to_table', 'words, text -> setof text', list(computed('split', '$1', '$2', "''"))],
  ['regexp_split_to_table', 'words, text, text -> setof text', list(computed('split', '$1', '$2', '$3'))],
  ['regexp_replace', 'text, text, text, int4, ...any -> text', REFUSED],
  ['substring string_to_array', 'text, text, text -> text', REFUSED],
  ['like_escape', 'text, text -> text', REFUSED],
  ['~~ !~~ like_escape ltrim rtrim btrim position string_agg', 'bytea, bytea -> bytea', REFUSED],
  ['bit_count bit_length get_bit set_bit overlay reverse substr substring', 'bytea, ...any -> bytea', REFUSED],
];

const TIMES: readonly Row[] = [
  ['+', 'date, int4 -> date; int4, date -> date; date, time -> timestamp; time, date -> timestamp', EQUAL],
  [
    '+ -',
    'timestamp, interval -> timestamp; date, interval -> timestamp; time, interval -> time; interval, interval -> interval',
    EQUAL,
  ],
  ['+', 'interval, timestamp -> timestamp; interval, date -> timestamp; interval, time -> time', EQUAL],
  ['-', 'date, int4 -> date; date, date -> int4; timestamp, timestamp -> interval; interval -> interval', EQUAL],
  ['+ - date_add', 'timestamptz, interval -> timestamptz', rule.shifted],
  ['+', 'interval, timestamptz -> timestamptz', rule.shifted],
  ['-', 'timestamptz, timestamptz -> interval', ELAPSED],
  ['-', 'time, time -> interval', 'to_microseconds(epoch_us($1) - epoch_us($2))'],
  ['* /', 'interval, float8 -> interval', EQUAL],
  ['*', 'float8, interval -> interval', EQUAL],
  ['now transaction_timestamp statement_timestamp', '-> timestamptz', 'now()'],
  ['age', 'D, D -> interval', 'age($1::TIMESTAMP, $2::TIMESTAMP)'],
  ['age', 'D -> interval', 'age(current_date::TIMESTAMP, $1::TIMESTAMP)'],
  [
    'date_part',
    'text, D -> float8; text, date -> float8; text, time -> float8; text, interval -> float8',
    rule.datePart,
  ],
  [
    'extract',
    'text, D -> numeric; text, date -> numeric; text, time -> numeric; text, interval -> numeric',
    rule.datePart,
  ],
  ['date_trunc', 'text, D -> D', rule.dateTrunc],
  ['date_bin', 'interval, D, D -> D', rule.dateBin],
  ['timezone', 'text, timestamptz -> timestamp; text, timestamp -> timestamptz', rule.atZone],
  ['timezone', 'interval, timestamptz -> timestamp; interval, timestamp -> timestamptz', rule.atZone],
  ['timezone', 'timestamptz -> timestamp; timestamp -> timestamptz', '$1'],
  ['isfinite', 'D -> bool; date -> bool', EQUAL],
  ['make_date', 'int4, int4, int4 -> date', 'make_date($1 + ($1 < 0)::INTEGER, $2, $3)'],
  ['make_time', 'int4, int4, float8 -> time', EQUAL],
  [
    'make_timestamp',
    'int4, int4, int4, int4, int4, float8 -> timestamp',
    'make_timestamp($1 + ($1 < 0)::INTEGER, $2, $3, $4, $5, $6)',
  ],
  [
    'make_timestamptz',
    'int4, int4, int4, int4, int4, float8 -> timestamptz',
    'make_timestamp($1 + ($1 < 0)::INTEGER, $2, $3, $4, $5, $6)',
  ],
  ['to_timestamp', 'float8 -> timestamptz', 'make_timestamptz((($1 - 946684800) * 1e6)::BIGINT + 946684800000000)'],
  ['to_timestamp', 'text, text -> timestamptz', computed('parse_time', '$1', '$2')],
  ['to_date', 'text, text -> date', `${computed('parse_date', '$1', '$2')}::TIMESTAMP`],
  ['to_char', 'D, text -> text', rule.TIME_TEXT],
  ['generate_series', 'int4, int4 -> setof int4; int8, int8 -> setof int8', EQUAL],
  [
    'generate_series',
    'int4, int4, int4 -> setof int4; int8, int8, int8 -> setof int8; D, D, interval -> setof D',
    EQUAL,
  ],
  ['generate_series', 'numeric, numeric -> numeric; numeric, numeric, numeric -> numeric', REFUSED],
  ['generate_series', 'timestamptz, timestamptz, interval, text -> timestamptz', REFUSED],
  ['make_timestamptz', 'int4, int4, int4, int4, int4, float8, text -> timestamptz', REFUSED],
  ['date_add', 'timestamptz, interval, text -> timestamptz', REFUSED],
  ['date_trunc', 'text, interval -> interval; text, timestamptz, text -> timestamptz', REFUSED],
  ['to_char', 'interval, text -> text; time, text -> text', REFUSED],
  ['isfinite', 'interval -> bool', REFUSED],
];

const JOINED = 'case when $1 is null and $2 is null then null else list_concat($1, $2) end';
const CONTAINS = (whole: string, part: string): string =>
  `list_has_all(${whole}, ${part}) and list_count(${part}) = len(${part})`;

const ARRAYS: readonly Row[] = [
  ['|| array_cat', 'T[], T[] -> T[]', JOINED],
  ['|| array_append', 'T[], T -> T[]', 'list_concat($1, [$2])'],
  ['|| array_prepend', 'T, T[] -> T[]', 'list_concat([$1], $2)'],
  ['@>', 'T[], T[] -> bool', strict(CONTAINS('$1', '$2'))],
  ['<@', 'T[], T[] -> bool', strict(CONTAINS('$2', '$1'))],
  ['&&', 'T[], T[] -> bool', 'list_has_any($1, $2)'],
  ['cardinality', 'T[] -> int4', rule.flat('len($1)')],
  ['array_length array_upper', 'T[], int4 -> int4', rule.flat('case when $2 = 1 then nullif(len($1), 0) end')],
  ['array_position', 'T[], T -> int4', 'list_position($1, $2)'],
  ['array_remove', 'T[], T -> T[]', 'list_filter($1, lambda item: item is distinct from $2)'],
  ['array_reverse', 'T[] -> T[]', EQUAL],
  ['array_sort', 'T[] -> T[]', EQUAL],
  [
    'array_to_string',
    'T[], text -> text',
    ([array, separator], { casts }) => ({
      sql: `array_to_string(${casts.outputs(array!)}, ${separator!.sql})`,
      own: 'VARCHAR',
    }),
  ],
  ['unnest', 'T[] -> setof T', rule.flat('$1')],
  ['generate_subscripts', 'T[], int4 -> setof int4', rule.flat('generate_series(1, len($1) * ($2 = 1)::INTEGER)')],
  ['array_position', 'T[], T, int4 -> int4', REFUSED],
  ['array_sort', 'T[], bool, ...bool -> T[]', REFUSED],
  ['array_to_string', 'T[], text, text -> text', REFUSED],
  ['generate_subscripts', 'T[], int4, bool -> int4', REFUSED],
];

const ITEMS = "json_extract($1, '$[*]')::JSON[]";
const HAS_KEYS = `list_transform(list_filter($2, lambda key: key is not null), lambda key: ${computed('has_key', '$1::VARCHAR', 'key')}::BOOLEAN)`;

const JSONS: readonly Row[] = [
  ['->', 'document, text -> json; document, int4 -> json; jsonb, text -> jsonb; jsonb, int4 -> jsonb', rule.extracted],
  ['->>', 'document, text -> text; document, int4 -> text; jsonb, text -> text; jsonb, int4 -> text', rule.extracted],
  ['#>', 'document, text[] -> json; jsonb, text[] -> jsonb', rule.extracted],
  ['#>>', 'document, text[] -> text; jsonb, text[] -> text', rule.extracted],
  ['json_extract_path', 'json, text, ...text -> json', rule.extracted],
  ['json_extract_path_text', 'json, text, ...text -> text', rule.extracted],
  ['jsonb_extract_path', 'jsonb, text, ...text -> jsonb', rule.extracted],
  ['jsonb_extract_path_text', 'jsonb, text, ...text -> text', rule.extracted],
  ['@>', 'binary_document, jsonb -> bool', `${computed('contains', '$1::VARCHAR', '$2::VARCHAR')}::BOOLEAN`],
  ['<@', 'jsonb, binary_document -> bool', `${computed('contains', '$2::VARCHAR', '$1::VARCHAR')}::BOOLEAN`],
  ['?', 'binary_document, text -> bool', `${computed('has_key', '$1::VARCHAR', '$2')}::BOOLEAN`],
  ['?|', 'binary_document, text[] -> bool', strict(`list_contains(${HAS_KEYS}, true)`)],
  ['?&', 'binary_document, text[] -> bool', strict(`not list_contains(${HAS_KEYS}, false)`)],
  ['json_typeof', 'document -> text', rule.JSON_TYPE],
  ['jsonb_typeof', 'binary_document -> text', rule.JSON_TYPE],
  ['json_array_length', 'document -> int4', EQUAL],
  ['jsonb_array_length', 'binary_document -> int4', 'json_array_length($1)'],
  ['json_array_elements', 'document -> setof json', ITEMS],
  [
    'jsonb_array_elements',
    'binary_document -> setof jsonb',
    `list_transform(${ITEMS}, lambda item: ${computed('jsonb', 'item::VARCHAR')}::JSON)`,
  ],
  ['json_array_elements_text', 'document -> setof text', `list_transform(${ITEMS}, lambda item: item ->> '$')`],
  [
    'jsonb_array_elements_text',
    'binary_document -> setof text',
    `list_transform(${ITEMS}, lambda item: ${rule.JSONB_ITEM_TEXT.replaceAll('$1', 'item')})`,
  ],
  ['json_object_keys', 'document -> setof text', 'json_keys($1)'],
  ['jsonb_object_keys', 'binary_document -> setof text', 'json_keys($1)'],
  ['to_json row_to_json array_to_json json_agg', 'any -> json', rule.built],
  ['to_jsonb jsonb_agg', 'any -> jsonb', rule.built],
  ['json_build_object json_build_array', '...any -> json', rule.built],
  ['jsonb_build_object jsonb_build_array', '...any -> jsonb', rule.built],
  ['row_to_json array_to_json', 'any, bool -> json', REFUSED],
  ['json_object', 'text[] -> json; text[], text[] -> json', REFUSED],
  ['- ||', 'jsonb, jsonb -> jsonb', REFUSED],
  ['-', 'jsonb, int4 -> jsonb; jsonb, text -> jsonb; jsonb, text[] -> jsonb', REFUSED],
  ['json_strip_nulls json_each', '*', REFUSED],
];

const AGGREGATES: readonly Row[] = [
  ['count', '-> int8; any -> int8', EQUAL],
  ['min max any_value first_value last_value lag lead', 'T -> T', EQUAL],
  ['lag lead nth_value', 'T, int4 -> T', EQUAL],
  ['lag lead', 'T, int4, T -> T', EQUAL],
  ['sum', 'int2 -> int8; int4 -> int8; F -> F', EQUAL],
  ['sum', 'int8 -> numeric; numeric -> numeric', rule.summed],
  ['avg', 'I -> numeric; numeric -> numeric', rule.averaged],
  ['sum avg', 'interval -> interval', rule.summedIntervals],
  ['avg stddev stddev_pop stddev_samp variance var_pop var_samp', 'F -> float8', EQUAL],
  ['stddev stddev_pop stddev_samp variance var_pop var_samp', 'I -> numeric; numeric -> numeric', rule.approximated],
  ['covar_pop covar_samp regr_avgx regr_avgy', 'float8, float8 -> float8', EQUAL],
  ['regr_sxx regr_sxy regr_syy', 'float8, float8 -> float8', EQUAL],
  ['corr regr_intercept regr_r2 regr_slope', 'float8, float8 -> float8', rule.nullIfUndefined],
  ['regr_count', 'float8, float8 -> int8', EQUAL],
  ['bit_and bit_or bit_xor', 'I -> I', EQUAL],
  ['bool_and bool_or', 'bool -> bool', EQUAL],
  ['every', 'bool -> bool', ([value], { invoke }) => ({ sql: invoke('bool_and', value!.sql), own: 'BOOLEAN' })],
  [
    'string_agg',
    'text, text -> text',
    ([value, separator], { invoke }) => ({
      sql: invoke('string_agg', value!.sql, `coalesce(${separator!.sql}, '')`),
      own: 'VARCHAR',
    }),
  ],
  ['array_agg', 'T -> T[]', EQUAL],
  ['row_number rank dense_rank', '-> int8', EQUAL],
  ['percent_rank cume_dist', '-> float8', EQUAL],
  ['ntile', 'int4 -> int4', rule.tiles],
  ['rank dense_rank percent_rank cume_dist', 'any, ...any -> int8', REFUSED],
];

const OTHERS: readonly Row[] = [
  ['gen_random_uuid uuidv4 uuidv7', '-> uuid', EQUAL],
  ['uuidv7', 'interval -> uuid', REFUSED],
  // They would tell about DuckDB. A query without a topic has them, since the catalogue answers it.
  ['version current_query current_schemas current_setting txid_current setseed nextval currval setval', '*', REFUSED],
  ['inet_client_addr inet_client_port inet_server_addr inet_server_port format_type', '*', REFUSED],
  ['col_description obj_description shobj_description uuid_extract_timestamp uuid_extract_version', '*', REFUSED],
];

export const SIGNATURES = signaturesOf([...NUMBERS, ...TEXTS, ...TIMES, ...ARRAYS, ...JSONS, ...AGGREGATES, ...OTHERS]);

/** These are refused too, for the same reason. */
export const ABOUT_SERVER = /^(pg_(?!sleep$|typeof$|timezone_names$)\w+|has_\w+_privilege)$/;
