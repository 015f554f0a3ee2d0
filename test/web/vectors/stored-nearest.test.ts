import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { randomBelow } from '../../../src/base/random.ts';
import { closenessOf } from '../../../src/web/vectors/closeness.ts';
import { dot } from '../../../src/web/vectors/codes.ts';
import { covering, named } from '../../../src/web/vectors/file-names.ts';
import { addStored, Nearest } from '../../../src/web/vectors/stored-nearest.ts';
import { VectorFile, vectorFileBytes } from '../../../src/web/vectors/vector-file.ts';
import { withFolder } from '../../support/process.ts';

const random = new SeededRandom(1);
const noise = () => randomBelow(random, 2_001) / 1_000 - 1;
const SHAPES: Record<string, (dimensions: number) => Float32Array> = {
  even: (length) => Float32Array.from({ length }, noise),
  'far from zero': (length) => Float32Array.from({ length }, () => 50 + noise()),
  'of many lengths': (length) => ((scale) => Float32Array.from({ length }, () => scale * noise()))(10 ** noise()),
  'with few large numbers': (length) => Float32Array.from({ length }, (_, at) => noise() / (1 + at)),
};

function write(path: string, vectors: readonly Float32Array[]): void {
  const rows = vectors.map((vector, offset) => ({ offset, stamp: offset, vector }));
  writeFileSync(path, vectorFileBytes({ rows, failedOffsets: [], failure: null }));
}

for (const [shape, make] of Object.entries(SHAPES))
  test(`vectors that are ${shape}: the codes find nearly all of the nearest, and spare most reads`, () =>
    withFolder(async (folder) => {
      for (const dimensions of [3, 96]) {
        const vectors = Array.from({ length: 2_000 }, () => make(dimensions));
        write(join(folder, `${dimensions}`), vectors);
        using file = new VectorFile(join(folder, `${dimensions}`));
        const read = file.read.bind(file);
        for (const metric of ['cosine', 'euclidean', 'dot'] as const) {
          let [found, reads] = [0, 0];
          file.read = (row) => ++reads && read(row);
          for (let round = 0; round < 20; round++) {
            const vector = make(dimensions);
            const offsets = Float64Array.from(vectors.keys()).filter((offset) => round % 2 === 0 || offset % 3 === 0);
            const nearest = new Nearest(10, -Infinity);
            const allowed = round % 2 === 0 ? undefined : new Map([[0, offsets]]);
            const query = { vector, metric, allowed, closenessMin: -Infinity, cacheBytes: 0, readsMin: 10 };
            await addStored([{ file, partition: 0, from: 100, to: 1_900 }], query, nearest);
            const length = Math.sqrt(dot(vector, vector));
            const exact = offsets
              .filter((at) => at >= 100 && at < 1_900)
              .map((at) => closenessOf(metric, vector, length, vectors[at]!));
            const tenth = exact.sort().at(-10)!;
            assert.ok(
              nearest.sorted().every(({ offset }) => offset >= 100 && offset < 1_900 && offsets.includes(offset)),
            );
            found += nearest.sorted().filter(({ closeness }) => closeness >= tenth).length;
          }
          assert.ok(found >= 190, `${metric} in ${dimensions} dimensions: ${found} of 200`);
          if (dimensions > 3) assert.ok(reads < 20 * 600, `${metric}: ${reads} reads`);
        }
      }
    }));

test('a file with any changed byte, or without its end, is found damaged', () =>
  withFolder(async (folder) => {
    const path = join(folder, 'file');
    write(path, [Float32Array.of(1, 2), Float32Array.of(3, 4)]);
    const bytes = readFileSync(path);
    for (let at = 0; at < bytes.length; at++)
      for (const damaged of [bytes.with(at, bytes[at]! ^ 1), bytes.subarray(0, at)]) {
        writeFileSync(path, damaged);
        assert.throws(() => {
          using file = new VectorFile(path);
          file.rows();
        }, /DamagedStoreError/);
      }
  }));

test('files that overlap cover each offset once, and a newer file replaces its equal', () => {
  const spans = [
    [0, 10, 1],
    [0, 4, 9],
    [8, 20, 1],
    [30, 40, 1],
    [30, 40, 2],
    [3, 10, 5],
  ];
  const files = spans.map(([first, next, createdMs]) =>
    named({ partition: 0, first: first!, next: next!, epoch: 1, createdMs: createdMs! }),
  );
  const cover = (from: number) => covering(files, { from, to: 35 }).map((each) => [each.from, each.to, each.createdMs]);
  assert.deepEqual(cover(0), [
    [0, 10, 1],
    [10, 20, 1],
    [30, 35, 2],
  ]);
  assert.deepEqual(cover(3)[0], [3, 10, 5]);
});
