import { join } from 'node:path';
import { expect, until } from '../../../test/support/system/expect.ts';
import { abortTransactions, createTopics, isUploaded, produce, range } from '../requests.ts';
import { CountedServer } from './counted-server.ts';
import { type CountedDimension, heldMemory, MB } from './dimension.ts';

const PARTITIONS = range(16);
const ABORTS_PER_ROUND = 100;
const SEGMENTS_PER_ROUND = 20;
/** The size of the write-ahead log, so that each sample has several checkpoints. */
const SAMPLE_MEGABYTES = 16;
const small = [{ value: Buffer.alloc(100) }];
const large = [{ value: Buffer.alloc(MB) }];

/** In each round, 16 partitions get an election, an upload and 100 aborted transactions, and another one 20 segments. */
export const age: CountedDimension = {
  name: 'age',
  unit: 'rounds',
  size: 1,
  measure: async (run, rounds) => {
    const server = await CountedServer.start(run, {
      OBJECT_STORE_BACKEND: 'local',
      LOCAL_STORAGE_PATH: join(run.directory, 'store'),
      CHRONIK_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS: '50',
    });
    const tiered = { 'remote.storage.enable': 'true', 'remote.copy.interval.ms': '1000' };
    await createTopics(server.client, [
      { name: 'old', partitions: PARTITIONS.length, configs: tiered },
      { name: 'rolled', partitions: 1, configs: { 'segment.bytes': `${1 << 20}` } },
      { name: 'busy', partitions: 1 },
    ]);
    for (const _round of range(rounds)) {
      await abortTransactions(server.client, 'old', PARTITIONS, ABORTS_PER_ROUND);
      for (const _segment of range(SEGMENTS_PER_ROUND)) await produce(server.client, 'rolled', [0], large);
      await until(60_000, 'all records are uploaded', () => isUploaded(server.client, 'old', PARTITIONS));
      await server.restart();
    }
    const { heldBytes } = await server.counts();
    return [
      heldMemory(heldBytes),
      { name: 'checkpoint bytes per MB written', value: await checkpointCost(server), limit: (young) => 1.5 * young },
    ];
  },
};

/** Returns the median of several samples, since the first checkpoint after a start contains everything. */
async function checkpointCost(server: CountedServer): Promise<number> {
  const write = async (): Promise<void> => {
    for (const _megabyte of range(SAMPLE_MEGABYTES)) {
      await produce(server.client, 'old', PARTITIONS, small);
      await produce(server.client, 'rolled', [0], small);
      await produce(server.client, 'busy', [0], large);
    }
  };
  const samples: number[] = [];
  for (const _sample of range(7)) samples.push(await server.during('checkpointBytes', write));
  const median = samples.sort((one, other) => one - other)[3]!;
  expect(median > 0, 'the probe saw no checkpoint');
  return median / SAMPLE_MEGABYTES;
}
