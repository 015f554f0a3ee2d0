"""Prints otlp-request.json: one request for logs, as the package opentelemetry-proto encodes it."""
import base64
import json

from google.protobuf.json_format import MessageToDict
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest
from opentelemetry.exporter.otlp.proto.common._internal import _encode_attributes, _encode_value

TRACE, SPAN = "5b8efff798038103d269b633813fc60c", "eee19b7ec3c1b174"
OBSERVED = 1767323046_000000000
ATTRIBUTES = {
    "id": 2**53 + 1,
    "least": -(2**63),
    "ratio": 0.5,
    "paid": False,
    "raw": b"\0\1",
    "tags": ["a", {"b": 1}],
    "http": {"request.method": "GET"},
}

request = ExportLogsServiceRequest()
resource_logs = request.resource_logs.add(resource={"attributes": _encode_attributes({"service.name": "shop"})})
scope = {"name": "orders", "version": "1.2", "attributes": _encode_attributes({"team": "a"})}
records = resource_logs.scope_logs.add(scope=scope).log_records
records.add(
    time_unix_nano=1767323045_123456789,
    observed_time_unix_nano=OBSERVED,
    severity_number=17,
    severity_text="Fehler",
    event_name="order.failed",
    body=_encode_value('card "refused"\nä'),
    attributes=_encode_attributes(ATTRIBUTES),
    dropped_attributes_count=2,
    flags=1,
    trace_id=bytes.fromhex(TRACE),
    span_id=bytes.fromhex(SPAN),
)
records.add(observed_time_unix_nano=OBSERVED, severity_number=14, body=_encode_value({"user": {"id": 7}}), trace_id=bytes(16))

as_json = MessageToDict(request, use_integers_for_enums=True)
# OTLP differs from Protobuf's JSON in its ids.
first, second = as_json["resourceLogs"][0]["scopeLogs"][0]["logRecords"]
first.update(traceId=TRACE.upper(), spanId=SPAN)
second.update(traceId="0" * 32)
print(json.dumps({"protobuf": base64.b64encode(request.SerializeToString()).decode(), "json": as_json}))
