import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Results } from '../../bench/comparison/results.ts';

// These modules wait while they are loaded, so the test needs a process of its own.
const { publishedFiles } = await import('../../bench/comparison/page.ts');
const { textReport } = await import('../../bench/comparison/report.ts');
const { thisMachine } = await import('../../bench/comparison/results.ts');
const { published } = await import('../../bench/comparison/scenarios.ts');

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const pageOf = (results: Results): string => publishedFiles(results, read)['docs/performance.md']!;

/** Every figure of every side is 1, 2 and 6 in three rounds. */
function completeResults(): Results {
  const facts = { run: '2026-01-01T10:00', machine: thisMachine(), scale: 1, before: '0.4.0' };
  const calibration = { writer: 400, 'sync.p50': 1 };
  return Object.fromEntries(
    published.map(({ name, metrics, sides }) => {
      const series = () => ({
        warmUp: [{}],
        measured: [1, 2, 6].map((value) => Object.fromEntries(Object.keys(metrics).map((figure) => [figure, value]))),
      });
      return [name, { ...facts, calibration, sides: Object.fromEntries(sides.map((side) => [side, series()])) }];
    }),
  );
}

test('the pages get medians, keep their own text, and have no targets', () => {
  const results = completeResults();
  const files = publishedFiles(results, (path) => `before\n${read(path)}after\n`);
  const page = files['docs/performance.md']!;
  assert.match(page, /^before\n.*one node, 1 producer\*\*, MB\/s \| 2 \(1–6\) \| 2 \(1–6\) \| neither .*after\n$/s);
  assert.match(page, /from one run on 2026-01-01\.\n.*had settled under every load/s);
  assert.match(page, /1\.00 of release 0\.4\.0/);
  assert.match(files['README.md']!, /\| Start to first response \| 2 ms \| 2 ms \|/);
  assert.deepEqual(
    publishedFiles(results, (path) => files[path]!),
    files,
  );
  assert.doesNotMatch(Object.values(files).join(), /NaN|undefined/);
  assert.doesNotMatch(page, /missed|target|†/);
  assert.match(textReport(results, published), /Chronik ≤ 2 +reached/);
});

test('the page names the broker that is ahead: with more throughput, or with less of a cost', () => {
  const results = completeResults();
  results['consume']!.sides.kafka!.measured.fill({ throughput: 7, cpu: 7 });
  assert.match(pageOf(results), /1 consumer\*\*, MB\/s .*\| Kafka \|.*\n\| CPU, s\/GB .*\| Chronik \|/);
});

test("the README's mean of the CPU time is geometric, and unknown if a broker fell behind", () => {
  const results = completeResults();
  results['lz4']!.sides.chronik!.measured.fill({ throughput: 1, cpu: 2 / 2 ** 9 });
  const readme = (): string => publishedFiles(results, read)['README.md']!;
  assert.match(readme(), /over 9 loads .* \| 50 % \| 100 % \|/);
  results['latency']!.sides.kafka!.measured[1] = { behind: 1 };
  assert.match(readme(), /geometric mean \| a broker fell behind \|/);
});

test('a round that fell behind replaces the latencies, and a broker that had not settled is named', () => {
  const results = completeResults();
  results['latency']!.sides.kafka!.measured[1] = { behind: 1 };
  results['cluster-16']!.sides.kafka!.unsettled = { figures: ['cpu'], cap: 'time' };
  results['consume']!.sides.kafka!.measured.fill({ throughput: 1, cpu: 1, compiler: 0.3 });
  for (const text of [pageOf(results), textReport(results, published)]) {
    assert.match(text, /fell behind in 1 of 3 rounds/);
    assert.match(text, /16.*: CPU had not settled at the warm-up's time limit/);
    assert.match(text, /consume.*: compiling took 30 % of its CPU/);
  }
  results['start']!.sides.kafka!.unsettled = { figures: ['start'], cap: 'time' };
  assert.match(publishedFiles(results, read)['README.md']!, /response \| 2 ms \| 2 ms † \|.*\n† /s);
});

test('the page names the loads that were repeated alone', () => {
  const results = completeResults();
  results['start'] = { ...results['start']!, run: '2026-01-02T10:00' };
  assert.match(pageOf(results), /on 2026-01-01, except for these loads, which were repeated alone: a new node\./);
});

test('the page is not written from missing, failed, shortened or mixed results', () => {
  const { consume, ...others } = completeResults();
  for (const changed of [{}, { consume: { ...consume!, sides: {} } }, { consume: { ...consume!, scale: 0.1 } }])
    assert.throws(() => pageOf({ ...others, ...changed }), /--only consume$/);
  const machine = { ...consume!.machine, kafka: 'another' };
  assert.throws(() => pageOf({ ...others, consume: { ...consume!, machine } }), /different machines/);
});

test('the README keeps its rows that compare with OpenSearch', () => {
  const row = '| A search | 8 ms |  | 6 ms |';
  const files = publishedFiles(completeResults(), (path) => read(path).replace('from here. -->', `$&\n${row}`));
  assert.ok(files['README.md']!.includes(`|\n${row}\n`));
});
