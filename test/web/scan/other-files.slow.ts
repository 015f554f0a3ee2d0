import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { resolveRange, Scanner } from '../../../src/web/scan/index.ts';
import { withFolder } from '../../support/process.ts';
import { startDiskServer } from './support/disk-server.ts';

const settings = { 'memory.tail.bytes': 1_048_576, 'log.segment.bytes': 1_048_576 };
const TOPIC = 'orders';
const ROUNDS = 5;
const RECORDS = 250;
const BATCH_RECORDS = 25;

type Change = (file: string, index: number, others: readonly string[]) => void;

function fill(file: string, from: number, to: number): void {
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0, from, Math.min(to, bytes.length)));
}

const changes: readonly (readonly [string, Change])[] = [
  ['are as they should be', () => {}],
  ['are too few', (file, index) => index % 2 === 0 && rmSync(file)],
  ['end too early', (file) => truncateSync(file, 300_000)],
  ['have a hole', (file) => fill(file, 300_000, 400_000)],
  ['have damaged records', (file) => fill(file, 250_000, 250_010)],
  ['are of another partition', (file, index, others) => cpSync(others[index % others.length]!, file)],
];

test('a scan does not depend on its files', async (t) => {
  await withFolder(async (folder) => {
    await using disk = await startDiskServer(folder, { settings, topics: [{ name: TOPIC, partitions: 2 }] });
    const { services } = disk;
    let timestamp = 1e12;
    for (let round = 0; round < ROUNDS; round++)
      for (const partition of [0, 1]) {
        const records = Array.from({ length: RECORDS }, () => {
          const value = Buffer.from(`${partition} ${++timestamp} ${'p'.repeat(2_000)}`);
          return { value, timestamp };
        });
        for (let at = 0; at < RECORDS; at += BATCH_RECORDS)
          await sendRecords(services.kafka, { topic: TOPIC, partition }, records.slice(at, at + BATCH_RECORDS));
      }
    const ranges = await resolveRange(services.kafka, TOPIC, {});
    let dataDir = folder;
    const facts = Object.defineProperty({ ...services.node.facts }, 'dataDir', { get: () => dataDir });
    const scanner = new Scanner({ ...services, node: { ...services.node, facts } });
    for (const [number, [what, change]] of changes.entries()) {
      await t.test(`if they ${what}`, async () => {
        await withFolder(async (copy) => {
          cpSync(folder, copy, { recursive: true });
          const files = (partition: number) => globSync(`${copy}/${TOPIC}-${partition}/*.log`).sort();
          assert.ok(files(0).length > 1);
          for (const [index, file] of files(0).entries()) change(file, index, files(1));
          dataDir = copy;
          const times: number[] = [];
          const order = number % 2 === 0 ? 'newest' : 'oldest';
          const request = { topic: TOPIC, ranges, order, hitsMax: Number.POSITIVE_INFINITY } as const;
          for await (const { hits } of scanner.scan(request, new AbortController().signal))
            for (const hit of hits) times.push(hit.timestampMs);
          assert.equal(times.length, 2 * ROUNDS * RECORDS);
          const step = order === 'newest' ? -1 : 1;
          for (let at = 1; at < times.length; at++) assert.equal(times[at], times[at - 1]! + step);
        });
      });
    }
  });
});
