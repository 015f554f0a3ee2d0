import { ProtobufReader } from '../../base/index.ts';
import { type Buckets, exponentialBuckets, plainBuckets } from './buckets.ts';

/** Longer names and values are cut off. */
const TEXT_BYTES_MAX = 256;
/** Further attributes of a value are left out. */
const ATTRIBUTES_MAX = 16;
/** AggregationTemporality. */
const DELTA = 1;

export type Attributes = readonly (readonly [name: string, value: string])[];

/** A value of a metric, as the client sent it. */
export interface DataPoint {
  readonly name: string;
  readonly attributes: Attributes;
  /** For a histogram, the sum of the observed values. */
  readonly value: number;
  /** Set only for histograms. */
  readonly buckets?: Buckets;
  /** A sum that only grows, and not a momentary value. */
  readonly isCounter: boolean;
  /** The value is the change since the previous one. */
  readonly isDelta: boolean;
}

/** A part of a payload: the client's resource attributes, or a data point. */
export type TelemetryPart = { readonly resource: Attributes } | DataPoint;

/**
 * Decodes the metrics of a client: a MetricsData message of OpenTelemetry (OTLP). Returns the values of gauges, sums
 * and histograms, and skips summaries, which OpenTelemetry has given up. Throws ProtobufError.
 */
export function* decodeTelemetry(payload: Buffer): Generator<TelemetryPart> {
  const data = new ProtobufReader(payload);
  while (data.next()) if (data.field === 1) yield* resourceMetrics(data.message());
}

function* resourceMetrics(message: ProtobufReader): Generator<TelemetryPart> {
  while (message.next()) {
    if (message.field === 1) yield { resource: attributesIn(message.message(), 1) };
    else if (message.field === 2) yield* scopeMetrics(message.message());
  }
}

function* scopeMetrics(message: ProtobufReader): Generator<DataPoint> {
  while (message.next()) if (message.field === 2) yield* metric(message.message());
}

function* metric(message: ProtobufReader): Generator<DataPoint> {
  let name = '';
  while (message.next()) {
    if (message.field === 1) name = message.text(TEXT_BYTES_MAX);
    else if (message.field === 5) yield* gauge(name, message.message());
    else if (message.field === 7) yield* sum(name, message.message());
    else if (message.field === 9) yield* histogram(name, message.message(), histogramPoint);
    else if (message.field === 10) yield* histogram(name, message.message(), exponentialPoint);
  }
}

function* gauge(name: string, message: ProtobufReader): Generator<DataPoint> {
  while (message.next()) {
    if (message.field === 1) yield { name, ...dataPoint(message.message()), isCounter: false, isDelta: false };
  }
}

function* sum(name: string, message: ProtobufReader): Generator<DataPoint> {
  const points: ReturnType<typeof dataPoint>[] = [];
  let isDelta = false;
  let isCounter = false;
  while (message.next()) {
    if (message.field === 1) points.push(dataPoint(message.message()));
    else if (message.field === 2) isDelta = message.int() === DELTA;
    else if (message.field === 3) isCounter = message.int() !== 0;
  }
  for (const point of points) yield { name, ...point, isCounter, isDelta };
}

type HistogramPoint = Required<Pick<DataPoint, 'attributes' | 'value' | 'buckets'>>;

function* histogram(
  name: string,
  message: ProtobufReader,
  read: (point: ProtobufReader) => HistogramPoint,
): Generator<DataPoint> {
  const points: HistogramPoint[] = [];
  let isDelta = false;
  while (message.next()) {
    if (message.field === 1) points.push(read(message.message()));
    else if (message.field === 2) isDelta = message.int() === DELTA;
  }
  for (const point of points) yield { name, ...point, isCounter: true, isDelta };
}

function histogramPoint(message: ProtobufReader): HistogramPoint {
  const attributes: (readonly [string, string])[] = [];
  const bounds: number[] = [];
  const counts: number[] = [];
  let count = 0;
  let value = 0;
  while (message.next()) {
    if (message.field === 4) count = message.fixedInt();
    else if (message.field === 5) value = message.double();
    else if (message.field === 6) counts.push(...message.fixedInts());
    else if (message.field === 7) bounds.push(...message.doubles());
    else if (message.field === 9 && attributes.length < ATTRIBUTES_MAX) attributes.push(keyValue(message.message()));
  }
  return { attributes, value, buckets: plainBuckets(bounds, counts, count) };
}

function exponentialPoint(message: ProtobufReader): HistogramPoint {
  const attributes: (readonly [string, string])[] = [];
  let value = 0;
  let count = 0;
  let scale = 0;
  let positive = { offset: 0, counts: [] as readonly number[] };
  while (message.next()) {
    if (message.field === 1 && attributes.length < ATTRIBUTES_MAX) attributes.push(keyValue(message.message()));
    else if (message.field === 4) count = message.fixedInt();
    else if (message.field === 5) value = message.double();
    else if (message.field === 6) scale = message.signedInt();
    else if (message.field === 8) positive = exponentialCounts(message.message());
  }
  return { attributes, value, buckets: exponentialBuckets(scale, positive, count) };
}

function exponentialCounts(message: ProtobufReader): { offset: number; counts: readonly number[] } {
  const counts: number[] = [];
  let offset = 0;
  while (message.next()) {
    if (message.field === 1) offset = message.signedInt();
    else if (message.field === 2) counts.push(...message.ints());
  }
  return { offset, counts };
}

function dataPoint(message: ProtobufReader): Pick<DataPoint, 'attributes' | 'value'> {
  const attributes: (readonly [string, string])[] = [];
  let value = 0;
  while (message.next()) {
    if (message.field === 4) value = message.double();
    else if (message.field === 6) value = message.fixedInt();
    else if (message.field === 7 && attributes.length < ATTRIBUTES_MAX) attributes.push(keyValue(message.message()));
  }
  return { attributes, value };
}

function attributesIn(message: ProtobufReader, field: number): Attributes {
  const attributes: (readonly [string, string])[] = [];
  while (message.next()) {
    if (message.field === field && attributes.length < ATTRIBUTES_MAX) attributes.push(keyValue(message.message()));
  }
  return attributes;
}

function keyValue(message: ProtobufReader): readonly [string, string] {
  let key = '';
  let value = '';
  while (message.next()) {
    if (message.field === 1) key = message.text(TEXT_BYTES_MAX);
    else if (message.field === 2) value = anyValue(message.message());
  }
  return [key, value];
}

/** Lists and maps give an empty text. */
function anyValue(message: ProtobufReader): string {
  let value = '';
  while (message.next()) {
    if (message.field === 1) value = message.text(TEXT_BYTES_MAX);
    else if (message.field === 2) value = String(message.int() !== 0);
    else if (message.field === 3) value = String(message.int());
    else if (message.field === 4) value = String(message.double());
  }
  return value;
}
