import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { resolveRange, type ScanEvent, type ScanHit, Scanner, type ScanRequest } from '../../../src/web/scan/index.ts';
import { ScanThreads } from '../../../src/web/scan/run/scan-threads.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const containing = new URL('./support/containing.worker.ts', import.meta.url);
const odd = new URL('./support/odd.worker.ts', import.meta.url);
const RECORDS = 1_000;
const all = { order: 'oldest', hitsMax: Number.POSITIVE_INFINITY } as const;

describe('a scan', () => {
  let web: TestWeb;
  let scanner: Scanner;
  let threads: ScanThreads;

  async function* scan(
    request: Omit<ScanRequest, 'topic' | 'ranges'>,
    signal = new AbortController().signal,
  ): AsyncGenerator<ScanEvent> {
    const topic = 'orders';
    const ranges = await resolveRange(web.services.kafka, topic, {});
    yield* scanner.scan({ ...request, topic, ranges }, signal);
  }

  async function hitsOf(request: Parameters<typeof scan>[0]): Promise<ScanHit[]> {
    const hits: ScanHit[] = [];
    for await (const event of scan(request)) hits.push(...event.hits);
    return hits;
  }

  before(async () => {
    web = await startWeb([], { topics: [{ name: 'orders', partitions: 2 }] });
    threads = new ScanThreads(web.services.schemas, { matchMsMax: 500 });
    scanner = new Scanner(web.services, { threads });
    for (const partition of [0, 1]) {
      const records = Array.from({ length: RECORDS }, (_, at) => ({
        value: Buffer.from(`v${partition}-${at}`),
        timestamp: 1e12 + 2 * at + partition,
      }));
      await sendRecords(web.services.kafka, { topic: 'orders', partition }, records);
    }
  });

  after(async () => {
    await threads.close();
    await web[Symbol.asyncDispose]();
  });

  test('finds records in the order of time over all partitions', async () => {
    const newest = await hitsOf({ order: 'newest', hitsMax: 3 });
    assert.deepEqual(
      newest.map(({ value }) => String(value)),
      ['v1-999', 'v0-999', 'v1-998'],
    );
    const matcher = { program: containing, parameter: '-50' };
    const oldest = await hitsOf({ order: 'oldest', hitsMax: 3, matcher });
    assert.deepEqual(
      oldest.map(({ value }) => String(value)),
      ['v0-50', 'v1-50', 'v0-500'],
    );
    assert.deepEqual(oldest[0]!.extra, { length: 5 });
  });

  test('returns the summaries of its matchers, which have seen each record once', async () => {
    const matcher = { program: odd, parameter: { behaviour: 'waits' } };
    let last: ScanEvent | undefined;
    for await (const event of scan({ ...all, matcher })) last = event;
    const { summaries, progress, isComplete } = last!;
    assert.equal(isComplete, true);
    assert.equal(
      (summaries as number[]).reduce((sum, each) => sum + each, 0),
      2 * RECORDS,
    );
    assert.equal(progress.scannedRecords, 2 * RECORDS);
    assert.equal(progress.hits, (2 * RECORDS) / 10);
  });

  test('fails if the summary of a matcher is lost, instead of returning the others', async () => {
    for (const [behaviour, message] of [
      ['lacks a summary', /the summary is odd/],
      ['ends its thread', /thread .* has ended/],
    ] as const)
      await assert.rejects(hitsOf({ ...all, matcher: { program: odd, parameter: { behaviour } } }), message);
  });

  test('ends with the record at which its matcher throws or does not come back, and the next one works', async () => {
    for (const [behaviour, message] of [
      ['throws', /offset 700 of orders-1: this record is odd/],
      ['hangs', /offset 700 of orders-1 takes more than 0.5 s/],
    ] as const) {
      const parameter = { behaviour, at: 'v1-700' };
      await assert.rejects(hitsOf({ ...all, matcher: { program: odd, parameter } }), message);
      assert.equal((await hitsOf(all)).length, 2 * RECORDS);
    }
  });

  test('ends when it is aborted, also while its matcher hangs', async () => {
    const abort = new AbortController();
    const matcher = { program: odd, parameter: { behaviour: 'hangs', at: 'v0-0' } };
    let events = 0;
    // The shared threads, whose limit for a record is never reached here.
    const patient = new Scanner(web.services);
    const ranges = await resolveRange(web.services.kafka, 'orders', {});
    for await (const event of patient.scan({ ...all, matcher, topic: 'orders', ranges }, abort.signal)) {
      assert.equal(event.isComplete, false);
      events++;
      abort.abort();
    }
    assert.equal(events, 1);
  });

  test('gets a thread while the scans of another user hang in all of them, and fill the queue', async () => {
    const shared = new ScanThreads(web.services.schemas, { threads: 1, matchMsMax: 3_600_000 });
    const request = { ...all, topic: 'orders', ranges: await resolveRange(web.services.kafka, 'orders', {}) };
    const scannerOf = (name: string) =>
      new Scanner({ ...web.services, user: { name, groups: [], host: '127.0.0.1' } }, { threads: shared });
    const matcher = { program: odd, parameter: { behaviour: 'hangs', at: 'v0-0' } };
    const abort = new AbortController();
    const hanging = Array.from({ length: 72 }, () => scannerOf('ada').scan({ ...request, matcher }, abort.signal));
    try {
      await Promise.all(hanging.map((events) => events.next()));
      await assert.rejects(scannerOf('ada').scan(request, abort.signal).next(), /72 scans are running or waiting/);
      let count = 0;
      for await (const { hits } of scannerOf('bob').scan(request, abort.signal)) count += hits.length;
      assert.equal(count, 2 * RECORDS);
    } finally {
      abort.abort();
      await Promise.all(hanging.map((events) => events.return()));
      await shared.close();
    }
  });

  test('pauses while nobody takes its hits', async () => {
    const careful = new Scanner(web.services, { waitingBytesMax: 100, threads });
    const ranges = await resolveRange(web.services.kafka, 'orders', {});
    const events = careful.scan({ ...all, topic: 'orders', ranges }, new AbortController().signal);
    let last = (await events.next()).value as ScanEvent;
    // Others get their turn meanwhile, and what would go on had the time to do so.
    for (let other = 0; other < 5; other++) await hitsOf(all);
    last = (await events.next()).value as ScanEvent;
    assert.ok(last.progress.scannedRecords < 2 * RECORDS, `${last.progress.scannedRecords} are done`);
    for await (const event of events) last = event;
    assert.equal(last.progress.hits, 2 * RECORDS);
  });
});
