import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Patience } from '../../../src/cli/records/patience.ts';

const answersAt = (patience: Patience, seconds: readonly number[]): string[] =>
  seconds.map((second) => patience.failed(second * 1_000));

test('a failure is told once, and given up later, also with pauses between the errors', () => {
  const patience = new Patience();
  assert.deepEqual(answersAt(patience, [0, 1, 12, 13, 24, 36]), ['wait', 'wait', 'tell', 'wait', 'wait', 'give up']);
});

test('what works again, or fails seldom, is not given up', () => {
  const patience = new Patience();
  assert.deepEqual(answersAt(patience, [0, 12, 60, 120]), ['wait', 'tell', 'wait', 'wait']);
  patience.succeeded();
  assert.deepEqual(answersAt(patience, [121, 130]), ['wait', 'tell']);
});
