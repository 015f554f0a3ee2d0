import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keptItems, NO_ITEMS, withItem } from '../../src/base/index.ts';

test('adding to a shared list leaves it as it was', () => {
  assert.deepEqual(withItem(withItem<number[]>(NO_ITEMS, [1]), [2]), [[1], [2]]);
  assert.equal(NO_ITEMS.length, 0);
});

test('a list from which nothing or everything is removed takes no new memory', () => {
  const list = [1, 2, 3];
  const above = (limit: number) => keptItems(list, (item) => item > limit);
  assert.equal(above(0), list);
  assert.deepEqual(above(1), [2, 3]);
  assert.equal(above(3), NO_ITEMS);
});
