import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { resolveRange, Scanner } from '../../../src/web/scan/index.ts';
import { freePort } from '../../support/free-port.ts';
import { withFolder } from '../../support/process.ts';
import { startDiskServer } from './support/disk-server.ts';

const TOPIC = 'orders';
const PARTITIONS = 3;
const ROUNDS = 4;
const RECORDS = 250;
/** So small that followers have most records in their files as well. */
const settings = { 'memory.tail.bytes': 1_048_576, 'log.segment.bytes': 1_048_576, 'wal.sync.enable': false };

test('a scan reads what other nodes lead, and goes on when a leader stops', async () => {
  await withFolder(async (folder) => {
    const ports: number[] = [];
    while (ports.length < 6) ports.push(await freePort());
    const ids = [1, 2, 3];
    const peers = ids.map((id) => `127.0.0.1:${ports[id - 1]}:${ports[id + 2]}`).join(',');
    const nodes = await Promise.all(
      ids.map((id) => {
        const more = ['--node-id', String(id), '--cluster-peers', peers, 'raft-cluster'];
        return startDiskServer(`${folder}/${id}`, { settings, port: ports[id - 1]! }, more);
      }),
    );
    const [first, second] = nodes as [(typeof nodes)[0], (typeof nodes)[0]];
    const { kafka } = first.services;
    await first.server.createTopics([{ name: TOPIC, partitions: PARTITIONS }]);
    let timestamp = 1e12;
    for (let round = 0; round < ROUNDS; round++)
      for (let partition = 0; partition < PARTITIONS; partition++) {
        const records = Array.from({ length: RECORDS }, () => ({
          value: Buffer.alloc(2_000, 'p'),
          timestamp: ++timestamp,
        }));
        await sendRecords(kafka, { topic: TOPIC, partition }, records);
      }
    const ranges = await resolveRange(kafka, TOPIC, {});
    const scanner = new Scanner(first.services);
    for (const order of ['oldest', 'newest'] as const) {
      const times: number[] = [];
      const request = { topic: TOPIC, ranges, order, hitsMax: Number.POSITIVE_INFINITY };
      let stopping: PromiseLike<void> | undefined;
      for await (const { hits } of scanner.scan(request, new AbortController().signal)) {
        for (const { timestampMs } of hits) times.push(timestampMs);
        if (order === 'newest') stopping ??= second[Symbol.asyncDispose]();
      }
      await stopping;
      assert.equal(times.length, ROUNDS * PARTITIONS * RECORDS);
      const step = order === 'newest' ? -1 : 1;
      for (let at = 1; at < times.length; at++) assert.equal(times[at], times[at - 1]! + step);
    }
    await Promise.all([first, nodes[2]!].map((each) => each[Symbol.asyncDispose]()));
  });
});
