import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { ChangeReports, serveChanges } from '../../src/disaster-recovery/snapshots/change-reports.ts';
import { serveWatermarks } from '../../src/disaster-recovery/snapshots/watermark-reports.ts';
import { WatermarkSnapshots } from '../../src/disaster-recovery/snapshots/watermark-snapshots.ts';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { type Metadata, SCALE_LEVEL } from '../../src/metadata/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import type { PartitionDirectory } from '../../src/replication/index.ts';
import { keysOf, refuse } from './disasters.ts';

const { signal } = new AbortController();
const idOf = (at: number): string => String(Math.floor(at / 10)).padStart(22, 'A');

/** A controller that leads 10,000 partitions of 1,000 topics. */
function largeNode(featureLevel = SCALE_LEVEL) {
  const [store, calls] = [memoryStore(), new NodeCalls(1, undefined)];
  const partitions = Array.from({ length: 10_000 }, (_, at) => {
    const status = { isLeader: true, leaderEpoch: 1, logStartOffset: 0, highWatermark: at * 7_919 };
    return { topicId: idOf(at), partition: at % 10, status };
  });
  serveWatermarks(calls, { all: () => partitions } as unknown as PartitionDirectory);
  const topicById = () => ({ partitions: { length: 10 } });
  const metadata = { clusterId: 'c', featureLevel, brokers: new Map([[1, {}]]), topicById } as unknown as Metadata;
  const options = { store, calls, metadata, clock: systemClock, logger: silentLogger };
  return {
    store,
    calls,
    statusOf: (at: number) => partitions[at]!.status,
    roundsOf(term: number) {
      const copies = new WatermarkSnapshots(options, { term, isLatest: async () => true });
      return () => copies.write(signal, undefined);
    },
    async stored(at: number) {
      const { watermarks } = await readClusterSource(store, (await listClusters(store)).get('c')!, '_schemas');
      return watermarks.get(idOf(at), at % 10);
    },
  };
}

test('with ten changes in 10,000 partitions, a round sends and stores only their watermarks', async (t) => {
  const { store, calls, statusOf, roundsOf, stored } = largeNode();
  const round = roundsOf(1);
  await round();
  for (let at = 0; at < 10_000; at += 1_000) statusOf(at).highWatermark++;
  const [puts, answers] = [t.mock.method(store, 'put'), t.mock.method(calls, 'call')];
  await round();
  assert.deepEqual(
    puts.mock.calls.map(({ arguments: [, body] }) => body.length < 300),
    [true],
  );
  assert.ok(JSON.stringify(await answers.mock.calls[0]!.result).length < 2_000);
  assert.deepEqual([(await stored(0))?.highWatermark, (await stored(1))?.highWatermark], [1, 7_919]);
});

test('a new controller keeps the advances of a partition without a leader, and outdated ones do not count', async () => {
  const { store, statusOf, roundsOf, stored } = largeNode();
  const round = roundsOf(1);
  await round();
  Object.assign(statusOf(0), { highWatermark: 5 });
  statusOf(1).logStartOffset = 1;
  await round();
  statusOf(0).isLeader = false;
  statusOf(1).logStartOffset = 2;
  refuse(store, 'put', /advances/);
  await assert.rejects(roundsOf(2)());
  assert.deepEqual([(await stored(0))?.highWatermark, (await stored(1))?.startOffset], [5, 2]);
});

test('below feature level 9, every snapshot has all watermarks', async () => {
  const { store, statusOf, roundsOf, stored } = largeNode(SCALE_LEVEL - 1);
  const round = roundsOf(1);
  await round();
  statusOf(0).highWatermark++;
  await round();
  assert.deepEqual([await keysOf(store, /advances/), (await stored(0))?.highWatermark], [[], 1]);
});

test('a report is complete after a removal, and after another controller has asked', async () => {
  const calls = new NodeCalls(1, undefined);
  const entries = new Map(Object.entries({ a: '1', b: '1', c: '1' }));
  serveChanges(calls, 'parts', () => entries);
  const reports = new ChangeReports(calls, 'parts', 2);
  await reports.ask(1, 1);
  entries.delete('a');
  assert.deepEqual(await reports.ask(1, 1), entries);
  entries.delete('b');
  await new ChangeReports(calls, 'parts', 1).ask(1, 1);
  assert.deepEqual(await reports.ask(1, 1), entries);
});
