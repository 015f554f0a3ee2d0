"""Generates schemas that gain fields from version to version, and values for them, in four formats.

A type is the name of a scalar, ("list", type), ("map", type), or ("struct", [(name, type, first version), ...]).
Values are encoded and decoded by each format's own library, never by Chronik.
"""

import datetime as dt
import io
import json
import math
import random
import re
from decimal import Decimal

import fastavro
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

VERSIONS = 3
EPOCH = dt.datetime(1970, 1, 1, tzinfo=dt.timezone.utc)
MICROSECOND = dt.timedelta(microseconds=1)
WORDS = ["", "a", "Zürich", "日本語", "😀", "it's", "null", "a rather long text with a common start"]


def generate(kinds, rng):
    """The type of a topic's values. The first fields are those that filters use."""
    numbers = iter(range(1000))

    def struct(depth, count):
        fields = [(f"f{next(numbers)}", any_type(depth + 1), 0 if at == 0 else rng.randrange(VERSIONS)) for at in range(count)]
        return ("struct", sorted(fields, key=lambda field: field[2]))

    def item(depth):
        return struct(depth, rng.randint(1, 3)) if depth < 3 and rng.random() < 0.4 else rng.choice(kinds)

    def any_type(depth):
        container = rng.choice(["list", "map", None, None])
        return (container, item(depth + 1)) if container else item(depth)

    fixed = [("id", "long", 0), ("name", "string", 0), ("ratio", "double", 0), ("at", "instant", 0), ("region", "region", 0)]
    each_kind = [(f"a_{kind}", kind, 0) for kind in kinds]
    return ("struct", fixed + each_kind + struct(0, 8)[1])


def fields_of(struct, version):
    return [(name, type_) for name, type_, since in struct[1] if since <= version]


def value_of(type_, version, rng, has_nan):
    if type_[0] == "struct":
        fields = fields_of(type_, version)
        return {name: value_of(each, version, rng, has_nan) if rng.random() < 0.85 else None for name, each in fields}
    if type_[0] == "list":
        return [value_of(type_[1], version, rng, has_nan) for _ in range(rng.randrange(3))]
    if type_[0] == "map":
        return {f"k{rng.randrange(4)}": value_of(type_[1], version, rng, has_nan) for _ in range(rng.randrange(3))}
    instant = lambda: EPOCH + rng.randint(-(2**52), 2**53) * MICROSECOND
    return {
        "long": lambda: rng.choice([-(2**63), 2**63 - 1, 2**53 + 1, 0, rng.randint(-1000, 1000), rng.randint(-(2**62), 2**62)]),
        "int": lambda: rng.randint(-(2**31), 2**31 - 1),
        "unsigned": lambda: rng.choice([0, 2**64 - 1, rng.getrandbits(64)]),
        "double": lambda: rng.choice([math.nan, -math.inf, 0.0]) if has_nan and rng.random() < 0.02 else rng.uniform(-1e6, 1e6),
        "float": lambda: rng.randint(-999, 999) / 4,
        "boolean": lambda: rng.random() < 0.5,
        "string": lambda: rng.choice(WORDS) + rng.choice(WORDS),
        "region": lambda: rng.choice(["north", "süd"]),
        "bytes": lambda: rng.randbytes(rng.randrange(20)),
        "decimal": lambda: Decimal(f"{rng.randint(-(10**26), 10**26)}e-4"),
        "instant": instant,
        "local": lambda: instant().replace(tzinfo=None),
        "date": lambda: instant().date(),
        "time": lambda: instant().time(),
    }[type_]()


class Avro:
    schema_type = "AVRO"
    record_type = "Root"
    has_nan = True
    SCALARS = {
        **{name: name for name in ["long", "int", "double", "float", "boolean", "string", "bytes"]},
        "decimal": {"type": "bytes", "logicalType": "decimal", "precision": 27, "scale": 4},
        "instant": {"type": "long", "logicalType": "timestamp-micros"},
        "local": {"type": "long", "logicalType": "local-timestamp-micros"},
        "date": {"type": "int", "logicalType": "date"},
        "time": {"type": "long", "logicalType": "time-micros"},
    }

    def __init__(self, rng):
        self.type = generate(list(self.SCALARS), rng)
        self.schemas = [json.dumps(self.render(self.type, version, "Root")) for version in range(VERSIONS)]
        self.parsed = [fastavro.parse_schema(json.loads(text)) for text in self.schemas]

    def render(self, type_, version, name):
        if type_[0] == "struct":
            fields = [{"name": each, "type": ["null", self.render(of, version, each.upper())], "default": None} for each, of in fields_of(type_, version)]
            return {"type": "record", "name": name, "fields": fields}
        if type_[0] == "list":
            return {"type": "array", "items": self.render(type_[1], version, name)}
        if type_[0] == "map":
            return {"type": "map", "values": self.render(type_[1], version, name)}
        return self.SCALARS.get(type_, "string")

    def encode(self, value, version):
        out = io.BytesIO()
        fastavro.schemaless_writer(out, self.parsed[version], value)
        return out.getvalue()

    def decode(self, payload, version):
        return fastavro.schemaless_reader(io.BytesIO(payload), self.parsed[version])


class Protobuf:
    schema_type = "PROTOBUF"
    record_type = "Root"
    has_nan = True
    SCALARS = {"long": "sint64", "int": "int32", "unsigned": "uint64", "double": "double", "float": "float", "boolean": "bool", "string": "string", "bytes": "bytes", "instant": "google.protobuf.Timestamp"}

    def __init__(self, rng):
        self.type = generate(list(self.SCALARS), rng)
        self.schemas, self.classes = [], []
        for version in range(VERSIONS):
            file = descriptor_pb2.FileDescriptorProto(name="value.proto", syntax="proto3", dependency=["google/protobuf/timestamp.proto"])
            texts = self.message(file, self.type, version, "Root")
            self.schemas.append('syntax = "proto3";\nimport "google/protobuf/timestamp.proto";\n' + "\n".join(texts))
            pool = descriptor_pool.DescriptorPool()
            pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
            pool.Add(file)
            self.classes.append(message_factory.GetMessageClass(pool.FindMessageTypeByName("Root")))

    def message(self, file, struct, version, name):
        """Adds a message and those of its fields to the descriptor, and returns their texts."""
        Field = descriptor_pb2.FieldDescriptorProto
        message, lines, others = file.message_type.add(name=name), [], []
        for number, (each, type_) in enumerate(fields_of(struct, version), 1):
            container = type_[0] if type_[0] in ("list", "map") else None
            item = type_[1] if container else type_
            word = each.upper() if item[0] == "struct" else self.SCALARS.get(item, "string")
            if item[0] == "struct":
                others += self.message(file, item, version, word)
            typed = {"type": Field.TYPE_MESSAGE, "type_name": f".{word}"} if not word.islower() else {"type": getattr(Field, f"TYPE_{word.upper()}")}
            if container == "map":
                entry = message.nested_type.add(name=f"{each.title()}Entry", options={"map_entry": True})
                entry.field.add(name="key", number=1, label=Field.LABEL_OPTIONAL, type=Field.TYPE_STRING)
                entry.field.add(name="value", number=2, label=Field.LABEL_OPTIONAL, **typed)
                typed = {"type": Field.TYPE_MESSAGE, "type_name": f".{name}.{entry.name}"}
            message.field.add(name=each, number=number, label=Field.LABEL_REPEATED if container else Field.LABEL_OPTIONAL, **typed)
            declared = {"list": f"repeated {word}", "map": f"map<string, {word}>", None: word}[container]
            lines.append(f"  {declared} {each} = {number};")
        return ["\n".join([f"message {name} {{", *lines, "}"]), *others]

    def encode(self, value, version):
        def plain(part):
            if isinstance(part, dt.datetime):
                return timestamp_pb2.Timestamp(seconds=(part - EPOCH) // dt.timedelta(seconds=1), nanos=part.microsecond * 1000)
            return [plain(each) for each in part] if isinstance(part, list) else part

        def fill(message, fields):
            for name, part in fields.items():
                field = message.DESCRIPTOR.fields_by_name[name]
                target = getattr(message, name)
                if part is None:
                    continue
                if isinstance(part, list):
                    for each in part:
                        put(target.add(), each) if field.message_type else target.append(each)
                elif field.message_type and field.message_type.GetOptions().map_entry:
                    for key, each in part.items():
                        put(target[key], each) if isinstance(each, (dict, dt.datetime)) else target.update({key: each})
                elif field.message_type:
                    put(target, part)
                else:
                    setattr(message, name, part)

        def put(message, part):
            message.SetInParent()
            fill(message, part) if isinstance(part, dict) else message.MergeFromString(plain(part).SerializeToString())

        message = self.classes[version]()
        fill(message, value)
        # The index of the first message.
        return b"\0" + message.SerializeToString()

    def decode(self, payload, version):
        def read(part, type_):
            if type_[0] == "struct":
                is_set = lambda name: not part.DESCRIPTOR.fields_by_name[name].has_presence or part.HasField(name)
                return {name: read(getattr(part, name), each) for name, each in fields_of(type_, version) if is_set(name)}
            if type_[0] == "list":
                return [read(each, type_[1]) for each in part]
            if type_[0] == "map":
                return {key: read(part[key], type_[1]) for key in part}
            return EPOCH + (part.seconds * 10**6 + part.nanos // 1000) * MICROSECOND if type_ == "instant" else part

        return read(self.classes[version].FromString(payload[1:]), self.type)


class PlainJson:
    schema_type = None
    has_nan = False
    SCALARS = {
        "long": {"type": "integer"},
        "double": {"type": "number"},
        "boolean": {"type": "boolean"},
        "string": {"type": "string"},
        "instant": {"type": "string", "format": "date-time"},
        "date": {"type": "string", "format": "date"},
    }

    def __init__(self, rng):
        self.type = generate(list(self.SCALARS), rng)

    def encode(self, value, version):
        return json.dumps(value, default=lambda time: time.isoformat(), ensure_ascii=random.random() < 0.5).encode()

    def decode(self, payload, version):
        def with_times(part):
            if isinstance(part, dict):
                return {name: with_times(each) for name, each in part.items()}
            if isinstance(part, list):
                return [with_times(each) for each in part]
            if isinstance(part, str) and re.match(r"\d{4}-", part):
                return (dt.datetime if "T" in part else dt.date).fromisoformat(part)
            return part

        return with_times(json.loads(payload))


class JsonSchema(PlainJson):
    schema_type = "JSON"
    record_type = None

    def __init__(self, rng):
        super().__init__(rng)
        self.schemas = [json.dumps(self.render(self.type, version)) for version in range(VERSIONS)]

    def render(self, type_, version):
        if type_[0] == "struct":
            properties = {name: {"oneOf": [{"type": "null"}, self.render(each, version)]} for name, each in fields_of(type_, version)}
            return {"type": "object", "properties": properties, "additionalProperties": False}
        if type_[0] == "list":
            return {"type": "array", "items": self.render(type_[1], version)}
        if type_[0] == "map":
            return {"type": "object", "additionalProperties": self.render(type_[1], version)}
        return self.SCALARS.get(type_, {"type": "string"})


def formats_of(seed):
    """By the name of the topic."""
    classes = {"avro": Avro, "protobuf": Protobuf, "json-schema": JsonSchema, "json": PlainJson}
    return {topic: each(random.Random(f"{seed} {topic}")) for topic, each in classes.items()}
