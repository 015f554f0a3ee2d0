import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinedMetrics, labelledMetrics } from '../../../src/server/loops/joined-metrics.ts';
import { fc } from '../../support/fast-check.ts';

const family = (name: string, ...samples: string[]): string =>
  `# HELP ${name} What ${name} is.\n# TYPE ${name} gauge\n${samples.map((sample) => `${name}${sample}\n`).join('')}`;

test('samples of all event loops stand together, and tell theirs', () => {
  const own = family('a', ' 1') + family('b', '{topic="x"} 2', '{topic="y"} 3');
  const second = labelledMetrics(family('b', '{topic="z"} 4') + family('c', ' 5'), 2);
  const third = labelledMetrics(family('a', ' 6') + family('c', ' 7'), 3);
  assert.equal(
    [...joinedMetrics([own], [second, third])].join(''),
    family('a', ' 1', '{loop="3"} 6') +
      family('b', '{topic="x"} 2', '{topic="y"} 3', '{loop="2",topic="z"} 4') +
      family('c', '{loop="2"} 5', '{loop="3"} 7'),
  );
});

test('no sample is lost or stands apart, however the pages are cut', async () => {
  const page = fc.uniqueArray(fc.constantFrom('a', 'ab', 'b', 'c_total', 'd'), { maxLength: 5 });
  await fc.assert(
    fc.property(page, page, fc.integer({ min: 1, max: 90 }), (names, others, pieceLength) => {
      const own = names.map((name) => family(name, '{x="# HELP a"} 1')).join('');
      const pieces = own.match(/.*\n/g) ?? [];
      const cut = Array.from({ length: Math.ceil(pieces.length / pieceLength) }, (_, at) =>
        pieces.slice(at * pieceLength, (at + 1) * pieceLength).join(''),
      );
      const other = labelledMetrics(others.map((name) => family(name, ' 2')).join(''), 2);
      const lines = [...joinedMetrics(cut, [other])].join('').split('\n').slice(0, -1);
      assert.equal(lines.filter((line) => line.startsWith('# TYPE')).length, new Set([...names, ...others]).size);
      assert.equal(lines.filter((line) => !line.startsWith('#')).length, names.length + others.length);
      let current = '';
      for (const line of lines) {
        if (line.startsWith('# HELP')) current = line.split(' ')[2]!;
        else if (!line.startsWith('#')) assert.equal(/^\w+/.exec(line)![0], current);
      }
    }),
  );
});
