import { isoTimeText } from '../../../base/index.ts';
import { toJson } from '../../../decoding/index.ts';

/** OTLP's `AnyValue`. A list of keys and values is a Map. */
export type Value = string | number | bigint | boolean | null | Uint8Array | readonly Value[] | Attributes;
export type Attributes = ReadonlyMap<string, Value>;

/** Of lists within a value. A record with more could not be decoded. */
export const DEPTH_MAX = 64;

export interface Scope {
  name: string;
  version: string;
  attributes: Attributes;
}

/** OTLP's `LogRecord`, in either encoding. Zero and empty mean absent. */
export interface LogRecord {
  timeNanos: bigint;
  observedNanos: bigint;
  severityNumber: number;
  severityText: string;
  eventName: string;
  body: Value;
  attributes: Attributes;
  droppedAttributes: number;
  /** Hexadecimal. */
  traceId: string;
  spanId: string;
  flags: number;
}

/** A log record, with the members that it shares with the others of its resource and scope. */
export interface ReadLog {
  /** An error says why this one record cannot be read. */
  readonly record: LogRecord | Error;
  readonly origin: string;
}

/** The names of severities, each of which has four numbers. */
export const SEVERITIES = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'];
const TRACE_FLAGS_MASK = 0xff;
const NANOS_PER_MS = 1_000_000n;

/** The JSON members of a resource and a scope, each after a comma. */
export function originMembers(resource: Attributes, { name, version, attributes }: Scope): string {
  const scope = member('scope.name', name || null) + member('scope.version', version || null);
  return member('resource', resource) + scope + member('scope.attributes', attributes);
}

/** The record's own time, or else the time at which it was observed, or else `nowMs`. */
export function timeMsOf({ timeNanos, observedNanos }: LogRecord, nowMs: number): number {
  return Number((timeNanos || observedNanos) / NANOS_PER_MS) || nowMs;
}

/** The log record as a flat JSON object. */
export function logJson(record: LogRecord, origin: string, nowMs: number): string {
  const { timeNanos, observedNanos, severityNumber, severityText, traceId } = record;
  const time = timeText(timeNanos || observedNanos || BigInt(nowMs) * NANOS_PER_MS);
  return (
    `{"@timestamp":"${time}"` +
    (observedNanos === 0n ? '' : `,"observed_timestamp":"${timeText(observedNanos)}"`) +
    member('severity_text', severityText || (SEVERITIES[(severityNumber - 1) >> 2] ?? null)) +
    member('severity_number', severityNumber || null) +
    member('event_name', record.eventName || null) +
    member('body', record.body) +
    member('trace_id', idOf(traceId)) +
    member('span_id', idOf(record.spanId)) +
    member('trace_flags', idOf(traceId) === null ? null : record.flags & TRACE_FLAGS_MASK) +
    member('attributes', record.attributes) +
    member('dropped_attributes_count', record.droppedAttributes || null) +
    `${origin}}`
  );
}

/** An id of zeros means that there is none. */
function idOf(hex: string): string | null {
  return /[^0]/.test(hex) ? hex : null;
}

function timeText(nanos: bigint): string {
  return isoTimeText({ ms: Number(nanos / NANOS_PER_MS), nanos: Number(nanos % NANOS_PER_MS) });
}

/** A map becomes a member for each of its keys, whose name continues `name` after a dot. */
function member(name: string, value: Value): string {
  if (value === null) return '';
  if (!(value instanceof Map)) return `,${JSON.stringify(name)}:${valueJson(value)}`;
  let members = '';
  for (const [key, each] of value) {
    if (each instanceof Map) return member(name, flattened(value));
    members += member(`${name}.${key}`, each);
  }
  return members;
}

/** A key with a dot and a nested map can have the same name. Their values become a list, so that none is lost. */
function flattened(attributes: Attributes): Attributes {
  const all = new Map<string, Value[]>();
  const add = (prefix: string, map: Attributes): void => {
    for (const [key, value] of map) {
      const name = prefix + key;
      if (value instanceof Map) add(`${name}.`, value);
      else if (value !== null) (all.get(name) ?? all.set(name, []).get(name)!).push(value);
    }
  };
  add('', attributes);
  return new Map(Array.from(all, ([name, values]) => [name, values.length === 1 ? values[0]! : values]));
}

function valueJson(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(valueJson).join(',')}]`;
  if (!(value instanceof Map)) return toJson(value);
  return `{${Array.from(value, ([key, each]) => `${JSON.stringify(key)}:${valueJson(each)}`).join(',')}}`;
}
