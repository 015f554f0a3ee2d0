"""What the checks of engines share. The settings for the engines are those of docs/iceberg.md."""
import datetime
import decimal
import glob
import json
import os
import time
import urllib.request

TOOLS = os.environ["TOOLS"]


def ask(url, body=None):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, {"content-type": "application/json"})) as response:
        return json.load(response)


def wait_for_rows(url, name, rows):
    end = time.monotonic() + 240
    while True:
        status = next(table for table in ask(f"{url}/_api/iceberg")["tables"] if table["name"] == name)
        if status["rows"] >= rows:
            assert (status["rows"], status["misfitRecords"]) == (rows, 0), (rows, status)
            return
        assert time.monotonic() < end, f"{name} has not got {rows} rows: {status}"
        time.sleep(0.2)


def spark_session(url):
    from pyspark.sql import SparkSession

    os.environ["JAVA_HOME"] = f"{TOOLS}/java/lib/jvm"
    settings = {
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.lake.type": "rest",
        "spark.sql.catalog.lake.uri": f"{url}/iceberg",
        # The rest is for this check.
        "spark.driver.extraClassPath": glob.glob(f"{TOOLS}/spark/*.jar")[0],
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.local.dir": os.getcwd(),
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.sql.shuffle.partitions": "2",
    }
    return SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()


def spark_rows(spark, query):
    return [row.asDict(recursive=True) for row in spark.sql(query).collect()]


def plain(value):
    """A value in a form that does not depend on the library that has returned it."""
    if isinstance(value, dict):
        return {name: plain(each) for name, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(each) for each in value]
    if isinstance(value, datetime.datetime):
        return value if value.tzinfo is None else value.astimezone(datetime.timezone.utc).replace(tzinfo=None)
    if isinstance(value, (bytearray, memoryview)):
        return bytes(value)
    if isinstance(value, float):
        return ["float", repr(value)]
    return ["decimal", value] if isinstance(value, decimal.Decimal) else value


def assert_same(what, found, expected):
    assert len(found) == len(expected) > 0, f"{what}: {len(found)} rows instead of {len(expected)}"
    for number, (row, wanted) in enumerate(zip(found, expected)):
        for name, value in wanted.items():
            assert plain(row[name]) == plain(value), f"{what}: {name} of row {number} is {row[name]!r:.300}, not {value!r:.300}"
    print(f"ok {what}: {len(found)} rows of {len(expected[0])} columns")
