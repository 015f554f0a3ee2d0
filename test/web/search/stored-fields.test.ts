import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decoder } from '../../../src/decoding/index.ts';
import { Tally } from '../../../src/web/search/collect/tally.ts';
import fieldKinds from '../../../src/web/search/engine/field-kinds.worker.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import { withFolder } from '../../support/process.ts';
import { firstSeed } from '../../support/seeds.ts';
import { MemoryLog } from './support/memory-log.ts';
import { Dice } from './support/random-documents.ts';

const RECORDS = 90;
const ODD = ['null', '1.0', '1e3', '-0', '2.5', 'true', '"2026-01-31"', '"é\\n"', '""'];
const DIGITS = '12345678901234567890';
const NESTED = ['[]', '[1]', '{}', '{"a":1}', '"\\ud83d"'];
const DOTTED = new Map([
  [45, ',"time.x":null'],
  [70, ',"line.x":1'],
]);

async function filled(folder: string, dice: Dice): Promise<MemoryLog> {
  const log = new MemoryLog(folder);
  for (let at = 0; at < RECORDS; at++) {
    const odd = dice.pick([...ODD, ...(at < 30 ? [] : [DIGITS]), ...(at < 60 ? [] : NESTED)]);
    const text = `{"line":"n ${at}","time":"2026-01-31T12:00:0${at % 9}Z","odd":${odd},"pod":{"name":"p${at % 3}","odd":${odd}}${DOTTED.get(at) ?? ''}}`;
    const names = [...(at % 2 === 0 ? ['__document'] : []), ...(at % 4 === 0 ? ['__id'] : [])];
    log.records.push({
      value: Buffer.from(text),
      headers: names.map((key) => ({ key, value: Buffer.from(`id${at}`) })),
    });
  }
  await log.catchUp(log.open(30));
  return log;
}

test('hits from columns equal those from records, and plain fields need no record', () =>
  withFolder(async (folder) => {
    const log = await filled(folder, new Dice(firstSeed()));
    const fetchedFor = async (_source: unknown): Promise<number> => {
      const body = { size: RECORDS, track_scores: true, _source };
      const loop = new Tally(compileRequest(body, 0));
      for (let offset = 0; offset < RECORDS; offset++) loop.add(log.document(offset)!);
      log.fetchedCount = 0;
      const { findings } = await log.search(body);
      assert.deepEqual(findings.hits, loop.findings().hits, JSON.stringify(_source));
      return log.fetchedCount;
    };
    assert.equal(await fetchedFor(false), 0);
    // The part with the null comes from the log.
    for (const source of [['time', 'pod.name'], ['value.time']]) assert.equal(await fetchedFor(source), 30);
    for (const source of [['line'], ['odd'], ['pod.odd']]) assert.ok((await fetchedFor(source)) < RECORDS);
    for (const source of [true, ['pod'], ['none'], ['l*'], ['offset']]) assert.equal(await fetchedFor(source), RECORDS);
  }));

test('columns and records give the same fields and types, for any offsets', () =>
  withFolder(async (folder) => {
    const dice = new Dice(firstSeed());
    const log = await filled(folder, dice);
    for (let round = 0; round < 40; round++) {
      const from = dice.below(58);
      const to = Math.min(60, from + 1 + dice.below(round < 30 ? 3 : 60));
      const loop = await fieldKinds('orders', { decoder: new Decoder({ byId: async () => undefined }), cacheBytes: 0 });
      for (const record of log.records.slice(from, to)) loop.addRecord!({ key: null, ...record } as never, 0);
      const { result, rest } = await log.collect(fieldKinds, 'orders', { ranges: [{ partition: 0, from, to }] });
      assert.deepEqual([result, rest], [loop.result(), []], `${from} to ${to}`);
    }
  }));
