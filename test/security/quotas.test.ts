import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TokenBucket } from '../../src/base/index.ts';
import { entitiesOf, entityName, entityOf, quotaProblem, readEntity } from '../../src/security/index.ts';
import { fc } from '../support/fast-check.ts';

test('a client keeps its rate, whatever the size of its requests', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 100_000, max: 10_000_000 }),
      fc.array(fc.integer({ min: 1, max: 200_000 }), { minLength: 50, maxLength: 400 }),
      (rate, sizes) => {
        const limit = new TokenBucket(rate, 0);
        let [nowMs, total] = [0, 0];
        for (const size of sizes) {
          total += size;
          nowMs += limit.use(size, nowMs);
        }
        const burst = rate;
        const idealMs = (Math.max(0, total - burst) / rate) * 1_000;
        assert.ok(nowMs <= idealMs * 1.001 + 1, `${nowMs} ms instead of ${idealMs}`);
        assert.ok(nowMs >= idealMs - (Math.max(...sizes) / rate) * 1_000 - 1, `${nowMs} ms instead of ${idealMs}`);
      },
    ),
    { seed: 13, numRuns: 200 },
  );
});

test('the most specific quota comes first, and a quota of a user is for all clients of that user', () => {
  const found = entitiesOf('alice', 'app');
  assert.deepEqual(
    found.map(({ entity }) => entityName(entity)),
    [
      '[["user","alice"],["client-id","app"]]',
      '[["user","alice"],["client-id",null]]',
      '[["user","alice"]]',
      '[["user",null],["client-id","app"]]',
      '[["user",null],["client-id",null]]',
      '[["user",null]]',
      '[["client-id","app"]]',
      '[["client-id",null]]',
    ],
  );
  const other = entitiesOf('alice', 'other');
  assert.equal(found[2]!.counter, other[2]!.counter);
  assert.notEqual(found[0]!.counter, other[0]!.counter);
});

test('entities and quotas are checked as in Kafka', () => {
  const part = (entityType: string, entityName: string | null) => ({ entityType, entityName });
  const entity = entityOf([part('client-id', null), part('user', 'a:"b"')]);
  assert.ok(typeof entity !== 'string');
  assert.deepEqual(readEntity(entityName(entity)), entity);
  for (const wrong of [
    [],
    [part('group', 'a')],
    [part('user', 'a'), part('user', 'b')],
    [part('ip', 'a'), part('user', 'b')],
  ])
    assert.equal(typeof entityOf(wrong), 'string');
  assert.equal(quotaProblem({ user: 'a' }, 'producer_byte_rate', 1024), undefined);
  assert.match(quotaProblem({ user: 'a' }, 'connection_creation_rate', 1)!, /Invalid configuration key/);
  assert.match(quotaProblem({ user: 'a' }, 'producer_byte_rate', 0)!, /greater than 0/);
  assert.match(quotaProblem({ user: 'a' }, 'producer_byte_rate', 1.5)!, /fractional/);
  assert.match(quotaProblem({ user: 'a' }, 'producer_byte_rate', 1e19)!, /too large/);
});
