// What is copied from a log line finds that line in the console's syntax, in a scan and in an index.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boundsOf } from '../../../src/web/search/query/prefilter.ts';
import { queryClause } from '../../../src/web/search/record-query.ts';
import { withFolder } from '../../support/process.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { searcherOf } from './reference/in-process.ts';
import type { Collection } from './reference/recorded.ts';
import { Dice } from './support/random-documents.ts';

const PIECES =
  String.raw`2026-03-10 10:00:00,123 2026-03-10T10:00:00.5Z [10/Mar/2026:10:00:00 +0000] ERROR ERROR: [main] [INFO] WARN
  ORD-2026-0001 checkout-7d9f-abcde /api/v1/orders/7 /health/ /search?q=shoes&page=2 https://shop.example.com:8443/a?b=1&c=%20#top
  C:\data\in\orders.csv C:\new\temp\ \\server\share ~/.ssh/id_rsa ../lib java.net.SocketTimeoutException: com.shop.Cart$Item.<init>(Cart.java:12)
  app.kubernetes.io/name=cart level=error user:bob msg="disk full" "GET HTTP/1.1" {"id":7,"ok":true} {a=1, b=2} (retry 3/5) it's 'quoted'
  10.0.0.3:8080 10.0.0.0/8 fe80::1 [::1]:443 std::vector<int> - -- -> => --force -1 -rf +5 !important 5xx > 5 <= == != && || | AND OR NOT TO
  FOUND * *.example.com a*b why? ^C 50% 1.5s 2^10 ~3 key=abc value=5 offset=12 partition=3 anna@example.com #42 $HOME the running connections
  订单12345支付失败 Käse 😀 \n refused. done; null`.split(/\s+/);

function logLine(dice: Dice): { readonly shown: string[]; readonly written: string } {
  const shown = Array.from({ length: 4 + dice.below(8) }, () => dice.pick(PIECES));
  const coloured = shown.map((piece) => (dice.chance(10) ? `\x1b[1;31m${piece}\x1b[0m` : piece));
  return { shown, written: spaced(dice, coloured) };
}

function spaced(dice: Dice, pieces: readonly string[]): string {
  return pieces.reduce((text, piece) => text + dice.pick([' ', ' ', ' ', '  ', '\t', '\n\t', '\r\n']) + piece);
}

/** Each is true for the records whose `n` is 1, and false for the others. */
const CONDITIONS = ['n:1', 'n == 1', 'n > 0', 'n:[1 TO 2]', '-n:0', 'n:(1 OR 2)', '(n:1 OR n:2)', 'offset < 30'];

async function finder(collection: Pick<Collection, 'values' | 'analyzer'>, folder: string) {
  const searcher = await searcherOf(collection, folder);
  const find = async (query: string, more = {}): Promise<number[]> => {
    const answers = await searcher.answers({
      query: { chronik_query: { query } },
      size: 100,
      _source: ['offset'],
      ...more,
    });
    const [scanned, indexed] = answers.map(({ hits }) =>
      hits.hits.map((hit: { _source: { offset: number } }) => hit._source.offset).sort((a: number, b: number) => a - b),
    );
    assert.deepEqual(indexed, scanned, query);
    return scanned;
  };
  return { find };
}

for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++)
  for (const analyzer of ['standard', 'logs', 'english_folded'] as const)
    test(`a run of words finds its line with ${analyzer}, and so does its beginning with a star (seed ${seed})`, () =>
      withFolder(async (folder) => {
        const dice = new Dice(seed);
        const lines = Array.from({ length: 30 }, () => logLine(dice));
        const own = await finder(
          { values: lines.map(({ written }) => ({ n: 1, message: written })), analyzer },
          folder,
        );
        for (let round = 0; round < 120; round++) {
          const offset = dice.below(lines.length);
          const { shown } = lines[offset]!;
          const from = dice.below(shown.length);
          const run = shown.slice(from, from + 1 + dice.below(dice.pick([1, 3, 9]))).join(' ');
          const start = [...run].slice(0, 1 + dice.below(run.length)).join('');
          const queries = [run, `"${run}"`, JSON.stringify(run), `${start}*`, `"${start}*"`, `"${start}"*`];
          const more = dice.chance(20) ? { sort: ['_score'] } : {};
          for (const query of queries)
            assert.ok((await own.find(query, more)).includes(offset), `${query} in ${shown.join(' ')}`);
        }
      }));

for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++)
  for (const analyzer of ['standard', 'logs', 'english_folded'] as const)
    test(`a run of words finds its line with ${analyzer} beside conditions, with any whitespace (seed ${seed})`, () =>
      withFolder(async (folder) => {
        const dice = new Dice(seed);
        const lines = Array.from({ length: 30 }, () => logLine(dice));
        const values = [1, 0].flatMap((n) => lines.map(({ written }) => ({ n, message: written })));
        const own = await finder({ values, analyzer }, folder);
        for (let round = 0; round < 120; round++) {
          const offset = dice.below(lines.length);
          const { shown } = lines[offset]!;
          const from = dice.below(shown.length);
          const pieces = shown.slice(from, from + 1 + dice.below(dice.pick([1, 3, 9])));
          const run = dice.pick([spaced(dice, pieces), spaced(dice, pieces), `"${pieces.join(' ')}"`]);
          const [first, second] = [dice.pick(CONDITIONS), dice.pick(CONDITIONS)];
          const queries = [`${first} ${run}`, `${first} AND ${run}`];
          // A NOT before a condition belongs to it.
          if (!run.endsWith('NOT')) queries.push(`${run} ${second}`, `${first} ${run} ${second}`);
          const more = dice.chance(20) ? { sort: ['_score'] } : {};
          assert.ok((await own.find(run, more)).includes(offset), `${run} in ${shown.join(' ')}`);
          for (const query of queries) {
            const found = await own.find(query, more);
            assert.ok(found.includes(offset), `${query} in ${shown.join(' ')}`);
            // These signs can make the condition optional, or a part of a value.
            if (!/OR\b|\|\||[:<>=!"-]$/.test(run.replaceAll('ERROR', '')))
              assert.ok(!found.includes(lines.length + offset), `${query} ignores its condition`);
          }
        }
      }));

const VALUES = [
  {
    message: 'refund of ORD-2026-0001 by GET /api/v1/orders/7?page=2 from 10.0.1.5',
    level: 'info',
    seen: '2026-03-10T10:00:30Z',
  },
  { message: 'ORD-2025-0001 /api/v10/orders 10.0.15.3', level: 'info', seen: '2026-03-10T09:59:00Z', '5xx': 9 },
  {
    message: '\x1b[31mERR\x1b[1mOR\x1b[0m java.net.SocketTimeoutException at api.example.com (Main.java:12)',
    level: 'error',
  },
  {
    message: 'Value cannot be null.\r\nParameter name: text',
    path: 'C:\\new\\temp',
    labels: { 'app.kubernetes.io/name': 'cart' },
  },
  { message: '订单12345支付失败 404 NOT FOUND', level: 'error', '5xx': 1, ip: 'fe80::1' },
];

test('a condition on the time limits what is read, also beside pasted text', () => {
  const filter = { topic: 'logs', nowMs: 5_000_000, formerNames: new Map(), analyzer: 'standard' } as const;
  for (const text of [
    'IOException: Broken pipe',
    '(paid OR sent) total > 5',
    'a:1 OR b > 2',
    'a OR b',
    'url: host:80',
  ]) {
    const { prefilter } = queryClause({ ...filter, query: `timestamp >= now-1h ${text}` }).clause;
    assert.equal(boundsOf(prefilter, 'timestamp').min, 1_400_000, text);
  }
});

test('an exclusion is not found as the end of a word with a hyphen', () =>
  withFolder(async (folder) => {
    const values = ['unit-test', 'run -test', 'run'].map((message) => ({ n: 1, message }));
    const own = await finder({ values, analyzer: 'standard' }, folder);
    for (const query of ['-test', 'n:1 -test']) assert.deepEqual(await own.find(query), [1, 2], query);
  }));

for (const analyzer of ['standard', 'logs'] as const)
  test(`pasted terms find only their records with ${analyzer}, also beside conditions`, () =>
    withFolder(async (folder) => {
      const own = await finder({ values: VALUES, analyzer }, folder);
      for (const [query, expected] of [
        ['ORD-2026* level:info', [0]],
        ['NOT ORD-2026*', [1, 2, 3, 4]],
        ['message:/api/v1/*', [0]],
        ['10.0.1.* level == info', [0]],
        ['ORD-202?-0001', [0, 1]],
        ['level:info /orders/7?page=2', [0]],
        ['支付*', [4]],
        ['*.example.com', [2]],
        ['java.net.*Exception level:error', [2]],
        ['message:error', [2]],
        ['level:error Main.java:12', [2]],
        [String.raw`"null.\r\nParameter name"`, [3]],
        [String.raw`path == "C:\new\temp"`, [3]],
        [String.raw`null C:\new\temp`, [3]],
        ['labels.app.kubernetes.io/name == cart', [3]],
        ['5xx > 5', [1]],
        ['5xx:1', [4]],
        ['ip:fe80:0::1 level:error', [4]],
        ['404 NOT FOUND', [4]],
        ['level:error 404 NOT FOUND', [4]],
        ['level:info 404 NOT FOUND', []],
        ['null. Parameter name: text', [3]],
        ['_exists_:path Parameter name: text', [3]],
        ['Parameter name: text timestamp > 2000-01-01', [3]],
        ['Parameter name: text timestamp < 2000-01-01', []],
        ['NOT level:info Parameter name: text -refund', [3]],
        ['(name: text) OR refund', [0, 3]],
        ['level: info offset > 0', [1]],
        ['NOT (NOT (a (b c)) offset > 1 NOT d)', [0, 1]],
        ['ip: fe80:0::1 offset > 0', [4]],
        ['level:info -refund', [1]],
        ['level:error -Main.java', [4]],
        ['seen > 2026-03-10 10:00', [0]],
        ['seen:[2026-03-10 10:30 +01:00 TO 2026-03-10 10:00]', [1]],
        ['seen:2026-03-10 10:00', [0]],
        ['level:/err.r|debug/', [2, 4]],
        ['"refund GET"~5', [0]],
      ] as const)
        assert.deepEqual(await own.find(query), expected, query);
    }));
