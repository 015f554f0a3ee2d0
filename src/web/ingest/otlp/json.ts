// OTLP in JSON: the names are in camel case, ids are hexadecimal, and 64-bit integers are numbers or texts.
// Protobuf's libraries write JSON differently, and those forms are read too, since ignoring them would lose fields.
import { HttpError } from '../../../base/index.ts';
import { isObject, parseJson } from '../../../decoding/index.ts';
import {
  type Attributes,
  DEPTH_MAX,
  type LogRecord,
  originMembers,
  type ReadLog,
  SEVERITIES,
  type Value,
} from './log-record.ts';

type Json = Readonly<Record<string, unknown>>;

/** A number that JSON.parse may round. Nearly all senders write such numbers as texts, which parse several times faster. */
const LONG_NUMBER = /"\s*:\s*-?\d{16}/;
const INTEGER = /^-?\d{1,20}$/;
/** An underscore in a field's name. Only a name can end in a letter, a quote and a colon. */
const PROTO_NAME = /_(?=[a-z_]{1,20}"\s*:)([a-z])/g;
const TRACE_ID = { hex: /^[\da-f]{32}$/i, base64: /^[\w+/-]{22}==$/ };
const SPAN_ID = { hex: /^[\da-f]{16}$/i, base64: /^[\w+/-]{11}=$/ };
const SEVERITY_NUMBERS = new Map<unknown, number>(
  ['UNSPECIFIED', ...SEVERITIES.flatMap((name) => [name, `${name}2`, `${name}3`, `${name}4`])].map((name, number) => [
    `SEVERITY_NUMBER_${name}`,
    number,
  ]),
);

/** The records of an `ExportLogsServiceRequest`. Unknown fields are ignored. Throws HttpError or SyntaxError. */
export function* jsonLogs(given: string): Generator<ReadLog, void> {
  const text = given.replace(PROTO_NAME, (_, letter: string) => letter.toUpperCase());
  const request = objectOf(LONG_NUMBER.test(text) ? parseJson(text) : JSON.parse(text), 'the request');
  const [other] = Object.keys(request);
  // Ignoring these fields would acknowledge a request whose logs are not stored.
  if (request['resourceLogs'] === undefined && other !== undefined)
    throw new HttpError(400, `the request has [${other.slice(0, 100)}], but no [resourceLogs]`);
  for (const resourceLogs of objectsIn(request, 'resourceLogs')) {
    const resource = attributesOf(objectOf(resourceLogs['resource'], 'resource'), 'attributes', 0);
    for (const scopeLogs of objectsIn(resourceLogs, 'scopeLogs')) {
      const scope = objectOf(scopeLogs['scope'], 'scope');
      const [name, version] = [textIn(scope, 'name'), textIn(scope, 'version')];
      const origin = originMembers(resource, { name, version, attributes: attributesOf(scope, 'attributes', 0) });
      for (const json of objectsIn(scopeLogs, 'logRecords')) yield { record: recordOrError(json), origin };
    }
  }
}

function recordOrError(json: Json): LogRecord | Error {
  try {
    return {
      timeNanos: nanosIn(json, 'timeUnixNano'),
      observedNanos: nanosIn(json, 'observedTimeUnixNano'),
      severityNumber: SEVERITY_NUMBERS.get(json['severityNumber']) ?? Number(integerIn(json, 'severityNumber')),
      severityText: textIn(json, 'severityText'),
      eventName: textIn(json, 'eventName'),
      body: anyValue(objectOf(json['body'], 'body'), 0),
      attributes: attributesOf(json, 'attributes', 0),
      droppedAttributes: Number(integerIn(json, 'droppedAttributesCount')),
      traceId: idIn(json, 'traceId', TRACE_ID),
      spanId: idIn(json, 'spanId', SPAN_ID),
      flags: Number(integerIn(json, 'flags')),
    };
  } catch (error) {
    if (error instanceof HttpError) return error;
    throw error;
  }
}

function attributesOf(json: Json, name: string, depth: number): Attributes {
  const attributes = new Map<string, Value>();
  for (const pair of objectsIn(json, name))
    attributes.set(textIn(pair, 'key'), anyValue(objectOf(pair['value'], 'value'), depth));
  return attributes;
}

function anyValue(json: Json, depth: number): Value {
  if (depth > DEPTH_MAX) throw new HttpError(400, `a value is nested more than ${DEPTH_MAX} levels deep`);
  const { stringValue, intValue, boolValue, doubleValue, bytesValue, arrayValue, kvlistValue } = json;
  if (stringValue != null) return textIn(json, 'stringValue');
  if (intValue != null) return integerIn(json, 'intValue');
  if (typeof boolValue === 'boolean') return boolValue;
  if (boolValue != null) throw wrong('boolValue', 'true or false');
  if (doubleValue != null) {
    const number = Number(doubleValue);
    if (Number.isNaN(number) && doubleValue !== 'NaN') throw wrong('doubleValue', 'a number');
    return number;
  }
  if (bytesValue != null) return Buffer.from(textIn(json, 'bytesValue'), 'base64');
  if (kvlistValue != null) return attributesOf(objectOf(kvlistValue, 'kvlistValue'), 'values', depth + 1);
  if (arrayValue == null) return null;
  return objectsIn(objectOf(arrayValue, 'arrayValue'), 'values').map((each) => anyValue(each, depth + 1));
}

function objectOf(value: unknown, name: string): Json {
  if (value === undefined || value === null) return {};
  if (!isObject(value)) throw wrong(name, 'an object');
  return value;
}

function objectsIn(json: Json, name: string): readonly Json[] {
  const list = json[name] ?? [];
  if (!Array.isArray(list) || !list.every(isObject)) throw wrong(name, 'a list of objects');
  return list;
}

function textIn(json: Json, name: string): string {
  const text = json[name] ?? '';
  if (typeof text !== 'string') throw wrong(name, 'a text');
  return text;
}

function integerIn(json: Json, name: string): number | bigint {
  const value = json[name] ?? 0;
  if (typeof value === 'bigint' || Number.isInteger(value)) return value as number | bigint;
  if (typeof value !== 'string' || !INTEGER.test(value)) throw wrong(name, 'an integer');
  return BigInt(value);
}

function nanosIn(json: Json, name: string): bigint {
  const nanos = BigInt(integerIn(json, name));
  if (BigInt.asUintN(64, nanos) !== nanos) throw wrong(name, 'nanoseconds since 1970');
  return nanos;
}

/** By logs.proto, a record with an invalid id belongs to no trace. */
function idIn(json: Json, name: string, { hex, base64 }: typeof TRACE_ID): string {
  const id = textIn(json, name);
  if (hex.test(id)) return id.toLowerCase();
  return base64.test(id) ? Buffer.from(id, 'base64').toString('hex') : '';
}

function wrong(name: string, expected: string): HttpError {
  return new HttpError(400, `[${name}] must be ${expected}`);
}
