"""Writes a compacted topic with awkward data, and compares what each engine reads of its table with a consumer."""
import datetime
import io
import json
import sys
import time
from decimal import Decimal

import chdb.session
import daft
import fastavro
import polars
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions
from pyiceberg.catalog import load_catalog

from common import ask, assert_same, spark_rows, spark_session, wait_for_rows

TOPIC = "odd.data"
UTC = datetime.timezone.utc
ITEM = {"type": "record", "name": "Item", "fields": [{"name": "sku", "type": ["null", "string"]}, {"name": "sizes", "type": {"type": "array", "items": "long"}}]}
# The type of each field, which may also be null, and its values.
FIELDS = {
    "select": ("long", [0, -(2**63), 2**63 - 1]),
    "Ratio": ("double", [float("nan"), float("-inf"), 5e-324, 0.1]),
    "text": ("string", ["", "2024-05-01", "\0'\"\\😀", "x" * 100_000, "\ufeffa"]),
    "photo": ("bytes", [b"", b"\xff\x00"]),
    "flag": ("boolean", [True, False]),
    "total": ({"type": "bytes", "logicalType": "decimal", "precision": 38, "scale": 2}, [Decimal("-0.01"), Decimal("9" * 36 + ".99")]),
    "due": ({"type": "int", "logicalType": "date"}, [datetime.date(1900, 1, 1), datetime.date(1969, 12, 31), datetime.date(2299, 12, 31)]),
    "placed": ({"type": "long", "logicalType": "timestamp-micros"}, [datetime.datetime(1969, 12, 31, 23, 59, 59, 999_999, UTC), datetime.datetime(2100, 1, 1, tzinfo=UTC)]),
    "opens": ({"type": "long", "logicalType": "time-micros"}, [datetime.time(0), datetime.time(23, 59, 59, 999_999)]),
    "tags": ({"type": "array", "items": ["null", "string"]}, [[], [None, "a"]]),
    "counts": ({"type": "map", "values": ["null", "long"]}, [{}, {"": 1, "a.b": None}]),
    "item": (ITEM, [{"sku": None, "sizes": []}, {"sku": "a", "sizes": [1, 2]}]),
    "items": ({"type": "array", "items": "Item"}, [[], [{"sku": "b", "sizes": [3]}, {"sku": None, "sizes": []}]]),
}
LATER_FIELDS = {**FIELDS, "added": ("string", ["new"])}
KEYS = 23
START_MS = int(time.time() * 1000) - 1000

url, bootstrap = sys.argv[1:]
schemas = {}
sent = 0


def produce(fields, count):
    global sent
    schema = {"type": "record", "name": "Odd", "fields": [{"name": name, "type": ["null", kind], "default": None} for name, (kind, _) in fields.items()]}
    schema_id = ask(f"{url}/subjects/{TOPIC}-value/versions", {"schema": json.dumps(schema)})["id"]
    schemas[schema_id] = fastavro.parse_schema(schema)
    producer = Producer({"bootstrap.servers": bootstrap})
    for number in range(sent, sent + count):
        value = io.BytesIO()
        value.write(b"\0" + schema_id.to_bytes(4, "big"))
        record = {name: [*values, None][number % (len(values) + 1)] for name, (_, values) in fields.items()}
        fastavro.schemaless_writer(value, schemas[schema_id], record)
        key = f"key {number % KEYS}"
        producer.produce(TOPIC, None if number % 7 == 0 else value.getvalue(), key, timestamp=START_MS + number, headers=[("n", b"\xff")])
    assert producer.flush(60) == 0
    sent += count
    wait_for_rows(url, TOPIC, sent)


def consume(partitions):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False})
    consumer.assign([TopicPartition(TOPIC, partition, 0) for partition in range(partitions)])
    rows = []
    for message in consumer.consume(sent, 60):
        value = message.value()
        row = dict.fromkeys(LATER_FIELDS)
        if value is not None:
            row.update(fastavro.schemaless_reader(io.BytesIO(value[5:]), schemas[int.from_bytes(value[1:5], "big")]))
        row["opens"] = None if row["opens"] is None else row["opens"].isoformat("microseconds")
        row["_timestamp"] = datetime.datetime(1970, 1, 1) + datetime.timedelta(milliseconds=message.timestamp()[1])
        row["_headers"] = [{"key": name, "value": content} for name, content in message.headers()]
        rows.append({**row, "_kafka_partition": message.partition(), "_offset": message.offset(), "_key": message.key(), "_is_tombstone": value is None})
    consumer.close()
    return in_order(rows)


def in_order(rows):
    return sorted(rows, key=lambda row: row["_timestamp"])


def with_dicts(rows):
    """Libraries return a map as a dict, as pairs, or as structs."""
    pair = lambda entry: tuple(entry.values()) if isinstance(entry, dict) else entry
    return in_order({**row, "counts": dict(map(pair, row["counts"])) if isinstance(row["counts"], list) else row["counts"]} for row in rows)


def read_with_clickhouse():
    session = chdb.session.Session()
    session.query("set allow_database_iceberg = 1")
    session.query(f"create database lake engine = DataLakeCatalog('{url}/iceberg') settings catalog_type = 'rest', warehouse = 'chronik', vended_credentials = false")
    query = f"select * from lake.`chronik.{TOPIC}` settings output_format_arrow_string_as_string = 0"
    return session.query(query, "ArrowTable").to_pylist()


def as_in_clickhouse(value):
    """It has one type for text and bytes."""
    if isinstance(value, dict):
        return {name: as_in_clickhouse(each) for name, each in value.items()}
    if isinstance(value, list):
        return [as_in_clickhouse(each) for each in value]
    return value.encode() if isinstance(value, str) else value


produce(FIELDS, 70)
admin = AdminClient({"bootstrap.servers": bootstrap})
admin.create_partitions([NewPartitions(TOPIC, 5)])[TOPIC].result()
# Only some of the keys continue in the new partitions.
produce(LATER_FIELDS, KEYS - 5)
expected = consume(5)

table = load_catalog("chronik", uri=f"{url}/iceberg").load_table(f"chronik.{TOPIC}")
assert_same("Polars", with_dicts(polars.scan_iceberg(table).collect().to_dicts()), expected)
assert_same("Daft", with_dicts(daft.read_iceberg(table).to_arrow().to_pylist()), expected)

# Its lists, maps and structs are never null.
EMPTY = {"tags": [], "counts": {}, "item": {"sku": None, "sizes": []}, "items": []}
without_nulls = [{**row, **{name: empty for name, empty in EMPTY.items() if row[name] is None}} for row in expected]
found = [{**row, "counts": {name.decode(): count for name, count in row["counts"]}} for row in read_with_clickhouse()]
assert_same("ClickHouse", in_order(found), as_in_clickhouse(without_nulls))

spark = spark_session(url)
assert_same("Spark", in_order(spark_rows(spark, f"select * from lake.chronik.`{TOPIC}`")), expected)
current = in_order(row for row in {row["_key"]: row for row in expected}.values() if not row["_is_tombstone"])
assert [view.viewName for view in spark.sql("show views in lake.chronik").collect()] == [f"{TOPIC}__current"]
assert_same("the view in Spark", in_order(spark_rows(spark, f"select * from lake.chronik.`{TOPIC}__current`")), current)
