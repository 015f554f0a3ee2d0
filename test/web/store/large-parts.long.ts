import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Findings, mergeFindings, Tally } from '../../../src/web/search/collect/tally.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import { withFolder } from '../../support/process.ts';
import { firstSeed } from '../../support/seeds.ts';
import { MemoryLog } from '../search/support/memory-log.ts';
import { Dice } from '../search/support/random-documents.ts';

const [RECORDS, PART_ROWS, STEP_MS] = [11_000, 5_000, 1_000];
const LEVELS = ['info', 'info', 'info', 'warn', 'Warn', 'error'];
const MESSAGES = ['connection reset by peer', 'no connection', 'peer reset by connection', 'a connection reset'];

const timeAt = (ms: number): string => new Date(Date.UTC(2026, 2, 28, 23) + ms).toISOString();

// Zones, rows sorted by code, bitmaps and the numbers of strings only come into play with thousands of rows.
test('searches that follow each other in large parts answer as a plain loop does', () =>
  withFolder(async (folder) => {
    const dice = new Dice(firstSeed());
    const log = new MemoryLog(folder);
    log.append(
      Array.from({ length: RECORDS }, (_, at) => ({
        time: timeAt(at * STEP_MS + (at % 3_001 === 0 ? -9_000_000 : dice.below(5 * STEP_MS))),
        level: at % 50 === 0 ? undefined : LEVELS[dice.below(LEVELS.length)],
        user: `u${dice.below(1 + dice.below(20_000))}`,
        message: `${at % 3 === 0 ? 'then ' : ''}${MESSAGES[dice.below(1 + dice.below(4))]} ${at}`,
        ms: dice.below(100) / 4,
      })),
    );
    await log.catchUp(log.open(PART_ROWS));
    const documents = log.records.map((_, offset) => log.document(offset)!);
    for (let round = 0; round < 15; round++) {
      const time = { gte: timeAt(dice.below(1 + dice.below(RECORDS)) * STEP_MS), lt: timeAt(10_500 * STEP_MS) };
      const must = [
        { match_all: {} },
        { term: { 'level.keyword': round < 6 ? 'error' : 'warn' } },
        { match_phrase: { message: MESSAGES[dice.below(MESSAGES.length)] } },
      ][round % 3];
      const interval = ['20m', '1h', '2d', '1m'][round % 4];
      const hours = { field: 'time', fixed_interval: interval, time_zone: 'Europe/Berlin' };
      const body = {
        size: 0,
        query: { bool: { must, filter: { range: { time } } } },
        aggs: {
          users: { terms: { field: 'user.keyword', size: 40 } },
          places: { histogram: { field: '_offset', interval: 1_500 } },
          hours: { date_histogram: hours, aggs: { ms: { stats: { field: 'ms' } } } },
        },
      };
      const request = compileRequest(body, 0);
      const answerOf = (all: readonly Findings[]) => {
        const { total, aggregations } = mergeFindings(request, structuredClone(all));
        return [total, request.aggregations.finish(aggregations)];
      };
      const loopOver = (some: typeof documents): Findings => {
        const collector = new Tally(request);
        for (const document of some) collector.add(document);
        return collector.findings();
      };
      const { findings, rest } = await log.search(body);
      assert.deepEqual(rest, []);
      // As if a scan had found more.
      const more = loopOver(documents.slice(-700));
      assert.deepEqual(answerOf([findings, more]), answerOf([loopOver(documents), more]), JSON.stringify(body));
    }
  }));

test('a day has its records when the clocks go back across midnight', () =>
  withFolder(async (folder) => {
    const log = new MemoryLog(folder);
    // At 00:01, Newfoundland's clocks went back to 23:01. The minute lies within one block of rows.
    const times = Array.from({ length: 1_500 }, (_, at) => Date.UTC(2006, 9, 29, 2, 25) + at * 5_000);
    log.append(times.map((ms) => ({ time: new Date(ms).toISOString() })));
    await log.catchUp(log.open());
    const days = { field: 'time', calendar_interval: 'day', time_zone: 'America/St_Johns' };
    const body = { size: 0, aggs: { days: { date_histogram: days } } };
    const { findings } = await log.search(body);
    const { buckets } = compileRequest(body, 0).aggregations.finish(findings.aggregations)['days'] as {
      buckets: { doc_count: number }[];
    };
    assert.deepEqual(
      buckets.map((each) => each.doc_count),
      [60 + 59 * 12, 1_500 - 60 - 59 * 12],
    );
  }));

test('a prefix ends alike in the store and in a loop when a colour parts a letter from its accent', () =>
  withFolder(async (folder) => {
    const log = new MemoryLog(folder);
    log.append([{ w: 'xy\x1b[31m\u0301' }, { w: 'xy\x1b[31mz' }]);
    await log.catchUp(log.open());
    for (const field of ['w', 'w.keyword']) {
      const body = { query: { prefix: { [field]: 'xy' } } };
      const loop = new Tally(compileRequest(body, 0));
      const matches = [0, 1].map((offset) => loop.add(log.document(offset)!));
      assert.deepEqual([matches, (await log.search(body)).findings.total], [[false, true], 1]);
    }
  }));
