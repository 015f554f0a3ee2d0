import { Decoder, parseJson, toJson } from '../../../../src/decoding/index.ts';
import { buildBatch, readRecords } from '../../../../src/protocol/index.ts';
import { type Findings, mergeFindings } from '../../../../src/web/search/collect/collector.ts';
import { type Document, type Place, toDocument } from '../../../../src/web/search/document/document.ts';
import { answerOf } from '../../../../src/web/search/engine/answer.ts';
import type { RunningSearch } from '../../../../src/web/search/engine/running-search.ts';
import { IndexFileReader } from '../../../../src/web/search/index/index-file-reader.ts';
import { IndexFileWriter } from '../../../../src/web/search/index/index-file-writer.ts';
import { searchIndexes } from '../../../../src/web/search/index/index-search.ts';
import makeMatcher from '../../../../src/web/search/matcher.worker.ts';
import { compileRequest } from '../../../../src/web/search/request/search-request.ts';
import type { Statistics } from '../../../../src/web/search/score/statistics.ts';
import { type Json, TOPIC, timestampAt } from './recorded.ts';

const schemas = { byId: async () => undefined };

/** Scan and index of one partition without a server and its threads, for thousands of searches. */
export function searcherOf(
  values: readonly object[],
  folder: string,
): Disposable & { answers(body: Json): Promise<readonly [scanned: Json, indexed: Json]> } {
  const batch = buildBatch(
    values.map((value, at) => ({ value: Buffer.from(toJson(value)), timestamp: timestampAt(at) })),
  );
  const records = [...readRecords(batch, 0, { uncompressedBytesMax: batch.length })];
  const documents = records.map((record) => toDocument(record, TOPIC, 0, new Decoder(schemas)) as Document);
  const writer = IndexFileWriter.create(folder, 0);
  for (const document of documents) writer.add(document);
  writer.commit(documents.length);
  writer.close();
  const reader = new IndexFileReader(writer.path);
  const read = async (places: readonly Place[], visit: (document: Document) => void): Promise<void> => {
    for (const { offset } of places) visit(documents[offset]!);
  };
  const tools = { records: { read }, open: () => reader, close() {}, fingerprintOf: async () => '' };
  const partitions = [{ partition: 0, from: 0, to: documents.length, folder, isCompacted: false }];
  const stop = new Int32Array(new SharedArrayBuffer(4));

  const answers = async (body: Json): Promise<readonly [Json, Json]> => {
    const request = compileRequest(body, 0);
    const statistics: Statistics = new Map();
    if (!request.wanted.isEmpty) for (const document of documents) request.wanted.count(statistics, document);
    const task = { topic: TOPIC, body: toJson(body), nowMs: 0, statistics };
    const answer = (findings: Findings, isComplete: boolean): Json => {
      const search = { request, failures: [], partitions: 1, isTimedOut: false, isComplete };
      const merged = { ...search, findings: () => mergeFindings(request, [findings]) };
      return parseJson(answerOf(merged as unknown as RunningSearch, 0));
    };
    const matcher = await makeMatcher(task, { schemas });
    if (matcher.canSkip?.(batch) !== true) for (const record of records) matcher.match(record, 0);
    const found = await searchIndexes({ task, topicId: '', address: { host: '', port: 0 }, partitions, stop }, tools);
    if (found.rest.length > 0) throw new Error('the index has left records to the scan');
    return [answer(matcher.summary!() as Findings, true), answer(found.findings, found.isComplete)];
  };
  return { answers, [Symbol.dispose]: () => reader.close() };
}
