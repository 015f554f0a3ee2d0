import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Decoder, Encoder } from '../../src/decoding/index.ts';

const source = {
  byId: async (id: number) =>
    id === 1 ? { id, type: 'AVRO' as const, schema: '"string"', references: [] } : undefined,
};
const decoder = new Decoder(source);
const record = (hex: string) => ({ key: Buffer.from(hex, 'hex'), value: Buffer.from(hex, 'hex'), headers: [] });

it('recognizes integers as keys, unless they are text or fit a schema', async () => {
  for (const [hex, format, value] of [
    ['00000000000000c8', 'int64', 200],
    // These two begin like records of the schemas 1 and 101327.
    ['0000000001312d00', 'int64', 20_000_000],
    ['0000018bcfe56800', 'int64', 1_700_000_000_000],
    ['1000000000000001', 'int64', 2n ** 60n + 1n],
    ['fffffffffffffffe', 'int64', -2],
    ['00000000', 'int32', 0],
    ['ffffff00', 'int32', -256],
    ['61626364', 'text', 'abcd'],
    ['0000000001046162', 'avro', 'ab'],
    ['400921fb54442d18', 'binary', Buffer.from('400921fb54442d18', 'hex')],
  ] as const) {
    const key = await decoder.key(record(hex));
    assert.deepEqual([key.format, key.value], [format, value], hex);
  }
  assert.equal((await decoder.value(record('00000000000000c8'))).format, 'binary');
  assert.equal((await decoder.key(record('00000000000000c8'), 'binary')).format, 'binary');
});

it('reads and writes the numbers of all of Kafka’s serializers when told to', async () => {
  const encoder = new Encoder(source);
  for (const [hex, format, value] of [
    ['8000', 'int16', -32_768],
    ['61626364', 'int32', 1_633_837_924],
    ['7fffffffffffffff', 'int64', 2n ** 63n - 1n],
    ['3dcccccd', 'float32', 0.1],
    ['400921fb54442d18', 'float64', Math.PI],
  ] as const) {
    assert.equal((await decoder.value(record(hex), format)).value, value);
    for (const given of [value, String(value)])
      assert.equal((await encoder.encode(given, { format }))?.toString('hex'), hex);
  }
  assert.match((await decoder.key(record('0001'), 'int64')).reason!, /it has 2 bytes, not 8/);
  for (const [value, format] of [
    [32_768, 'int16'],
    [1.5, 'int64'],
    [1e39, 'float32'],
    ['', 'float64'],
  ] as const)
    await assert.rejects(encoder.encode(value, { format }), /must be a number that fits/);
});
