"""Reads a schema with its cases from each line, and writes what Protobuf's runtime or the jsonschema library makes of them."""

import base64
import decimal
import json
import pathlib
import sys
import tempfile

import grpc_tools
import jsonschema
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from google.type import date_pb2
from grpc_tools import protoc

INCLUDES = [pathlib.Path(grpc_tools.__file__).parent / "_proto", pathlib.Path(date_pb2.__file__).parents[2]]


def compile_schema(text):
    pool = descriptor_pool.DescriptorPool()
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "main.proto").write_text(text)
        paths = [f"-I{path}" for path in [folder, *INCLUDES]]
        # An Any may hold messages that the schema does not import.
        files = ["main.proto", *(f"google/protobuf/{name}.proto" for name in ["any", "duration", "empty", "struct", "timestamp", "wrappers"])]
        if protoc.main(["protoc", *paths, "--include_imports", f"-o{folder}/set", *files]) != 0:
            sys.exit(f"protoc refuses {text}")
        for file in descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(folder, "set").read_bytes()).file:
            pool.Add(file)
    return pool


def protobuf_answers(group):
    pool = compile_schema(group["schema"])
    kind = message_factory.GetMessageClass(pool.FindMessageTypeByName(group["type"]))

    def show(data):
        return json_format.MessageToDict(
            kind.FromString(data), preserving_proto_field_name=True, always_print_fields_with_no_presence=True, descriptor_pool=pool
        )

    for case in group["cases"]:
        try:
            if "bytes" in case:
                data = base64.b64decode(case["bytes"])
            else:
                data = json_format.Parse(case["json"], kind(), descriptor_pool=pool).SerializeToString(deterministic=True)
            shown = show(data)
            answer = {"bytes": base64.b64encode(data).decode(), "shown": json.dumps(shown, ensure_ascii=False, separators=(",", ":"))}
        except Exception as error:
            yield {"refusal": f"{type(error).__name__}: {str(error).rsplit(': ', 1)[-1][:60]}"}
            continue
        if "ours" in case:
            answer["isOursEqual"] = show(base64.b64decode(case["ours"])) == shown
        yield answer


def exact(text):
    """With doubles the library would find that 0.07 is no multiple of 0.01."""

    def number(digits):
        value = decimal.Decimal(digits)
        return int(value) if value == value.to_integral_value() else value

    return json.loads(text, parse_float=number)


def json_schema_answers(group):
    schema = exact(group["schema"])
    kind = jsonschema.validators.validator_for(schema, default=jsonschema.Draft7Validator)
    kind.check_schema(schema)
    validator = kind(schema, format_checker=jsonschema.Draft202012Validator.FORMAT_CHECKER)
    for case in group["cases"]:
        error = next(validator.iter_errors(exact(case["json"])), None)
        yield {} if error is None else {"refusal": str(error.validator)}


decimal.getcontext().prec = 1000
answers = {"PROTOBUF": protobuf_answers, "JSON": json_schema_answers}[sys.argv[1]]
for line in sys.stdin:
    print(json.dumps(list(answers(json.loads(line)))))
