import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceError } from '../../../src/web/vectors/embedding-service.ts';
import { TextBatches } from '../../../src/web/vectors/text-batches.ts';

const TEXTS = Array.from({ length: 32 }, (_, at) => `${at}`);

/** Sends the texts as a partition does: after an error again, from the first without a result. */
async function send(statusOf: (texts: readonly string[]) => number, attempts = 100) {
  const [paid, results]: [string[], (number | 'failed')[]] = [[], []];
  const batches = new TextBatches({
    async embed(texts) {
      const status = statusOf(texts);
      if (status !== 200) throw new ServiceError('no', status);
      paid.push(...texts.filter((text) => text !== 'test'));
      return texts.map((text) => Float32Array.of(Number(text)));
    },
  });
  for (let attempt = 0; attempt < attempts && results.length < TEXTS.length; attempt++) {
    try {
      for await (const each of batches.embed(TEXTS.slice(results.length), 1))
        results.push(each instanceof Float32Array ? each[0]! : 'failed');
    } catch (error) {
      assert.ok(error instanceof ServiceError);
    }
  }
  return { paid, results };
}

const ALL = { paid: TEXTS, results: TEXTS.map(Number) };
const WITHOUT_7 = {
  paid: TEXTS.toSpliced(7, 1),
  results: [...ALL.results.slice(0, 7), 'failed', ...ALL.results.slice(8)],
};

test('only the text that fails is left out, whatever the status, and no other is paid twice', async () => {
  for (const status of [0, 400, 413, 500, 504])
    assert.deepEqual(await send((texts) => (texts.includes('7') ? status : 200)), WITHOUT_7, `${status}`);
});

test('a text with too many tokens is shortened until the service takes it', async () => {
  const batches = new TextBatches({
    async embed(texts) {
      if (texts.some(({ length }) => length > 3_000)) throw new ServiceError('too many tokens', 400);
      return texts.map(({ length }) => Float32Array.of(length));
    },
  });
  const texts = [5, 8_000, 3_000].map((length) => '款'.repeat(length));
  const lengths: unknown[] = [];
  for await (const vector of batches.embed(texts, 1)) lengths.push((vector as Float32Array)[0]);
  assert.deepEqual(lengths, [5, 2_743, 3_000]);
});

test('also if that text takes the service down for a while', async () => {
  let down = 0;
  const statusOf = (texts: readonly string[]) => {
    if (down <= 0 && texts.includes('7')) down = 3;
    return down-- > 0 ? 502 : 200;
  };
  assert.deepEqual(await send(statusOf), WITHOUT_7);
});

test('an outage refuses no text, and gets only probes', async () => {
  for (const status of [0, 400, 401, 429, 500]) {
    const sent: string[] = [];
    const { results } = await send((texts) => sent.push(...texts) && status);
    assert.deepEqual([results, sent.filter((text) => text !== 'test')], [[], TEXTS]);
  }
});

test('batches shrink to what a rate limit or a slow service lets through', async () => {
  for (const status of [429, 504]) assert.deepEqual(await send((texts) => (texts.length > 5 ? status : 200)), ALL);
  assert.deepEqual(await send((texts) => (texts[0] === 'test' ? 200 : 429)), { paid: [], results: [] });
});
