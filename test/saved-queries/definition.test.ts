import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseReceivers } from '../../src/config/index.ts';
import { completeDefinition, type Definition, type SavedQuery } from '../../src/saved-queries/index.ts';
import { nextTick } from '../../src/web/queries/running/ticks.ts';

describe('the definition of a saved query', () => {
  it('gets defaults that depend on its kind, and keeps a threshold of 0', () => {
    const alert = { above: 0, delay: '5s', every: '1m', search: '', topics: 'logs', window: '1m' };
    assert.equal(JSON.stringify(completeDefinition('a', { topics: 'logs', above: 0, by: [] })), JSON.stringify(alert));
    assert.equal(completeDefinition('a', { topics: 'logs', every: '1h', into: 'b' }).newRecords, true);
    assert.deepEqual(completeDefinition('a', { sql: 'select 1', silent: true }), {
      every: '1m',
      silent: true,
      sql: 'select 1',
    });
  });

  it('is refused if an option would have no effect, or contradicts another', () => {
    const sql = 'select 1';
    const cases: [Definition, RegExp][] = [
      [{}, /either sql, or topics/],
      [{ sql, topics: 'logs' }, /either sql, or topics/],
      [{ search: 'x' }, /needs topics/],
      [{ sql, window: '1m' }, /window needs a schedule/],
      [{ sql, every: '1m' }, /needs into/],
      [{ sql, every: '0s', into: 'b' }, /every must be a duration/],
      [{ sql, every: '1m', into: '__consumer_offsets' }, /into must be/],
      [{ sql, every: '1m', into: 'b', for: '1m' }, /need a condition/],
      [{ sql, above: 1, window: '1m', newRecords: true }, /either a window/],
      [{ sql, above: 1, silent: true }, /only one of/],
      [{ sql, above: 1, key: ['a'] }, /key is for/],
      [{ sql, above: 1, by: ['a'] }, /by is for searches/],
      [{ sql: 'x'.repeat(20_000) }, /at most 20000/],
    ];
    for (const [definition, message] of cases) assert.throws(() => completeDefinition('a', definition), message);
    assert.throws(() => completeDefinition('My query', { sql }), /a name has/);
  });
});

describe('the next run', () => {
  const HOUR = 3_600_000;
  const next = (given: Definition, lastMs: number | undefined, nowMs: number) => {
    const query = { name: 'a', owner: { name: 'ada' }, savedMs: 1, definition: completeDefinition('a', given) };
    return nextTick(query as SavedQuery, { savedMs: 1, ...(lastMs !== undefined && { lastMs }) }, nowMs);
  };

  it('is the next window of a schedule, however long ago, and only the latest run of one without a window', () => {
    const schedule = { sql: 'select 1', every: '1h', into: 'b' };
    assert.equal(next({ ...schedule, window: '1h' }, undefined, 10 * HOUR + 1_000), 9 * HOUR);
    assert.equal(next({ ...schedule, window: '1h' }, 2 * HOUR, 10.5 * HOUR), 3 * HOUR);
    assert.equal(next(schedule, 2 * HOUR, 10.5 * HOUR), 10 * HOUR);
    assert.equal(next(schedule, 10 * HOUR, 10.5 * HOUR), 11 * HOUR);
  });

  it('looks at the windows that an alert has missed in the last two minutes', () => {
    const behindMs = 10 * HOUR - next({ topics: 'logs', above: 1, every: '10s' }, HOUR, 10 * HOUR);
    assert.ok(behindMs >= 125_000 && behindMs < 135_000, `${behindMs}`);
  });
});

describe('alert.receivers', () => {
  it('has a name, a kind and an HTTP address for each', () => {
    assert.deepEqual(parseReceivers('ops=slack:https://example.com/a=b, am=alertmanager:http://u:p@am:9093'), [
      { name: 'ops', kind: 'slack', url: 'https://example.com/a=b' },
      { name: 'am', kind: 'alertmanager', url: 'http://u:p@am:9093' },
    ]);
    for (const text of ['a=http://b', 'a=mail:http://b', 'a=slack:file:///b', 'a=slack:http://b,a=slack:http://c'])
      assert.equal(parseReceivers(text), undefined, text);
  });
});
