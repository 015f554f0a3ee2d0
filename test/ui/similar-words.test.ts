import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withinWords, withSimilar } from '../../ui/src/pages/search/similar.ts';

test('a search can be widened to similar words', () => {
  for (const [query, expected] of [
    ['lmap', 'lmap~'],
    ['status:faild AND (berlin OR pariss)', 'status:faild~ AND (berlin~ OR pariss~)'],
    ['"new yrok" refund* amount:>10 -test id:42 ab lamp~', '"new yrok" refund* amount:>10 -test id:42 ab lamp~'],
    ['größe 中文字', 'größe~ 中文字~'],
  ] as const) {
    assert.equal(withSimilar(query), expected);
  }
});

test('a search can be widened to parts of words', () => {
  assert.equal(
    withinWords('(error:timeout OR exception*) "a phrase" -test'),
    '(error:*timeout* OR *exception*) "a phrase" -test',
  );
});
