"""Sends numbered lines with Elasticsearch's client or OpenTelemetry's SDK: senders.py (bulk|otlp) URL COUNT"""
import logging
import sys

kind, url, count = sys.argv[1], sys.argv[2], int(sys.argv[3])

if kind == "bulk":
    from elasticsearch import Elasticsearch, helpers

    client = Elasticsearch(url)
    documents = [{"message": f"line {n} ä", "n": n} for n in range(count)]
    actions = ({"_index": "python-2027.01.05", "_id": each["n"], "_source": each} for each in documents)
    assert helpers.bulk(client, actions) == (count, [])
    client.indices.refresh(index="python-2027.01.05")
    hits = client.search(index="python-*", query={"term": {"n": 7}})["hits"]["hits"]
    assert [hit["_source"] for hit in hits] == [documents[7]], hits
    # The topic has a partition for each node, so the order differs.
    scanned = [hit["_source"] for hit in helpers.scan(client, index="python-*")]
    assert sorted(scanned, key=lambda each: each["n"]) == documents, len(scanned)
    _, [refused] = helpers.bulk(client, [{"_op_type": "delete", "_index": "python", "_id": 1}], raise_on_error=False)
    assert "[delete] is not supported" in refused["delete"]["error"]["reason"], refused
else:
    from opentelemetry._logs import SeverityNumber
    from opentelemetry.exporter.otlp.proto.http._log_exporter import OTLPLogExporter
    from opentelemetry.sdk._logs import LoggerProvider
    from opentelemetry.sdk._logs.export import BatchLogRecordProcessor
    from opentelemetry.sdk.trace import TracerProvider

    logging.basicConfig()
    provider = LoggerProvider()
    provider.add_log_record_processor(BatchLogRecordProcessor(OTLPLogExporter()))
    with TracerProvider().get_tracer("shop").start_as_current_span("order") as span:
        for n in range(count):
            provider.get_logger("shop").emit(body=f"line {n} ä", severity_number=SeverityNumber.WARN, attributes={"n": n})
    provider.shutdown()
    print(f"{span.get_span_context().trace_id:032x}")
