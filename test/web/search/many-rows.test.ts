import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Tally } from '../../../src/web/search/collect/tally.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import { withFolder } from '../../support/process.ts';
import { MemoryLog } from './support/memory-log.ts';
import { Dice } from './support/random-documents.ts';

test('histograms of thousands of unordered numbers and times are those of a plain loop', () =>
  withFolder(async (folder) => {
    const dice = new Dice(1);
    const log = new MemoryLog(folder);
    log.append(
      Array.from({ length: 5_000 }, () => ({
        whole: dice.below(100_000) - 20_000,
        fraction: dice.below(30_000) / 10 + 0.05,
        extreme: dice.pick([-1, 1]) * dice.below(10_000) * 1.7e304,
        list: dice.list(3, () => dice.below(50_000)),
        time: new Date(Date.UTC(2026, 9, 24) + dice.below(3 * 86_400) * 1_000).toISOString(),
      })),
    );
    await log.catchUp(log.open());
    const documents = log.records.map((_, offset) => log.document(offset)!);
    const histogram = (field: string, interval: number) => ({ histogram: { field, interval, offset: 0.05 } });
    for (const by of [
      histogram('whole', 7_000),
      histogram('whole', 130),
      histogram('fraction', 33.3),
      histogram('extreme', 1e307),
      histogram('list', 1_000),
      { date_histogram: { field: 'time', calendar_interval: 'hour', time_zone: 'Europe/Berlin' } },
    ]) {
      const body = { size: 0, aggs: { by } };
      const request = compileRequest(body, 0);
      const loop = new Tally(request);
      for (const document of documents) loop.add(document);
      const { findings, rest } = await log.search(body);
      assert.deepEqual([rest, findings.aggregations], [[], loop.findings().aggregations], JSON.stringify(by));
    }
  }));
