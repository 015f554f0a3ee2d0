import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Definition, type Group, nextGroups } from '../../src/saved-queries/index.ts';

const MINUTE = 60_000;

/** Applies one result each minute, and returns the changes of each run: for the topic, and after `!` for receivers. */
function story(
  definition: Definition,
  results: readonly Record<string, number | null>[],
  muted: number[] = [],
  stepMs = MINUTE,
) {
  let groups: readonly Group[] = [];
  return results.map((result, at) => {
    const measured = Object.entries(result).map(([service, value]) => ({ labels: { service }, value }));
    const run = { definition, atMs: at * stepMs, isMuted: muted.includes(at), isOtherSubject: false };
    const next = nextGroups(groups, measured, run);
    groups = JSON.parse(JSON.stringify(next.groups));
    const changes = next.changes.map(({ labels, state }) => `${labels['service']} ${state}`);
    return [...changes, ...next.notified.map(({ labels, state }) => `!${labels['service']} ${state}`)].join(', ');
  });
}

describe('the states of an alert', () => {
  it('fire above the threshold for each group, once, and resolve when the value falls or is missing', () => {
    assert.deepEqual(story({ above: 5 }, [{ a: 5 }, { a: 6, b: 1 }, { a: 9, b: 7 }, { b: 2 }]), [
      '',
      'a firing, !a firing',
      'b firing, !b firing',
      'a resolved, b resolved, !a resolved, !b resolved',
    ]);
  });

  it('stay pending for the given time, about which no receiver hears', () => {
    assert.deepEqual(story({ above: 0, for: '2m' }, [{ a: 1 }, { a: 0 }, { a: 1 }, { a: 1 }, { a: 1 }]), [
      'a pending',
      'a resolved',
      'a pending',
      '',
      'a firing, !a firing',
    ]);
  });

  it('know a silent or a low group by its absence, and forget it after a week', () => {
    const expected = ['', 'b firing, !b firing', 'b resolved, !b resolved'];
    assert.deepEqual(story({ silent: true }, [{ a: 1, b: 1 }, { a: 1 }, { a: 1, b: 3 }]), expected);
    assert.deepEqual(story({ below: 2 }, [{ b: 2 }, { b: null }, { b: 3 }]), expected);
    assert.deepEqual(story({ silent: true }, [{ b: 1 }, {}, {}, {}], [], 7 * 1_440 * MINUTE), [...expected, '']);
  });

  it('change while it is muted; receivers hear the end of what they know, and later what still fires', () => {
    assert.deepEqual(story({ above: 0 }, [{ a: 1 }, { b: 1, c: 1 }, { b: 1 }, { b: 1 }], [1, 2]), [
      'a firing, !a firing',
      'a resolved, b firing, c firing, !a resolved',
      'c resolved',
      '!b firing',
    ]);
  });
});
