/**
 * Functions that queries have besides those of the engine: those of the original Chronik Stream, and those that the views of topics use to
 * turn the JSON text of a field into a typed value. These fail with WIDEN and the place of the record if the value does not fit exactly,
 * and the query starts again with a wider type.
 */
export const WIDEN = 'chronik-widen';
/** The number of a column in that message has the number of its view before it. */
export const COLUMNS_MAX = 10_000;

const widen = `error('${WIDEN} ' || c || ' ' || p || ' ' || o)`;

/** `t` is the field's JSON text, `c` the number of the column, `p` and `o` are partition and offset. */
const exactInteger = (type: string): string =>
  `case when t is null then null when try_cast(t as ${type})::varchar = t then try_cast(t as ${type}) else ${widen} end`;

export const functionsSql = `
create schema chronik;
create macro chronik_bigint(t, c, p, o) as ${exactInteger('bigint')};
create macro chronik_hugeint(t, c, p, o) as ${exactInteger('hugeint')};
create macro chronik_double(t, c, p, o) as case
  when t is null then null
  when abs(try_cast(t as double)) < 9007199254740992 then try_cast(t as double)
  when isfinite(try_cast(t as double)) and (contains(t, '.') or contains(t, 'e')) then try_cast(t as double)
  else ${widen} end;
create macro chronik_boolean(t, c, p, o) as case
  when t is null then null when t = 'true' then true when t = 'false' then false else ${widen} end;
create macro chronik_timestamp(t, c, p, o) as case
  when t is null then null
  when length(t) between 20 and 27 and ends_with(t, 'Z') and t[11] = 'T' and try_cast(t as timestamp) is not null
    then try_cast(t as timestamp)
  else ${widen} end;
create macro chronik_list(t, c, p, o) as case
  when t is null then null when starts_with(t, '[') then from_json(t, '["JSON"]') else ${widen} end;
create macro decode_utf8(x) as case when typeof(x) = 'BLOB' then try(decode(x::blob)) else x::varchar end;
create macro decode_base64(x) as try(from_base64(x));
create macro json_extract_int(x, path) as try_cast(json_extract_string(x, path) as bigint);
create macro json_extract_float(x, path) as try_cast(json_extract_string(x, path) as double);
create macro vector_distance(a, b, metric) as case metric
  when 'cosine' then list_cosine_distance(a::double[], b::double[])
  when 'euclidean' then list_distance(a::double[], b::double[])
  when 'dot' then list_inner_product(a::double[], b::double[]) end;
`;
