"""Changes a table of 300 columns in PostgreSQL, and compares it with the views of Debezium's topics in Spark."""
import sys

import psycopg
from psycopg.rows import dict_row

from common import assert_same, spark_rows, spark_session, wait_for_rows

DAY = "date '1969-12-20' + n * 37"
MOMENT = "timestamp '1969-12-31 23:59:58' + n * n * interval '100 hours 1.000001 seconds'"
CLOCK = "time '00:00' + n * interval '17 minutes 1.000001 seconds'"
TIME_TEXT = "to_char({}, 'HH24:MI:SS.US')"
# The type in PostgreSQL, a value for the number n, the type in Spark, and how PostgreSQL shows the expected value.
TYPES = [
    ("smallint", "n - 300", "bigint", "{}"),
    ("integer", "n * -1000", "bigint", "{}"),
    ("bigint", "9223372036854775807 - n", "bigint", "{}"),
    ("boolean", "n % 2 = 0", "boolean", "{}"),
    ("real", "n / 4.0", "double", "{}"),
    ("double precision", "case when n % 11 = 0 then 'NaN'::float8 else n / 7.0::float8 end", "double", "{}"),
    ("numeric(12,2)", "n * -12.5", "decimal(38,2)", "{}"),
    ("numeric(38,10)", "1e27 + n * 0.0000000001", "decimal(38,10)", "{}"),
    ("numeric", "n * 0.125", "decimal(38,18)", "{}"),
    ("money", "(n * 1.01)::money", "decimal(38,2)", "{}::numeric"),
    ("text", "case when n % 3 = 0 then '2024-05-01' else repeat('ü😀\"\\', n % 5) end", "string", "{}"),
    ("varchar(20)", "'v' || n", "string", "{}"),
    ("char(5)", "n % 100", "string", "{}"),
    ("bytea", "decode(md5(n::text), 'hex')", "binary", "{}"),
    ("date", DAY, "date", "{}"),
    ("timestamp", MOMENT, "timestamp_ntz", "{}"),
    ("timestamp(3)", MOMENT, "timestamp_ntz", "{}"),
    ("timestamptz", MOMENT, "timestamp", "{}"),
    ("time", CLOCK, "string", TIME_TEXT),
    ("interval", "n * interval '1 hour 1 second'", "bigint", "(extract(epoch from {}) * 1000000)::bigint"),
    ("uuid", "md5(n::text)::uuid", "string", "{}::text"),
    ("jsonb", "jsonb_build_object('n', n, 'list', array[1, 2])", "string", "{}::text"),
    ("inet", "'10.0.0.0'::inet + n", "string", "host({})"),
    ("mood", "(array['sad', 'glad'])[n % 2 + 1]::mood", "string", "{}::text"),
    ("integer[]", "array[n, null]", "array<bigint>", "{}"),
    ("text[]", "array['a', n::text]", "array<string>", "{}"),
    ("numeric(6,2)[]", "array[n / 4.0]", "array<decimal(38,2)>", "{}"),
    ("date[]", f"array[{DAY}]", "array<date>", "{}"),
]
COLUMNS = {f"c{index}": TYPES[index % len(TYPES)] for index in range(1, 300)}
ROWS = 60

step, url, port = sys.argv[1:]
database = psycopg.connect(f"postgresql://postgres@127.0.0.1:{port}?options=-cTimeZone%3DUTC", autocommit=True, row_factory=dict_row)


def values(seed):
    """Every seventh value is null."""
    return ", ".join(
        f"(select ({value})::{kind} from (select {seed} + {index} as n) as number where n % 7 > 0)"
        for index, (kind, value, *_) in enumerate(COLUMNS.values())
    )


def insert(first, last):
    query = f"insert into wide (id, {', '.join(COLUMNS)}) select id, {values('id')} from generate_series({first}, {last}) id"
    return database.execute(query).rowcount


def update(condition):
    return database.execute(f"update wide set ({', '.join(COLUMNS)}) = ({values('id + 100')}) where {condition}").rowcount


def create():
    database.execute("create type mood as enum ('sad', 'glad')")
    database.execute(f"create table wide (id integer primary key, {', '.join(f'{name} {kind[0]}' for name, kind in COLUMNS.items())})")
    # Otherwise updates lack the large values that they do not change.
    database.execute("alter table wide replica identity full")
    insert(1, ROWS)


def compare():
    for prefix in ("avro", "json"):
        wait_for_rows(url, f"{prefix}.public.wide", ROWS)
    events = ROWS + insert(ROWS + 1, 2 * ROWS) + update("id % 3 = 0")
    deletes = database.execute("delete from wide where id % 5 = 0").rowcount
    database.execute("alter table wide add added date, add price numeric(9,3), alter c1 type bigint")
    COLUMNS.update(added=("date", DAY, "date", "{}"), price=("numeric(9,3)", "n * 1.001", "decimal(38,3)", "{}"))
    events += insert(5, 5) + insert(2 * ROWS + 1, 3 * ROWS) + update("id % 4 = 0")
    deletes += database.execute("delete from wide where id % 11 = 0").rowcount
    # A new key is a delete and an insert.
    moved = database.execute("update wide set id = -id where id % 13 = 0").rowcount
    events, deletes = events + moved, deletes + moved

    shown = ", ".join(f"{kind[3].format(name)} as {name}" for name, kind in COLUMNS.items())
    expected = database.execute(f"select id, {shown} from wide order by id").fetchall()
    spark = spark_session(url)
    # Only the connector for Avro sends tombstones.
    for prefix, rows in (("avro", events + 2 * deletes), ("json", events + deletes)):
        wait_for_rows(url, f"{prefix}.public.wide", rows)
        view = f"lake.chronik.`{prefix}.public.wide__current`"
        types = [(name, kind) for name, kind in spark.table(view).dtypes if not name.startswith("_")]
        wanted = [("id", "bigint"), *((name, kind[2]) for name, kind in COLUMNS.items())]
        assert types == wanted, set(types) ^ set(wanted)
        assert_same(f"PostgreSQL and the view of {prefix} in Spark", spark_rows(spark, f"select * from {view} order by id"), expected)


create() if step == "create" else compare()
