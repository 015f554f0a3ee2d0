import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { endOffsetsFor, groupText } from '../../src/server/metrics/group-metrics.ts';

test('the lag metric has the partitions of other nodes too, and counts from the commit as Kafka does', async () => {
  const groups = {
    runtime: { clock: systemClock },
    committedOffsets: () => [0, 1, 2].map((partition) => ({ group: 'g', topic: 't', partition, offset: 10 })),
    // Partition 2 has no leader.
    shareStates: { endOffsets: async () => new Map([['t/1', 110]]) },
  } as never;
  const local = { status: { highWatermark: 50, logStartOffset: 30 } };
  const replicas = { get: (_: string, partition: number) => (partition === 0 ? local : undefined) } as never;
  const query = {
    names: new Set(['chronik_group_lag_records']),
    topics: new Set<string>(),
    partitions: 'all',
  } as const;
  const text = [...groupText(groups, await endOffsetsFor(groups, replicas, query), query)].join('');
  assert.deepEqual(text.match(/partition=.*/g), ['partition="0"} 40', 'partition="1"} 100']);
});
