import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProtobufError, ProtobufReader } from '../../../src/base/index.ts';
import { decodeTelemetry } from '../../../src/broker/telemetry/otlp.ts';
import { bytesField, exponentialHistogram, histogram, payload, payloadOf } from './otlp-payload.ts';

const LATENCY = histogram({ name: 'latency', sum: 12.5, bounds: [0.5, 10], counts: [3, 4, 2] });
const SIZES = exponentialHistogram({ name: 'sizes', scale: 1, offset: -3, counts: [1, 0, 5, 6, 7], zeros: 2 });

const METRICS = payload(
  [
    { name: 'a.gauge', kind: 'gauge', points: [{ value: 1.5, labels: { topic: 't', partition: '0' } }, { value: -2 }] },
    { name: 'a.total', kind: 'total', points: [{ value: 7, isInteger: true }] },
    { name: 'a.change', kind: 'delta', points: [{ value: -3, isInteger: true }] },
  ],
  { group_id: 'g' },
);

test('gauges and sums are read with their attributes', () => {
  const rest = { attributes: [], isCounter: true, isDelta: false };
  assert.deepEqual(
    [...decodeTelemetry(METRICS)],
    [
      { resource: [['group_id', 'g']] },
      {
        name: 'a.gauge',
        value: 1.5,
        attributes: [
          ['topic', 't'],
          ['partition', '0'],
        ],
        isCounter: false,
        isDelta: false,
      },
      { ...rest, name: 'a.gauge', value: -2, isCounter: false },
      { ...rest, name: 'a.total', value: 7 },
      { ...rest, name: 'a.change', value: -3, isDelta: true },
    ],
  );
});

test('histograms are read with their buckets, exponential ones in powers of two', () => {
  const rest = { isCounter: true, isDelta: false };
  assert.deepEqual(
    [...decodeTelemetry(payloadOf(LATENCY, SIZES))],
    [
      {
        ...rest,
        name: 'latency',
        attributes: [['topic', 't']],
        value: 12.5,
        buckets: { bounds: [0.5, 10], counts: [3, 4, 2] },
      },
      // The bounds of the counts are 2^-1, 2^-0.5, 2^0, 2^0.5 and 2^1.
      {
        ...rest,
        name: 'sizes',
        attributes: [],
        value: 1,
        buckets: { bounds: [0, 0.5, 1, 2], counts: [2, 1, 5, 13, 0] },
      },
    ],
  );
  const [odd] = [...decodeTelemetry(payloadOf(histogram({ name: 'odd', sum: 1, bounds: [2, 1], counts: [1, 1, 1] })))];
  assert.deepEqual('buckets' in odd! && odd.buckets, { bounds: [], counts: [3] }, 'bounds that descend are left out');
});

test('metrics that are cut off or changed raise ProtobufError or nothing', () => {
  let refused = 0;
  const decode = (bytes: Buffer): void => {
    try {
      for (const _part of decodeTelemetry(bytes));
    } catch (error) {
      assert.ok(error instanceof ProtobufError, String(error));
      refused++;
    }
  };
  for (const metrics of [METRICS, payloadOf(LATENCY, SIZES)]) {
    refused = 0;
    for (let length = 1; length < metrics.length; length++) decode(metrics.subarray(0, length));
    assert.equal(refused, metrics.length - 1, 'the outer message has a length');
    for (let at = 0; at < metrics.length; at++) {
      for (const value of [0, 1, 0x7f, 0x80, 0xff]) {
        const changed = Buffer.from(metrics);
        changed[at] = value;
        decode(changed);
      }
    }
    assert.ok(refused > metrics.length);
  }
});

test('numbers of up to 64 bits keep their sign, and longer ones are refused', () => {
  const read = (hex: string): number => {
    const reader = new ProtobufReader(Buffer.from(`08${hex}`, 'hex'));
    assert.ok(reader.next());
    return reader.int();
  };
  assert.equal(read('00'), 0);
  assert.equal(read('ac02'), 300);
  assert.equal(read('ffffffffffffffffff01'), -1);
  assert.equal(read('80808080808080808001'), -(2 ** 63));
  assert.throws(() => read('ffffffffffffffffff02'), ProtobufError);
  assert.throws(() => read('ff'), ProtobufError);
});

test('long texts are cut off, and unknown fields are passed over', () => {
  const long = payload([{ name: 'n'.repeat(5_000), kind: 'gauge', points: [{ value: 1 }] }]);
  const [, point] = [...decodeTelemetry(Buffer.concat([bytesField(99, Buffer.from('new')), long]))];
  assert.equal('name' in point! && point.name.length, 256);
});
