import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseIsoDate } from '../../src/base/index.ts';
import { decimalOfBytes } from '../../src/decoding/avro/logical.ts';
import { parseMoment, signedBytes, unscaled } from '../../src/decoding/index.ts';
import { scaled } from '../../src/decoding/values/big-numbers.ts';
import { dateText, momentText } from '../../src/decoding/values/moments.ts';
import { daysOf, microsOf } from '../../src/web/iceberg/columns/conversions.ts';
import { scalarBuilder } from '../../src/web/iceberg/parquet/scalar-builders.ts';
import { SeededRandom } from '../support/system/random.ts';

const random = new SeededRandom(1);
/** Of either sign, with up to this many digits. */
function integer(digitsMax: number): bigint {
  const digits = Array.from({ length: random.between(1, digitsMax + 1) }, () => random.between(0, 10));
  return BigInt(digits.join('')) * (random.between(0, 2) === 0 ? 1n : -1n);
}

test('dates and times are written as Date writes them, and read back', () => {
  for (let count = 0; count < 5_000; count++) {
    const [ms, micros] = [Number(integer(15)), integer(16)];
    const iso = new Date(ms).toISOString();
    assert.deepEqual([momentText(ms, 1_000), momentText(BigInt(ms), 1_000)], [iso, iso]);
    assert.equal(dateText(Math.floor(ms / 86_400_000)), iso.split('T')[0]);
    const text = momentText(micros, 1_000_000) as string;
    assert.deepEqual([microsOf(text), parseMoment(text, 1_000_000)], [micros, micros]);
    const date = `${random.between(1_000, 10_000)}-0${random.between(1, 10)}-${random.between(27, 33)}`;
    assert.equal(daysOf(date), parseIsoDate(date), date);
  }
});

test('short decimals are converted as exactly as long ones', () => {
  const context = { bytes: 0, bytesMax: 0, misfit: undefined, scalars: new Map() };
  const columns = [0, 2, 6, 18].map((scale) => ({
    scale,
    builder: scalarBuilder(`decimal(38,${scale})`, '', context),
  }));
  for (let count = 0; count < 5_000; count++) {
    const [digits, scale] = [integer(17), random.between(0, 25)];
    const value = decimalOfBytes(signedBytes(digits)!, scale);
    assert.deepEqual(value, scaled(digits, scale));
    for (const column of columns) {
      column.builder.put(value);
      assert.equal(column.builder.last, unscaled(String(value), column.scale) ?? null, String(value));
    }
  }
});
