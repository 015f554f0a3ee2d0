"""Prints what Python's drivers return for the queries in the file that the argument names. Connects by the PG variables."""
import asyncio
import datetime
import decimal
import json
import sys
import uuid
import warnings

import asyncpg
import pandas
import psycopg
import psycopg2
import sqlalchemy

warnings.simplefilter("error", sqlalchemy.exc.SAWarning)
with open(sys.argv[1], encoding="utf-8") as file:
    QUERIES = json.load(file)
START = datetime.datetime(2026, 2, 1, tzinfo=datetime.timezone.utc)
VALUES = [
    True, 7, 2**40, -1.5, decimal.Decimal("-0.00120"), decimal.Decimal("1E+6"), b"\x00\\\xff", START, START.replace(tzinfo=None), START.date(),
    datetime.time(1, 2, 3, 4), datetime.timedelta(days=-1, seconds=5), uuid.UUID(int=7), [1, None, 70000], [START], [b"\x00a"],
]


def plain(value):
    if isinstance(value, list):
        return [plain(each) for each in value]
    return bytes(value) if isinstance(value, memoryview) else value


def show(label, rows):
    for row in rows:
        print(label, plain(list(row)))


def with_psycopg():
    with psycopg.connect() as connection:
        for binary in (False, True):
            for query in QUERIES:
                cursor = connection.execute(query, binary=binary)
                show("columns", [(each.name, each.type_code) for each in cursor.description])
                show(f"psycopg {binary}", cursor)
        for placeholder in ("%t", "%b"):
            for value in VALUES:
                show(placeholder, connection.execute(f"select {placeholder}", [value]))
        # The sixth execution is prepared.
        for number in range(8):
            query = "select id from orders where id = any(%s) and placed < %s and status <> %s order by id"
            show("prepared", connection.execute(query, [[number, 20], START, "x"]))
        with connection.transaction(), connection.cursor("named") as cursor:
            cursor.execute("select id from orders where id > %s order by id", [2800])
            show("cursor", cursor)
        try:
            connection.execute("select nothing from orders")
        except psycopg.errors.UndefinedColumn as error:
            print(error.diag.statement_position, connection.info.transaction_status.name)
        connection.rollback()


def with_psycopg2():
    with psycopg2.connect("") as connection, connection.cursor() as cursor:
        for query in QUERIES:
            cursor.execute(query)
            show("psycopg2", cursor)
        cursor.execute("select id from orders where id = any(%s) and placed < %s and status <> %s order by id", [[1, 20], START, "it's"])
        show("psycopg2", cursor)


def with_sqlalchemy():
    engine = sqlalchemy.create_engine("postgresql+psycopg://")
    inspector = sqlalchemy.inspect(engine)
    print(inspector.default_schema_name, inspector.get_table_names(), inspector.get_view_names(), inspector.has_table("nothing"))
    show("inspector", [(each["name"], each["type"], each["nullable"]) for each in inspector.get_columns("orders")])
    print(inspector.get_pk_constraint("orders"), inspector.get_foreign_keys("orders"), inspector.get_indexes("orders"))
    for frame in (
        pandas.read_sql(QUERIES[0], engine),
        pandas.read_sql("orders", engine, columns=["id", "total", "placed", "tags"]).sort_values("id"),
        pandas.read_sql(sqlalchemy.text("select id from orders where id < :n order by id"), engine, params={"n": 3}),
    ):
        print(frame.dtypes.to_dict(), frame.to_csv(index=False))


async def with_asyncpg():
    async with asyncpg.create_pool(min_size=1, max_size=1) as pool:
        for query in QUERIES:
            show("asyncpg", await pool.fetch(query))
        show("asyncpg", await pool.fetch("select id from orders where id = any($1) and placed < $2 order by id limit $3", [1, 2, 3], START, 2))


with_psycopg()
with_psycopg2()
with_sqlalchemy()
asyncio.run(with_asyncpg())
