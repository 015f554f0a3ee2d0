// Queries with the tables, functions and forms that the PostgreSQL sources of Grafana and Metabase use.

const inSearchPath = `quote_ident(table_schema) in (select case trim(path[n]) when '"$user"' then user else trim(path[n]) end
  from string_to_array(current_setting('search_path'), ',') path,
    generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1), array_upper(string_to_array(current_setting('search_path'), ','), 1)) as n)`;

export const GRAFANA = [
  '-- ping',
  "select current_setting('server_version_num')::int / 100 >= 1000 as is_recent",
  "select extversion from pg_extension where extname = 'timescaledb'",
  `select quote_ident(table_name) from information_schema.tables where ${inSearchPath} order by 1`,
  `select quote_ident(column_name), data_type from information_schema.columns
    where table_name = (parse_ident('public.orders'))[2] and ${inSearchPath} order by ordinal_position`,
  // What the macros for time groups and time filters become.
  `select floor(extract(epoch from placed) / 86400)::bigint * 86400 as "time", status as metric, count(*) as value from orders
    where placed between '2026-02-01T00:00:00Z' and '2026-02-03T12:00:00.5Z' and status is not null group by 1, 2 order by 1, 2`,
];

export const METABASE = [
  'set session characteristics as transaction isolation level read uncommitted',
  "set session timezone to 'Europe/Berlin'",
  'begin read only',
  'show timezone',
  'select typname from pg_type where oid in (select enumtypid from pg_enum)',
  `select c.relname, c.relkind, d.description, has_any_column_privilege(current_user, c.oid, 'select') as may_read, s.n_live_tup < 0
    from pg_class c join pg_namespace n on n.oid = c.relnamespace
    left join pg_description d on d.objoid = c.oid and d.classoid = 'pg_class'::regclass
    left join pg_stat_user_tables s on s.relid = c.oid where n.nspname !~ '^pg_|^information_schema|^chronik' order by 1`,
  `select column_name, format('%s', udt_name), is_nullable, is_identity, is_generated, column_default,
      col_description(format('%I.%I', table_schema::text, table_name::text)::regclass::oid, ordinal_position)
    from information_schema.columns left join information_schema.key_column_usage using (table_schema, table_name, column_name, ordinal_position)
    where table_schema = 'public' order by table_name, ordinal_position`,
  "select attname from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any(conkey) where contype = 'f'::char",
  'select true as "_" from "public"."orders" where 1 <> 1 limit 0',
  'select substring("public"."orders"."status", 1, 1234) as "substring1" from "public"."orders" order by "public"."orders"."id" limit 3',
  `select date_trunc('month', "public"."orders"."placed") as "placed", count(*) as "count" from "public"."orders"
    where "public"."orders"."placed" >= timestamp with time zone '2026-03-01 00:00:00.000+01:00' and lower("public"."orders"."status") like '%aid%'
    group by date_trunc('month', "public"."orders"."placed") order by date_trunc('month', "public"."orders"."placed") asc`,
  // Its filter for a text with `_` or `%`, and the fields that it finds in JSON columns.
  String.raw`select count(*) from orders where lower(replace(status, ' ', '_')) like '%g\_t%' or status like '%\%%'`,
  `select (customer#>> (array['name']::text[]))::text as name, (customer#>> (array['scores', '0']::text[]))::bigint as score
    from orders where length(cast(customer as text)) < 50000 order by id limit 3`,
  ...[
    ...['minute', 'hour', 'quarter', 'year'].map((unit) => `date_trunc('${unit}', placed)`),
    ...['hour', 'dow', 'doy', 'week', 'quarter'].map((unit) => `cast(extract(${unit} from placed) as integer)`),
    "date_trunc('week', placed + interval '1 day') + interval '-1 day'",
    'cast(placed as date)',
    "timezone('Asia/Tokyo', placed)",
    "cast(extract(month from age(date_trunc('day', placed), timestamp with time zone '2025-06-15 00:00:00+02')) as integer)",
    'cast(floor(total / 50.0) * 50.0 as integer)',
  ].map((bucket) => `select ${bucket} as bucket, count(*) as count from orders group by 1 order by 1 limit 400`),
  `select percentile_cont(0.5) within group (order by id) as median, count(distinct status) as kinds,
      cast(sum(case when is_gift then 1 else 0 end) as double precision) / nullif(cast(count(*) as double precision), 0.0) as share
    from orders where placed >= date_trunc('day', now() + interval '-100 year')`,
  'rollback',
];
