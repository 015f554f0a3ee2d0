import { Decoder, parseJson, toJson } from '../../../../src/decoding/index.ts';
import { buildBatch, readRecords } from '../../../../src/protocol/index.ts';
import makeCollector from '../../../../src/web/search/collect/search.worker.ts';
import { type Findings, mergeFindings, Tally } from '../../../../src/web/search/collect/tally.ts';
import { answerOf } from '../../../../src/web/search/engine/answer.ts';
import type { RunningSearch } from '../../../../src/web/search/engine/running-search.ts';
import { NO_MATCH } from '../../../../src/web/search/query/clause.ts';
import { compileRequest } from '../../../../src/web/search/request/search-request.ts';
import type { Statistics } from '../../../../src/web/search/score/statistics.ts';
import { MemoryLog } from '../support/memory-log.ts';
import { type Collection, type Json, TOPIC, timestampAt } from './recorded.ts';

const schemas = { byId: async () => undefined };

interface Searcher {
  answers(body: Json): Promise<readonly [scanned: Json, indexed: Json]>;
  /** The number of matches if each document is looked at. */
  count(body: Json): number;
}

/** Scan and index of one partition without a server and its threads, for thousands of searches. */
export async function searcherOf(
  { values, analyzer = 'standard' }: Pick<Collection, 'values' | 'analyzer'>,
  folder: string,
): Promise<Searcher> {
  const inputs = values.map((value, at) => ({ value: Buffer.from(toJson(value)), timestamp: timestampAt(at) }));
  const batch = buildBatch(inputs);
  const records = [...readRecords(batch, 0, { uncompressedBytesMax: batch.length })];
  const log = new MemoryLog(folder, TOPIC);
  log.facts = { analyzer };
  log.records.push(...inputs);
  await log.catchUp(log.open());
  const documents = inputs.map((_, offset) => log.document(offset)!);

  const answers = async (body: Json): Promise<readonly [Json, Json]> => {
    const request = compileRequest(body, 0, { analyzer });
    const statistics: Statistics = new Map();
    if (!request.wanted.isEmpty) for (const document of documents) request.wanted.count(statistics, document);
    for (const each of request.aggregations.allValues) {
      const all = new Tally(compileRequest({ size: 0, aggs: { all: { terms: each.terms } } }, 0));
      for (const document of documents) all.add(document);
      [each.found] = all.findings().aggregations;
    }
    const task = { topic: TOPIC, body: toJson(body), nowMs: 0, analyzer, statistics };
    const answer = (findings: Findings, isComplete: boolean): Json => {
      const search = {
        request,
        failures: [],
        partitions: 1,
        isTimedOut: false,
        advice: { warnings: [] },
        earlier: { warnings: [], hints: [] },
        warnings: () => [],
        isComplete,
      };
      const merged = { ...search, findings: () => mergeFindings(request, [findings]) };
      return parseJson(answerOf(merged as unknown as RunningSearch, 0));
    };
    const scan = await makeCollector(task, { decoder: new Decoder(schemas), cacheBytes: 0 });
    if (scan.canSkip?.(batch) !== true) for (const record of records) scan.addRecord!(record, 0);
    const found = await log.search({}, { ...task, statistics: await log.statistics({}, task) });
    if (found.rest.length > 0) throw new Error('the index has left records to the scan');
    return [answer(scan.result(), true), answer(found.findings, found.isComplete)];
  };
  const count = (body: Json): number => {
    const { clause } = compileRequest(body, 0, { analyzer });
    return documents.filter((document) => clause.score(document) !== NO_MATCH).length;
  };
  return { answers, count };
}
