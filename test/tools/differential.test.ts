import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALLOWED, allowanceOf } from '../../compat/protocol/differential/allowed.ts';
import { type Difference, differencesOf } from '../../compat/protocol/differential/compare.ts';
import { NormalForm } from '../../compat/protocol/differential/normal-form.ts';
import { shrink } from '../../compat/protocol/differential/shrink.ts';
import { buildBatch, Compression, ErrorCode } from '../../src/protocol/index.ts';
import { readPage } from '../docs/pages.ts';

function compare(name: string, kafka: unknown, chronik: unknown, remarks: string[] = []): Difference[] {
  const side = (answer: unknown) => [
    { name, version: 0, request: null, answer: new NormalForm('x-', 0).of(answer), remarks },
  ];
  return differencesOf(side(kafka), side(chronik));
}

test('compat/README.md has a row for each allowed difference, and no other', () => {
  const section = readPage('compat/README.md')
    .text.split(/^## /m)
    .find((each) => each.startsWith('Allowed differences'))!;
  const rows = [...section.matchAll(/^\| (.+?) \|/gm)].map(([, cell]) => cell).slice(2);
  assert.deepEqual(
    rows,
    ALLOWED.map(({ row }) => row),
  );
});

test('the order of topics is no difference, but a repeated topic, the order of batches and their codec are', () => {
  const paths = (kafka: unknown, chronik: unknown): string[] =>
    compare('Fetch', kafka, chronik).map(({ path }) => path);
  const [a, b] = [{ name: 'x-a' }, { name: 'x-b' }];
  assert.deepEqual(paths([a, b], [b, a]), []);
  assert.deepEqual(paths([a], [a, a]), ['Fetch[a+]']);
  const batches = (...codecs: Compression[]) => ({
    records: Buffer.concat(codecs.map((compression) => buildBatch([{}], { compression }))),
  });
  const { Gzip, None } = Compression;
  assert.deepEqual(paths(batches(Gzip, None), batches(None, Gzip)), [
    'Fetch.records[0].attributes',
    'Fetch.records[1].attributes',
  ]);
});

test('a difference is allowed only in its direction and in its case', () => {
  const isAllowed = (kafka: number, chronik: number, ...remarks: string[]): boolean =>
    allowanceOf(compare('ConsumerGroupHeartbeat', { errorCode: kafka }, { errorCode: chronik }, remarks)[0]!) !==
    undefined;
  const { NONE, UNRELEASED_INSTANCE_ID } = ErrorCode;
  assert.equal(isAllowed(UNRELEASED_INSTANCE_ID, NONE, 'joins again'), true);
  assert.equal(isAllowed(NONE, UNRELEASED_INSTANCE_ID, 'joins again'), false);
  assert.equal(isAllowed(UNRELEASED_INSTANCE_ID, NONE), false);
});

test('shrinking leaves the steps that a difference needs', async () => {
  for (const needed of [[0], [1], [0, 1], [0, 17, 18, 59], [30, 41]]) {
    const steps = Array.from({ length: needed.at(-1)! + 1 }, (_, at) => at);
    assert.deepEqual(await shrink(steps, async (kept) => needed.every((each) => kept.includes(each))), needed);
  }
});
