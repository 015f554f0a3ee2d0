import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNumber,
  addNumbers,
  type Distribution,
  mergeDistributions,
  percentile,
} from '../../../src/web/search/aggregations/distribution.ts';
import { firstSeed } from '../../support/seeds.ts';
import { Dice } from './support/random-documents.ts';

const PERCENTS = [0, 1, 25, 50, 90, 99, 99.9, 100];
const dice = new Dice(firstSeed());
const share = (): number => (dice.below(2 ** 30) + 1) / 2 ** 30;

function percentilesOf(pieces: readonly (readonly number[])[]): number[] {
  const empty = (): Distribution => ({ cells: [], pending: [], droppedBits: 0 });
  const all = empty();
  for (const piece of pieces) {
    const own = empty();
    for (const value of piece) addNumber(own, value);
    mergeDistributions(all, own);
  }
  assert.ok(all.cells.length <= 3 * 1_024);
  return PERCENTS.map((percent) => percentile(all, percent)!);
}

for (const [name, make, error] of [
  ['1,000 different numbers', () => dice.below(1_000) - 500, () => 0],
  ['latencies with a long tail', () => 1 / share() ** 1.5, (exact: number) => exact / 100],
  ['amounts of both signs', () => share() * 2_000 - 200, (exact: number) => Math.abs(exact) / 100],
  ['the times of one day', () => 1.8e12 + dice.below(86_400_000), () => 120_000],
] as const)
  test(`percentiles of ${name} are near the exact ones, in whatever order they are added and merged`, () => {
    const values = Array.from({ length: 30_000 }, make);
    const sorted = values.toSorted((a, b) => a - b);
    const found = percentilesOf([values]);
    assert.deepEqual(percentilesOf([sorted.slice(20_000), sorted.slice(0, 7), [], sorted.slice(7, 20_000)]), found);
    for (const [at, percent] of PERCENTS.entries()) {
      const exact = sorted[Math.min(values.length - 1, Math.floor((percent / 100) * values.length))]!;
      assert.ok(Math.abs(found[at]! - exact) <= error(exact), `${percent} %: ${found[at]} instead of ${exact}`);
    }
  });

test('many numbers at once give the cells that they give one by one', () => {
  for (const scale of [1, 1e-3, 1e12]) {
    const numbers = Float64Array.from({ length: 20_000 }, (_, at) => scale * (((at * at * 7_919) % 100_003) - 30_000));
    const [single, bulk] = [0, 1].map(() => ({ cells: [], pending: [], droppedBits: 0 }));
    for (const each of numbers) addNumber(single!, each);
    addNumbers(bulk!, numbers, Int32Array.from(numbers.keys()));
    percentile(single!, 50);
    assert.deepEqual(bulk, single);
  }
});
