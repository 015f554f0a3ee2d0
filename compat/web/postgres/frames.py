"""Prints the data frames that polars reads with connectorx and ADBC, which both use a binary COPY."""
import os
from urllib.parse import quote

import polars

env = os.environ
mode = "disable" if env["PGSSLMODE"] == "disable" else f"require&sslrootcert={quote(env['PGSSLROOTCERT'])}"
URI = f"postgresql://{env['PGUSER']}:{quote(env['PGPASSWORD'])}@{env['PGHOST']}:{env['PGPORT']}/{env['PGDATABASE']}?sslmode={mode}"
QUERIES = [
    "select id, status, total, is_gift, placed, placed::date as day from orders order by id",
    "select is_gift, count(*), avg(id), sum(total::numeric(12, 2)) from orders group by 1 order by 1",
    "select id from orders where id < 0",
]

for engine in ("connectorx", "adbc"):
    for query in QUERIES:
        frame = polars.read_database_uri(query, URI, engine=engine)
        print(engine, frame.schema, *frame.to_arrow().to_pylist(), sep="\n")
