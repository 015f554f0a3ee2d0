import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { commitOffsets, deleteGroup, KafkaClient, sendRecords, writeShareOffsets } from '../../src/client/index.ts';
import type { TopicLag } from '../../src/coordinator/index.ts';
import { LagRecorder } from '../../src/server/history/lag-recorder.ts';
import { serverOptions } from '../../src/server/options.ts';
import { startServer } from '../../src/server/server.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { eventually } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';
import { joinAsConsumer, joinShareGroup, leaveShareGroup } from '../web/console/support/groups.ts';

const INTERVAL_MS = 30_000;

function newRecorder(topicsMax: number) {
  const clock = new ManualClock(0);
  let next = new Map<string, TopicLag[]>();
  const limits = { topicsMax, partitionsMax: 10, topicsPerGroupMax: 10 };
  const recorder = new LagRecorder(
    { clock, logger: silentLogger, measure: async () => next, isDeleted: (group) => group === 'deleted' },
    limits,
  );
  const round = async (lags: Readonly<Record<string, number>>): Promise<void> => {
    next = new Map(
      Object.entries(lags).map(([group, lag]) => [
        group,
        [{ topic: 't', lag, committed: 0, end: lag, behind: [{ partition: 0, offset: group === 'moving' ? lag : 0 }] }],
      ]),
    );
    clock.advance(INTERVAL_MS);
    await turn();
  };
  return { round, recorder, lagsOf: (group: string) => recorder.read(group).map(({ lag }) => lag) };
}

test('the lag of an hour is kept, without values for rounds in which a group was not measured', async () => {
  const { round, recorder, lagsOf } = newRecorder(10);
  await round({ once: 7, always: 0 });
  const standing = [{ partition: 0, offset: 0, sinceMs: INTERVAL_MS }];
  assert.deepEqual(recorder.read('once'), [
    { timeMs: INTERVAL_MS, topic: 't', lag: 7, committed: 0, end: 7, standing },
  ]);
  for (let lag = 1; lag < 130; lag++) await round(lag === 125 ? {} : { always: lag });
  assert.deepEqual(
    lagsOf('always'),
    Array.from({ length: 120 }, (_, at) => at + 10).filter((lag) => lag !== 125),
  );
  assert.deepEqual(lagsOf('once'), []);
});

test('the newest sample says since when a partition stands, and a deleted group is forgotten', async () => {
  const { round, recorder, lagsOf } = newRecorder(10);
  await round({ stuck: 1, moving: 1, deleted: 1 });
  await round({ stuck: 2, moving: 2 });
  const sinceMs = (group: string) => recorder.read(group).at(-1)?.standing?.[0]?.sinceMs;
  assert.deepEqual([sinceMs('stuck'), sinceMs('moving'), lagsOf('deleted')], [INTERVAL_MS, 2 * INTERVAL_MS, []]);
});

test('at the limit, the group that was not measured for longest is forgotten', async () => {
  const { round, lagsOf } = newRecorder(2);
  for (const group of ['a', 'b', 'c']) await round({ [group]: 1 });
  assert.deepEqual(['a', 'b', 'c'].map(lagsOf), [[], [1], [1]]);
});

test('a node records all kinds of groups while nobody uses the console', async (t) => {
  const clock = {
    ...systemClock,
    setTimer: (ms: number, callback: () => void) =>
      systemClock.setTimer(ms === INTERVAL_MS && /lag-recorder\.ts/.test(new Error().stack!) ? 20 : ms, callback),
  };
  const options = serverOptions({ consolePort: 0 });
  const server = await startServer(options, { logger: silentLogger, inMemory: true, clock, onFatal: assert.fail });
  const client = new KafkaClient([{ host: '127.0.0.1', port: server.kafka.port }]);
  const wire = await WireClient.connect(server.kafka.port);
  t.after(() => {
    client.close();
    wire.close();
    return server.stop();
  });
  await server.createTopics([{ name: 'orders', partitions: 2 }]);
  const records = Array(5).fill({ value: Buffer.from('x'), timestamp: Date.now() });
  for (const partition of [0, 1]) await sendRecords(client, { topic: 'orders', partition }, records);
  await commitOffsets(client, 'billing', 'orders', [{ partition: 0, after: 3 }]);
  await joinAsConsumer(wire, 'new', 'orders', [0, 1]);
  await leaveShareGroup(await joinShareGroup(wire, 'workers', 'orders'));
  const starts = [0, 1].map((partition) => ({ partition, after: 4 }));
  await writeShareOffsets(client, 'workers', 'orders', starts);
  for (const [group, expected] of Object.entries({ billing: '2,3,10', new: '0,0,10', workers: '2,8,10' }))
    await eventually(async () => {
      const last = (await server.answers.lagSamples(group)).at(-1);
      return [last?.lag, last?.committed, last?.end].join() === expected;
    }, `the lag of ${group} is recorded`);
  await deleteGroup(client, 'billing');
  await eventually(async () => (await server.answers.lagSamples('billing')).length === 0, 'its history is gone');
});
