import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encode as encodeMessagePack } from '@msgpack/msgpack';
import { encode as encodeCbor } from 'cborg';
import { type Decoded, Decoder, toJson } from '../../src/decoding/index.ts';
import { fc } from '../support/fast-check.ts';

const decoder = new Decoder({ byId: () => Promise.resolve(undefined) });

function decode(bytes: Uint8Array | string | null): Decoded {
  const decoded = decoder.decode(typeof bytes === 'string' ? Buffer.from(bytes) : bytes);
  assert.ok(!(decoded instanceof Promise));
  return decoded;
}

describe('recognizing formats', () => {
  it('tells JSON, text and binary apart', () => {
    const cases: [string | Buffer | null, string][] = [
      [null, 'null'],
      ['', 'empty'],
      ['{"a":1}', 'json'],
      [' [1,2]\r\n', 'json'],
      ['"x"', 'json'],
      ['{"a":1', 'text'],
      ['42', 'text'],
      ['true', 'text'],
      ['Grüße\n', 'text'],
      ['\u001b[31mred', 'text'],
      [Buffer.from([1, 2, 3]), 'binary'],
      [Buffer.from([0xff, 0xfe, 0x41, 0]), 'binary'],
      [Buffer.alloc(8), 'binary'],
    ];
    for (const [bytes, format] of cases) assert.equal(decode(bytes).format, format, JSON.stringify(bytes));
  });

  it('never takes numbers for CBOR or MessagePack', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), fc.double(), async (integer, double) => {
        const bytes = Buffer.alloc(8);
        bytes.writeBigUInt64BE(integer);
        assert.match((await decoder.decode(bytes)).format, /^(text|binary)$/);
        assert.match((await decoder.decode(bytes.subarray(4))).format, /^(text|binary)$/);
        bytes.writeDoubleBE(double);
        assert.match((await decoder.decode(bytes)).format, /^(text|binary)$/);
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });

  it('reads the same values from CBOR and MessagePack as were written', async () => {
    const value = fc.letrec((tie) => ({
      any: fc.oneof(
        { depthSize: 'small' },
        fc.string(),
        fc.integer(),
        fc.double({ noNaN: true, noDefaultInfinity: true }).filter((each) => !Object.is(each, -0)),
        fc.boolean(),
        fc.constant(null),
        fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 1n }),
        fc.array(tie('any')),
        fc.dictionary(fc.string(), tie('any')),
      ),
    })).any;
    const top = fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), value, { minKeys: 1 });
    await fc.assert(
      fc.property(top, (each) => {
        const cbor = decode(encodeCbor(each, { mapSorter: () => 0 }));
        assert.equal(cbor.format, 'cbor');
        assert.equal(toJson(cbor.value), toJson(each));
        const msgpack = decode(encodeMessagePack(each, { useBigInt64: true }));
        assert.equal(msgpack.format, 'msgpack');
        assert.equal(toJson(msgpack.value), toJson(each));
      }),
      { seed: 3 },
    );
  });

  it('reads the special values of CBOR', () => {
    // RFC 8949, appendix A, inside a map with the name "v".
    const cases: [string, unknown][] = [
      ['c249010000000000000000', 18446744073709551616n],
      ['c349010000000000000000', -18446744073709551617n],
      ['3bffffffffffffffff', -18446744073709551616n],
      ['f93c00', 1],
      ['f90001', 2 ** -24],
      ['fa47c35000', 100000],
      ['f97c00', Number.POSITIVE_INFINITY],
      ['c11a514b67b0', '2013-03-21T20:04:00.000Z'],
      ['c48221196ab3', 273.15],
      ['7f657374726561646d696e67ff', 'streaming'],
      ['9f018202039f0405ffff', [1, [2, 3], [4, 5]]],
      ['d82076687474703a2f2f7777772e6578616d706c652e636f6d', 'http://www.example.com'],
    ];
    for (const [hex, value] of cases)
      assert.deepEqual((decode(Buffer.from(`a16176${hex}`, 'hex')).value as { v: unknown }).v, value, hex);
  });

  it('ends with any bytes, quickly', async () => {
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 200 }),
        fc.constantFrom(0x81, 0xa1, 0xbf, 0xde, 0xdf, 0xdc, 0x9f),
        (bytes, first) => {
          decode(Buffer.from([first, ...bytes]));
        },
      ),
      { seed: 4, numRuns: 3_000 },
    );
    const nested = Buffer.alloc(1_000_000, 0x81);
    assert.equal(decode(nested).format, 'binary');
    const huge = Buffer.concat([Buffer.from('df00ffffff', 'hex'), Buffer.alloc(100)]);
    assert.equal(decode(huge).format, 'binary');
  });
});
