"""Fills topics, and compares their Iceberg tables with what a consumer gets. compat/web/iceberg.ts runs it.

tables.py produce TASK    writes transactions, some of them aborted, until standard input closes
tables.py compare TASK    reads the tables with PyIceberg and with Iceberg's Java library

TASK is JSON: seed, bootstrap, url (of the console), store (properties for S3), java (a command), folder.
"""

import datetime as dt
import json
import math
import operator
import random
import select
import subprocess
import sys
import time
import urllib.request
from decimal import Decimal, getcontext

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from formats import EPOCH, MICROSECOND, VERSIONS, fields_of, formats_of, value_of

getcontext().prec = 1200
command, task = sys.argv[1], json.loads(sys.argv[2])
formats = formats_of(task["seed"])
PARTITIONS = 3
FIRST_MS = 1_767_225_600_000
HOUR_MS = 3_600_000
TRANSACTIONS_PER_VERSION = 15
TRANSACTIONS_PER_DAY = 40
WAIT_SECONDS = 90
#: Begins like a value with a schema that the registry lacks.
UNDECODABLE = b"\0\0\0\x70\0\xff"


def ask(path, body=None, method=None):
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(task["url"] + path, data, {"content-type": "application/json"}, method=method)
    with urllib.request.urlopen(request, timeout=60) as response:
        return json.load(response)


def register(topic):
    """The bytes before a value of each version. Registering a schema again returns its id."""
    format_ = formats[topic]
    if format_.schema_type is None:
        return [b""] * VERSIONS
    ask(f"/config/{topic}-value", {"compatibility": "NONE"}, "PUT")
    ids = [ask(f"/subjects/{topic}-value/versions", {"schemaType": format_.schema_type, "schema": text})["id"] for text in format_.schemas]
    return [b"\0" + each.to_bytes(4, "big") for each in ids]


def produce():
    rng = random.Random(task["seed"])
    marks = {topic: register(topic) for topic in formats}
    settings = {"bootstrap.servers": task["bootstrap"], "transactional.id": "tables", "log_level": 0, "reconnect.backoff.max.ms": 300}
    producer = Producer(settings)
    producer.init_transactions(WAIT_SECONDS)
    number = 0
    while not select.select([sys.stdin], [], [], 0.15)[0] or number < VERSIONS * TRANSACTIONS_PER_VERSION:
        producer.begin_transaction()
        try:
            for topic, format_ in formats.items():
                for _ in range(rng.randrange(1, 12)):
                    version = rng.randint(0, min(VERSIONS - 1, number // TRANSACTIONS_PER_VERSION))
                    value = marks[topic][version] + format_.encode(value_of(format_.type, version, rng, format_.has_nan), version)
                    producer.produce(
                        topic,
                        rng.choices([value, None, UNDECODABLE], [30, 1, 1])[0],
                        rng.choice([None, rng.randbytes(rng.randrange(20))]),
                        partition=rng.randrange(PARTITIONS),
                        # Late records give the first day enough files for a merge.
                        timestamp=FIRST_MS + rng.choice([0, number, number]) * 24 * HOUR_MS // TRANSACTIONS_PER_DAY + rng.randrange(HOUR_MS),
                        headers=[("trace", rng.choice([None, rng.randbytes(3)])) for _ in range(rng.randrange(3))],
                    )
            producer.flush(WAIT_SECONDS)
            (producer.abort_transaction if rng.random() < 0.25 else producer.commit_transaction)(WAIT_SECONDS)
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            producer.abort_transaction(WAIT_SECONDS)
        number += 1
        print(number, flush=True)


def consume(topic):
    """The rows that the table should have."""
    settings = {"bootstrap.servers": task["bootstrap"], "group.id": "none", "isolation.level": "read_committed", "enable.partition.eof": True}
    consumer = Consumer({**settings, "enable.auto.commit": False, "fetch.wait.max.ms": 50, "log_level": 0})
    partitions = [TopicPartition(topic, each, 0) for each in range(PARTITIONS)]
    consumer.assign(partitions)
    marks, rows, ended = register(topic), [], set()
    while len(ended) < PARTITIONS:
        record = consumer.poll(WAIT_SECONDS)
        assert record is not None, f"{topic} cannot be read to its end"
        if record.error():
            assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
            ended.add(record.partition())
            continue
        value = record.value()
        row = {
            "_kafka_partition": record.partition(),
            "_offset": record.offset(),
            "_timestamp": EPOCH + record.timestamp()[1] * 1000 * MICROSECOND,
            "_key": record.key(),
            "_headers": [{"key": key, "value": each} for key, each in record.headers() or []],
            "_is_tombstone": value is None,
        }
        if value == UNDECODABLE:
            row.update(_value=value, _error="the value cannot be decoded: the registry has no schema 28672")
        elif value is not None:
            version = next(at for at, mark in enumerate(marks) if value.startswith(mark))
            row.update(formats[topic].decode(value[len(marks[version]) :], version))
            if marks[version]:
                row.update(_schema_id=int.from_bytes(marks[version], "big"), _record_type=formats[topic].record_type)
        rows.append(row)
    consumer.close()
    return rows


def canonical(value):
    """JSON that shows the type and all digits of each value, without fields that are null."""
    if value is None or isinstance(value, (bool, str)):
        return value
    if isinstance(value, float) and not math.isfinite(value):
        return "number " + json.dumps(value)
    if isinstance(value, (int, float, Decimal)):
        return f"number {Decimal(value).normalize() + 0:f}"
    if isinstance(value, bytes):
        return f"bytes {value.hex()}"
    if isinstance(value, dt.datetime):
        return f"instant {(value - EPOCH) // MICROSECOND}" if value.tzinfo else f"local {(value.replace(tzinfo=EPOCH.tzinfo) - EPOCH) // MICROSECOND}"
    if isinstance(value, dt.date):
        return f"date {value}"
    if isinstance(value, dt.time):
        return value.isoformat(timespec="microseconds")
    if isinstance(value, list):
        return [canonical(each) for each in value]
    return {name: canonical(each) for name, each in value.items() if each is not None}


def without_voids(value):
    """Without a schema, an empty list or object is null until a value shows its type."""
    if isinstance(value, dict):
        return {name: part for name, each in value.items() if (part := without_voids(each)) is not None} or None
    if isinstance(value, list):
        return [part for each in value if (part := without_voids(each)) is not None] or None
    return value


def without_empty_groups(value, type_):
    """PyIceberg reads a list or map of structs that is null as empty: ArrowProjectionVisitor rebuilds it without its nulls."""
    if value is None or type_.is_primitive:
        return value
    if type_.is_struct:
        parts = {name: without_empty_groups(each, field.field_type) if (field := type_.field_by_name(name)) else each for name, each in value.items()}
        return {name: part for name, part in parts.items() if part is not None}
    item = type_.element_type if isinstance(value, list) else type_.value_type
    if not value and item.is_struct:
        return None
    if isinstance(value, list):
        return [without_empty_groups(each, item) for each in value]
    return {key: without_empty_groups(each, item) for key, each in value.items()}


def assert_same(topic, reader, rows, wanted, struct):
    if reader == "PyIceberg":
        rows, wanted = ([without_empty_groups(row, struct) for row in some] for some in (rows, wanted))
    if formats[topic].schema_type is None:
        rows, wanted = without_voids(rows), without_voids(wanted)
    position = lambda row: (row["_kafka_partition"], row["_offset"])
    rows, wanted = sorted(rows, key=position), sorted(wanted, key=position)
    assert list(map(position, rows)) == list(map(position, wanted)), f"{reader} has {len(rows)} rows of {topic}, a consumer {len(wanted)}"
    for row, other in zip(rows, wanted):
        differences = {name: (row.get(name), other.get(name)) for name in {*row, *other} if row.get(name) != other.get(name)}
        assert not differences, f"{reader} and a consumer differ in {topic} at {position(row)}: {differences}"


OPERATORS = {"lt": operator.lt, "lt-eq": operator.le, "eq": operator.eq, "gt-eq": operator.ge, "gt": operator.gt}


def filters_of(topic, rows, rng):
    """(column, operator, value). The extremes of a column are the bounds of some file. The first filter leaves out most files."""
    filters = [("_timestamp", "gt-eq", max(row["_timestamp"] for row in rows)), ("name", "is-null", None)]
    scalars = [name for name, type_ in fields_of(formats[topic].type, 0) if type_ in ("decimal", "unsigned", "date", "local")]
    for column in ["_timestamp", "_offset", "id", "name", "ratio", "at", "region", *scalars[:5]]:
        values = sorted(row[column] for row in rows if row.get(column) is not None and (column != "ratio" or math.isfinite(row[column])))
        filters.append(rng.choice([(column, "lt-eq", values[0]), (column, "gt-eq", values[-1])]))
        filters.append((column, rng.choice(list(OPERATORS)), rng.choice(values)))
    # Readers disagree on whether NaN is greater than a number.
    return [(column, "eq" if column == "ratio" and name.startswith("gt") else name, value) for column, name, value in filters]


def expression(column, name, value, schema):
    """A filter in the JSON of Iceberg's REST API."""
    if name == "is-null":
        return {"type": name, "term": column}
    if isinstance(value, dt.date):
        value = value.isoformat()
    elif hasattr(schema.find_field(column).field_type, "scale"):
        value = f"{Decimal(value):.{schema.find_field(column).field_type.scale}f}"
    # The Java library orders null before all values; SQL engines exclude it like this.
    return {"type": "and", "left": {"type": "not-null", "term": column}, "right": {"type": name, "term": column, "value": value}}


def assert_filtered(what, filters, rows, results, files):
    for (column, name, value), result in zip(filters, results, strict=True):
        is_match = lambda found: found is None if name == "is-null" else found is not None and OPERATORS[name](found, value)
        wanted = sorted([row["_kafka_partition"], row["_offset"]] for row in rows if is_match(row.get(column)))
        assert sorted(result["positions"]) == wanted, f"{what}: {column} {name} {value!r} has {len(result['positions'])} rows, not {len(wanted)}"
    assert 0 < results[0]["files"] < files, f"{what}: a filter on time reads {results[0]['files']} of {files} files"


def read_with_pyiceberg(table, filters):
    from pyiceberg import expressions

    classes = {"lt": "LessThan", "lt-eq": "LessThanOrEqual", "eq": "EqualTo", "gt-eq": "GreaterThanOrEqual", "gt": "GreaterThan"}
    filtered = []
    for column, name, value in filters:
        value = Decimal(value) if hasattr(table.schema().find_field(column).field_type, "scale") else value
        scan = table.scan(
            expressions.IsNull(column) if name == "is-null" else getattr(expressions, classes[name])(column, value),
            ("_kafka_partition", "_offset"),
        )
        positions = [list(row.values()) for row in scan.to_arrow().to_pylist()]
        filtered.append({"positions": positions, "files": None if filtered else len(scan.plan_files())})
    return {"rows": canonical(table.scan().to_arrow().to_pylist(maps_as_pydicts="strict")), "filtered": filtered}


def wait_for_rows(counts):
    deadline = time.time() + WAIT_SECONDS
    while True:
        tables = ask("/_api/iceberg")["tables"]
        if len(tables) == len(counts) and all(each["rows"] >= counts[each["name"]] and each["lagRecords"] == 0 for each in tables):
            assert all(each["missedRecords"] == 0 for each in tables), tables
            return
        assert time.time() < deadline, f"the tables do not reach {counts}: {tables}"
        time.sleep(0.2)


def compare():
    from pyiceberg.catalog import load_catalog

    rng = random.Random(task["seed"])
    wanted = {topic: consume(topic) for topic in formats}
    wait_for_rows({topic: len(rows) for topic, rows in wanted.items()})
    properties = {"uri": task["url"] + "/iceberg", **task["store"]}
    catalog = load_catalog("chronik", **properties)
    assert sorted(catalog.list_tables("chronik")) == sorted(("chronik", topic) for topic in formats)
    assert catalog.table_exists("chronik.avro") and not catalog.table_exists("chronik.none")
    tables = {topic: catalog.load_table(f"chronik.{topic}") for topic in formats}
    filters = {topic: filters_of(topic, rows, rng) for topic, rows in wanted.items()}
    expressions = {topic: [expression(*each, tables[topic].schema()) for each in filters[topic]] for topic in formats}
    paths = [f"{task['folder']}/java-{name}.json" for name in ("task", "result")]
    with open(paths[0], "w") as file:
        json.dump({"catalog": properties, "filters": expressions}, file)
    with subprocess.Popen([*task["java"], *paths]) as java:
        results = {"PyIceberg": {topic: read_with_pyiceberg(table, filters[topic]) for topic, table in tables.items()}}
    assert java.returncode == 0, "the Java reader has failed"
    with open(paths[1]) as file:
        results["Java"] = json.load(file)
    for topic, rows in wanted.items():
        files = int(tables[topic].current_snapshot().summary["total-data-files"])
        for reader, result in results.items():
            assert_same(topic, reader, result[topic]["rows"], canonical(rows), tables[topic].schema().as_struct())
            assert_filtered(f"{reader}, {topic}", filters[topic], rows, result[topic]["filtered"], files)
        print(f"{topic}: {len(rows)} rows in {files} files, {len(filters[topic])} filters, {tables[topic].metadata.last_sequence_number} snapshots")


{"produce": produce, "compare": compare}[command]()
