// OTLP in Protocol Buffers. The field numbers are those of logs.proto, common.proto and logs_service.proto.
import { ProtobufError, ProtobufReader } from '../../../base/index.ts';
import { ByteWriter } from '../../../decoding/index.ts';
import { DEPTH_MAX, type LogRecord, originMembers, type ReadLog, type Scope, type Value } from './log-record.ts';

/** Of one log record, resource or scope, since two bytes can stand for an object. */
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;
const [TRACE_ID_BYTES, SPAN_ID_BYTES] = [16, 8];

/** The records of an `ExportLogsServiceRequest`. Throws ProtobufError. */
export function* protobufLogs(request: Buffer): Generator<ReadLog, void> {
  for (const resourceLogs of fieldsOf(request, 1)) {
    const resource = new Map<string, Value>();
    for (const bytes of fieldsOf(resourceLogs, 1))
      for (const reader = limited(bytes); reader.next();)
        if (reader.field === 1) readPair(reader.message(), resource, 0);
    for (const scopeLogs of fieldsOf(resourceLogs, 2)) {
      const [scope = Buffer.alloc(0)] = fieldsOf(scopeLogs, 1);
      const origin = originMembers(resource, readScope(limited(scope)));
      for (const bytes of fieldsOf(scopeLogs, 2)) yield { record: recordOrError(bytes), origin };
    }
  }
}

/** An `ExportLogsServiceResponse`. */
export function protobufAnswer(rejected: number, errorMessage: string): Buffer {
  if (rejected === 0) return Buffer.alloc(0);
  const partialSuccess = new ByteWriter();
  partialSuccess.varint(1 << 3);
  partialSuccess.varint(rejected);
  partialSuccess.bytes(withLength(2, Buffer.from(errorMessage)));
  return withLength(1, partialSuccess.finish());
}

/** A `google.rpc.Status`. OTLP does not use its code. */
export function protobufStatus(message: string): Buffer {
  return withLength(2, Buffer.from(message));
}

function withLength(field: number, bytes: Buffer): Buffer {
  const writer = new ByteWriter();
  writer.varint((field << 3) | 2);
  writer.varint(bytes.length);
  writer.bytes(bytes);
  return writer.finish();
}

/** Fields may come in any order, so a message is read once for each. */
function* fieldsOf(message: Buffer, field: number): Generator<Buffer, void> {
  for (const reader = new ProtobufReader(message); reader.next();) if (reader.field === field) yield reader.bytes();
}

function limited(message: Buffer): ProtobufReader {
  if (message.length <= MESSAGE_BYTES_MAX) return new ProtobufReader(message);
  throw new ProtobufError(`a log record, resource or scope may have ${MESSAGE_BYTES_MAX} bytes`);
}

function readScope(reader: ProtobufReader): Scope {
  const scope = { name: '', version: '', attributes: new Map<string, Value>() };
  while (reader.next()) {
    if (reader.field === 1) scope.name = reader.text();
    else if (reader.field === 2) scope.version = reader.text();
    else if (reader.field === 3) readPair(reader.message(), scope.attributes, 0);
  }
  return scope;
}

function recordOrError(bytes: Buffer): LogRecord | Error {
  try {
    return readRecord(limited(bytes));
  } catch (error) {
    if (error instanceof ProtobufError) return error;
    throw error;
  }
}

function readRecord(reader: ProtobufReader): LogRecord {
  const attributes = new Map<string, Value>();
  const record: LogRecord = {
    timeNanos: 0n,
    observedNanos: 0n,
    severityNumber: 0,
    severityText: '',
    eventName: '',
    body: null,
    attributes,
    droppedAttributes: 0,
    traceId: '',
    spanId: '',
    flags: 0,
  };
  while (reader.next()) {
    const { field } = reader;
    if (field === 1) record.timeNanos = reader.fixedUint64();
    else if (field === 2) record.severityNumber = reader.int();
    else if (field === 3) record.severityText = reader.text();
    else if (field === 5) record.body = readValue(reader.message(), 0);
    else if (field === 6) readPair(reader.message(), attributes, 0);
    else if (field === 7) record.droppedAttributes = reader.int();
    else if (field === 8) record.flags = reader.fixedUint32();
    else if (field === 9) record.traceId = hexId(reader.bytes(), TRACE_ID_BYTES);
    else if (field === 10) record.spanId = hexId(reader.bytes(), SPAN_ID_BYTES);
    else if (field === 11) record.observedNanos = reader.fixedUint64();
    else if (field === 12) record.eventName = reader.text();
  }
  return record;
}

/** By logs.proto, a record with an id of another length belongs to no trace. */
function hexId(bytes: Buffer, length: number): string {
  return bytes.length === length ? bytes.toString('hex') : '';
}

function readPair(reader: ProtobufReader, into: Map<string, Value>, depth: number): void {
  let key = '';
  let value: Value = null;
  while (reader.next()) {
    if (reader.field === 1) key = reader.text();
    else if (reader.field === 2) value = readValue(reader.message(), depth);
  }
  into.set(key, value);
}

function readValue(reader: ProtobufReader, depth: number): Value {
  if (depth > DEPTH_MAX) throw new ProtobufError(`a value is nested more than ${DEPTH_MAX} levels deep`);
  let value: Value = null;
  while (reader.next()) {
    const { field } = reader;
    if (field === 1) value = reader.text();
    else if (field === 2) value = reader.int() !== 0;
    else if (field === 3) value = reader.exactInt();
    else if (field === 4) value = reader.double();
    else if (field === 5) value = readList(reader.message(), depth + 1);
    else if (field === 6) value = readMap(reader.message(), depth + 1);
    else if (field === 7) value = reader.bytes();
  }
  return value;
}

function readList(reader: ProtobufReader, depth: number): Value {
  const list: Value[] = [];
  while (reader.next()) if (reader.field === 1) list.push(readValue(reader.message(), depth));
  return list;
}

function readMap(reader: ProtobufReader, depth: number): Value {
  const map = new Map<string, Value>();
  while (reader.next()) if (reader.field === 1) readPair(reader.message(), map, depth);
  return map;
}
