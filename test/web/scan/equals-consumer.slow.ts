import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { SeededRandom } from '../../../sim/world/random.ts';
import { deleteRecordsBefore } from '../../../src/client/index.ts';
import { iterateBatches, readRecords } from '../../../src/protocol/index.ts';
import type { WebServices } from '../../../src/web/api/index.ts';
import {
  readBatches,
  resolveRange,
  type ScanHit,
  Scanner,
  type ScanRange,
  type ScanRequest,
  scanSource,
} from '../../../src/web/scan/index.ts';
import { ScanThreads } from '../../../src/web/scan/run/scan-threads.ts';
import { withFolder } from '../../support/process.ts';
import { seedCount } from '../../support/seeds.ts';
import { type ConsumedRecord, consume } from './support/consumer.ts';
import { startDiskServer } from './support/disk-server.ts';
import { RandomTopic } from './support/random-topic.ts';

/** TEST_SEEDS=100 tries more. */
const SEEDS = seedCount(1);
const PARTITIONS = 3;
const REQUESTS = 10;
/** So small that most records are in segments, and in several of them. */
const settings = { 'memory.tail.bytes': 1_048_576, 'log.segment.bytes': 1_048_576 };
const program = new URL('./support/containing.worker.ts', import.meta.url);

type Comparable = readonly (string | number | undefined)[];

function textOf(bytes: Uint8Array | null): string | undefined {
  return bytes === null ? undefined : Buffer.from(bytes).toString('latin1');
}

function comparable(record: ScanHit | ConsumedRecord): Comparable {
  const { partition, offset, key, value, headers } = record;
  const timestamp = 'timestamp' in record ? record.timestamp : record.timestampMs;
  const flat = headers.flatMap((header) => [header.key, textOf(header.value)]);
  return [timestamp, partition, offset, textOf(key), textOf(value), ...flat];
}

async function hitsOf(scanner: Scanner, request: ScanRequest): Promise<ScanHit[]> {
  const hits: ScanHit[] = [];
  for await (const event of scanner.scan(request, new AbortController().signal)) {
    hits.push(...event.hits);
    assert.equal(event.progress.hits, hits.length);
    if (event.isComplete && request.hitsMax === Number.POSITIVE_INFINITY) {
      assert.equal(event.progress.scannedRecords, event.progress.totalRecords);
    }
  }
  return hits;
}

function randomRequest(random: SeededRandom, topic: string, whole: readonly ScanRange[]): ScanRequest {
  const ranges = whole
    .filter(() => random.below(4) > 0)
    .map(({ partition, to }) => {
      if (random.below(3) === 0) return { partition, from: 0, to: to + 10 };
      const from = random.below(to + 1);
      return { partition, from, to: from + random.below(to + 1 - from) };
    });
  const parameter = ['rare-word', 'gamma 77', 'alpha'][random.below(3)];
  return {
    topic,
    ranges,
    order: random.below(2) === 0 ? 'newest' : 'oldest',
    matcher: random.below(3) === 0 ? undefined : { program, parameter },
    hitsMax: random.below(2) === 0 ? Number.POSITIVE_INFINITY : 1 + random.below(300),
    readUncommitted: random.below(3) === 0,
  };
}

async function expectedHits(
  services: WebServices,
  request: ScanRequest,
  whole: readonly ScanRange[],
): Promise<Comparable[]> {
  const { topic, ranges, readUncommitted = false, matcher, order, hitsMax } = request;
  const consumed = await Promise.all(
    ranges.map(({ partition, from, to }) => {
      const { from: start } = whole.find((each) => each.partition === partition)!;
      return consume(services.kafka, topic, { partition, from: Math.max(from, start), to }, readUncommitted);
    }),
  );
  const found = consumed
    .flat()
    .filter(({ value }) => matcher === undefined || value?.includes(String(matcher.parameter)) === true)
    .sort((a, b) => (order === 'newest' ? b.timestamp - a.timestamp : a.timestamp - b.timestamp));
  return found.slice(0, hitsMax).map(comparable);
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`a scan returns what a consumer gets (seed ${seed})`, async () => {
    await withFolder(async (folder) => {
      const topic = 'orders';
      await using disk = await startDiskServer(folder, { settings, topics: [{ name: topic, partitions: PARTITIONS }] });
      const { services, server } = disk;
      const random = new SeededRandom(seed);
      await new RandomTopic(services.kafka, random, topic, PARTITIONS).fill(
        server.kafka.port,
        3_000_000,
        random.below(12),
      );
      const remote = { ...services, node: { ...services.node, facts: { ...services.node.facts, dataDir: null } } };
      const threads = new ScanThreads(services.schemas, { threads: 3 });
      const scanners = [new Scanner(services, { threads }), new Scanner(remote)] as const;
      for (let step = 0; step < REQUESTS; step++) {
        const whole = await resolveRange(services.kafka, topic, {});
        if (step === REQUESTS / 2) {
          const { partition, from, to } = whole[random.below(PARTITIONS)]!;
          const after = from + random.below(to - from);
          await deleteRecordsBefore(services.kafka, [{ topic, partition, before: from, after, records: after - from }]);
          continue;
        }
        const request = randomRequest(random, topic, whole);
        const expected = await expectedHits(services, request, whole);
        const hits = await hitsOf(scanners[random.below(4) === 0 ? 1 : 0], request);
        const first = hits.findIndex((hit, at) => !isDeepStrictEqual(comparable(hit), expected[at]));
        const wrong = first < 0 ? '' : `; hit ${first} is ${comparable(hits[first]!)} instead of ${expected[first]}`;
        assert.equal(hits.length + wrong, String(expected.length), JSON.stringify(request));
      }
      const source = await scanSource(services, topic);
      const [{ from, to }] = (await resolveRange(services.kafka, topic, { partitions: [0] })) as [ScanRange];
      const expected = await consume(services.kafka, topic, { partition: 0, from, to }, false);
      const offsets: number[] = [];
      for await (const batches of readBatches(source, { topic, partition: 0 }, 0, to)) {
        for (const at of iterateBatches(batches))
          for (const { offset } of readRecords(batches, at, { uncompressedBytesMax: 1 << 28 }))
            if (offset >= from) offsets.push(offset);
      }
      assert.deepEqual(
        offsets,
        expected.map(({ offset }) => offset),
      );
      await threads.close();
    });
  });
}
