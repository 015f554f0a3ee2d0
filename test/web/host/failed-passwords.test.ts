import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailedPasswords } from '../../../src/web/host/login/failed-passwords.ts';

function limiter() {
  const clock = { nowMs: 0 };
  const failures = new FailedPasswords(() => clock.nowMs);
  const attempt = (password: string, address = '10.0.0.1'): Promise<unknown> =>
    failures
      .attempt(address, { user: 'ada', password }, async () => (password === 'right' ? 'in' : undefined))
      .catch((error) => error.statusCode);
  return { clock, attempt };
}

test('parallel guesses count, for one address and one minute', async () => {
  const { clock, attempt } = limiter();
  const results = await Promise.all(Array.from({ length: 12 }, (_, guess) => attempt(`${guess}`)));
  assert.deepEqual(results.slice(9), [undefined, 429, 429]);
  assert.deepEqual([await attempt('right'), await attempt('right', '10.0.0.2')], [429, 'in']);
  clock.nowMs += 60_000;
  assert.equal(await attempt('right'), 'in');
});

test('a client that repeats an outdated password locks nobody out', async () => {
  const { attempt } = limiter();
  for (let time = 0; time < 50; time++)
    assert.deepEqual([await attempt('old'), await attempt('right')], [undefined, 'in']);
});
