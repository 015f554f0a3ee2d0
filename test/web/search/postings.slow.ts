import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Findings, Tally } from '../../../src/web/search/collect/tally.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import type { Statistics } from '../../../src/web/search/score/statistics.ts';
import { PartFile } from '../../../src/web/store/index.ts';
import { withFolder } from '../../support/process.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { MemoryLog } from './support/memory-log.ts';
import { Dice } from './support/random-documents.ts';

const [RECORDS, PART_ROWS] = [900, 300];
const REQUESTS = Number(process.env['CHRONIK_TEST_REQUESTS'] ?? 150);
const WORDS = [
  ...'cache Cache caches cachet c che ache order ordering the to connection nection a ab 42 true über'.split(' '),
];
/** Their terms do not show all of their letters. */
const ODD_WORDS = [
  'ca\x1b[31mche',
  'cache\u0301',
  '\u212aache',
  'İn',
  `${'c'.repeat(260)}che`,
  'c_che',
  'c.che',
  '2026-01-31',
];
const FIELDS = ['line', 'line', 'line', 'level', 'rare', 'tags', 'mixed', 'line.keyword', 'nested', '*'];

function textOf(dice: Dice, wordsMax: number): string {
  const word = () => (dice.chance(3) ? dice.pick(ODD_WORDS) : WORDS[dice.below(1 + dice.below(WORDS.length))]!);
  return dice.list(wordsMax, word).reduce((text, each) => text + dice.pick([' ', ' ', ' ', '-', ', ']) + each, word());
}

function recordOf(dice: Dice, at: number): object {
  return {
    line: textOf(dice, at % 100 === 0 ? 500 : 5),
    level: dice.pick(['cache', 'order to order', 'Connection', 'c-che']),
    rare: dice.chance(30) ? textOf(dice, 3) : undefined,
    tags: dice.list(3, () => textOf(dice, at < 450 ? 0 : 3)),
    mixed: dice.pick<unknown>([true, false, 42, textOf(dice, 2), [textOf(dice, 1), true]]),
    nested: { a: textOf(dice, 1), b: dice.chance(50) ? textOf(dice, 2) : undefined },
    time: new Date(1_800_000_000_000 + dice.below(40))
      .toISOString()
      .replace('Z', `${dice.below(3)}0000${dice.below(2)}Z`),
  };
}

function queryOf(dice: Dice, field: string, depth = 0): object {
  const [text, word] = [textOf(dice, 3), dice.pick(WORDS)];
  const some = () => dice.list(3, () => queryOf(dice, dice.chance(70) ? field : dice.pick(FIELDS), depth + 1));
  const pattern = (signs: readonly string[]) =>
    [...(dice.chance(70) ? word : textOf(dice, 1).slice(0, 20))]
      .map((each) => (dice.chance(20) || /[^\p{L}\d -]/u.test(each) ? dice.pick(signs) : each))
      .join('');
  const kinds = [
    () => ({ match: { [field]: { query: text, operator: dice.pick(['and', 'or']), boost: dice.pick([1, 2.5]) } } }),
    () => ({ match: { [field]: { query: textOf(dice, 5), minimum_should_match: dice.pick([2, 3, '60%']) } } }),
    () => ({ match: { [field]: { query: text, fuzziness: dice.pick([1, 2, 'AUTO']), prefix_length: dice.below(2) } } }),
    () => ({ match_phrase: { [field]: { query: text, slop: dice.pick([0, 0, 1, 4]) } } }),
    () => ({
      match_phrase_prefix: { [field]: { query: `${textOf(dice, 1)} ${word.slice(0, 2)}`, slop: dice.below(2) } },
    }),
    () => ({ match_phrase_prefix: { [field]: word.slice(0, 2) } }),
    () => ({ match_bool_prefix: { [field]: `${text} ca` } }),
    () => ({ term: { [field]: dice.pick([word, text, true]) } }),
    () => ({ prefix: { [field]: { value: text.slice(0, dice.below(9)), case_insensitive: dice.chance(30) } } }),
    () => ({
      wildcard: {
        [field]: { value: dice.pick(['', '', '*']) + pattern(['?', '*']), case_insensitive: dice.chance(30) },
      },
    }),
    () => ({
      regexp: {
        [field]: { value: pattern(['.', '.*', '[a-h]', '[^c]?', '(a|-)']), case_insensitive: dice.chance(30) },
      },
    }),
    () => ({ fuzzy: { [field]: { value: word, fuzziness: 1 + dice.below(2) } } }),
    () => ({
      multi_match: {
        query: text,
        fields: [field, 'level^2'],
        type: dice.pick(['best_fields', 'most_fields', 'cross_fields', 'phrase']),
        operator: dice.pick(['and', 'or']),
      },
    }),
    () => ({ chronik_query: { query: dice.pick([word, `${word} -order`, `level:${word} ca*`, 'cache-order']) } }),
    () => ({ dis_max: { queries: some(), tie_breaker: dice.pick([0, 0.3]) } }),
    () => ({ constant_score: { filter: queryOf(dice, field, depth + 1) } }),
    () => ({ bool: { should: some(), minimum_should_match: dice.below(3) } }),
    () => ({ bool: { must: some().slice(1), should: some(), filter: some().slice(2), must_not: some().slice(2) } }),
  ];
  return dice.pick(depth > 1 ? kinds.slice(0, -4) : kinds)();
}

const SORTS = [
  ['_score'],
  ['_score'],
  ['_score', { time: 'desc' }],
  [{ _score: 'asc' }],
  ['level.keyword', { time: 'desc' }],
  [{ 'rare.keyword': 'desc' }],
  [{ time: 'asc' }],
];

for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++)
  for (const analyzer of ['standard', 'english', 'logs_folded'] as const)
    test(`postings give the matches, statistics and scores of a plain loop (${analyzer}, seed ${seed})`, () =>
      withFolder(async (folder) => {
        const dice = new Dice(seed + analyzer.length);
        const countDice = new Dice(seed);
        const log = new MemoryLog(folder);
        log.facts = { analyzer };
        log.append(Array.from({ length: RECORDS }, (_, at) => recordOf(dice, at)));
        await log.catchUp(log.open(PART_ROWS));
        const documents = log.records.map((_, offset) => log.document(offset)!);
        let [found, skipping] = [0, 0];
        for (let round = 0; round < REQUESTS; round++) {
          const field = dice.pick(FIELDS);
          const body: Record<string, unknown> = {
            query: queryOf(dice, field),
            sort: dice.pick(SORTS),
            size: dice.pick([1, 5, 100]),
            track_total_hits: dice.chance(50),
            ...(dice.chance(10) && { min_score: 0.5 }),
            ...(dice.chance(10) && { track_scores: true }),
          };
          const title = JSON.stringify(body);
          const statistics: Statistics = new Map();
          const { wanted, hasScores } = compileRequest(body, 0, { analyzer });
          if (!wanted.isEmpty) {
            for (const document of documents) wanted.count(statistics, document);
            assert.deepEqual(await log.statistics(body), statistics, title);
          }
          const loop = new Tally(compileRequest(body, 0, { analyzer, statistics }));
          for (const document of documents) loop.add(document);
          const expected = loop.findings();
          const { findings, rest, isComplete } = await log.search(body, { statistics });
          const hitsOf = ({ hits, scoreMax }: Findings) => [
            hasScores && scoreMax,
            hits.map(({ offset, sort, score }) => [offset, sort, hasScores && score]),
          ];
          assert.deepEqual([rest, hitsOf(findings)], [[], hitsOf(expected)], title);
          if (isComplete) assert.equal(findings.total, expected.total, title);
          // A count makes no list of rows, and subtracts the matches of a negation.
          const unwanted = queryOf(countDice, field);
          for (const query of [body['query'], { bool: { filter: body['query'], must_not: unwanted } }]) {
            const counting = { query, size: 0, track_total_hits: true };
            const plain = new Tally(compileRequest(counting, 0, { analyzer }));
            for (const document of documents) plain.add(document);
            assert.equal((await log.search(counting)).findings.total, plain.total, JSON.stringify(counting));
          }
          found += Number(expected.total > 0);
          skipping += Number(!isComplete && hasScores);
        }
        assert.ok(
          found > REQUESTS / 2 && skipping > 0,
          `${found} found something, and ${skipping} skipped parts by their scores`,
        );
      }));

test('counts and rankings over words read no column of texts', (t) =>
  withFolder(async (folder) => {
    const log = new MemoryLog(folder);
    const lines = [
      'failed to charge: failed to place order',
      'cache full',
      'checkout: connection reset',
      'order placed',
    ];
    const time = (at: number) => new Date(1_800_000_000_000 + at).toISOString();
    log.append(
      Array.from({ length: 400 }, (_, at) => ({
        same: lines[at % 4],
        own: at % 9 ? `${lines[at % 4]} ${at}` : undefined,
        time: time(at),
      })),
    );
    await log.catchUp(log.open());
    const { mock } = t.mock.method(PartFile.prototype, 'column');
    for (const field of ['same', 'own'])
      for (const query of [
        { match: { [field]: { query: 'failed order cache', minimum_should_match: 2 } } },
        { match_phrase: { [field]: 'failed to place order' } },
        { match_phrase: { [field]: { query: 'failed order', slop: 2 } } },
        { match_phrase_prefix: { [field]: 'to pl' } },
        { bool: { must_not: { match: { [field]: 'cache' } }, filter: { range: { time: { gt: time(7) } } } } },
        { regexp: { [field]: 'c.che' } },
        { wildcard: { [field]: '*tion' } },
        { prefix: { [field]: 'conn' } },
        { fuzzy: { [field]: 'conection' } },
        { query_string: { query: 'failed AND order' } },
      ])
        for (const sort of ['_score', 'time']) {
          await log.statistics({ query, sort });
          assert.ok((await log.search({ query, sort })).findings.total > 80, JSON.stringify(query));
          const read = mock.calls.filter(({ arguments: [, chunk] }) => chunk.type === 'BYTE_ARRAY');
          assert.deepEqual(
            read.map(({ arguments: [path] }) => path),
            [],
            JSON.stringify(query),
          );
        }
  }));

test('thousands of frequent words do not each keep their postings and scores', () =>
  withFolder(async (folder) => {
    const log = new MemoryLog(folder);
    log.append(Array.from({ length: 8_000 }, (_, at) => ({ line: `a ${at} a`, list: ['a'] })));
    await log.catchUp(log.open());
    const many = 'a '.repeat(5_000);
    const before = process.memoryUsage().arrayBuffers;
    for (const query of [{ match: { line: many } }, { match: { list: many } }, { match_phrase: { line: many } }]) {
      const { findings } = await log.search({ query, sort: '_score' });
      assert.equal(findings.total, 'match' in query ? 8_000 : 0);
      assert.ok(process.memoryUsage().arrayBuffers - before < 300e6);
    }
  }));

test('the best hits of long texts are those of a plain loop, although most rows get no score', (t) =>
  withFolder(async (folder) => {
    const dice = new Dice(firstSeed());
    const word = (): string => `w${dice.below(1 + dice.below(1 + dice.below(400)))}`;
    const words = (count: number): string => [word(), ...dice.list(count, word)].join(' ');
    const log = new MemoryLog(folder);
    const recordAt = (n: number) => ({
      n,
      text: words(30),
      some: n % 3 ? words(4) : undefined,
      list: [words(2), word()],
    });
    log.append(Array.from({ length: 4_000 }, (_, n) => recordAt(n)));
    await log.catchUp(log.open(1_000));
    const documents = log.records.map((_, offset) => log.document(offset)!);
    const clause = (depth: number): object => {
      const field = dice.pick(['text', 'text', 'text', 'some', 'list', '*']);
      const some = () => dice.list(2, () => clause(depth + 1));
      const filter = { range: { n: { gt: dice.below(3_000) } } };
      const kinds = [
        () => ({ match: { [field]: { query: `w0 ${words(3)}`, boost: dice.pick([1, 1, 0, 0.3, 1e6]) } } }),
        () => ({ match: { [field]: { query: `w0 w1 ${words(2)}`, minimum_should_match: 2 } } }),
        () => ({ match_phrase: { [field]: { query: `w0 ${word()}`, slop: dice.below(2) } } }),
        () => ({ fuzzy: { [field]: { value: `${word()}7`, fuzziness: 1 } } }),
        () => ({ constant_score: { filter, boost: 0.1 } }),
        () => ({ dis_max: { queries: some(), tie_breaker: 0.3 } }),
        () => ({ bool: { must: some().slice(1), should: some(), filter: dice.chance(50) ? filter : [] } }),
        () => ({ bool: { should: [clause(depth + 1), ...some()], must_not: { match: { text: word() } } } }),
      ];
      return dice.pick(depth > 1 ? kinds.slice(0, -3) : kinds)();
    };
    const adding = t.mock.method(Tally.prototype, 'addRows');
    for (let round = 0; round < REQUESTS / 2; round++) {
      const sort = dice.pick([['_score'], ['_score', { n: 'desc' }]]);
      const body = { query: clause(0), sort, size: dice.pick([1, 3]), track_total_hits: false };
      const statistics = await log.statistics(body);
      const loop = new Tally(compileRequest(body, 0, { statistics }));
      for (const document of documents) loop.add(document);
      const best = ({ hits }: Findings) => hits.map(({ offset, score }) => [offset, score]);
      const { findings } = await log.search(body, { statistics });
      assert.deepEqual(best(findings), best(loop.findings()), JSON.stringify(body));
    }
    assert.ok(adding.mock.calls.filter((call) => call.arguments[2]).length > REQUESTS / 10);
  }));
