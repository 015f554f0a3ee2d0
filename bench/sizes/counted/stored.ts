import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, until } from '../../../test/support/system/expect.ts';
import { createTopics, fetchFrom, produce, range, setTopicConfig } from '../requests.ts';
import { CountedServer } from './counted-server.ts';
import { type CountedDimension, heldMemory, MB } from './dimension.ts';

const PARTITIONS = 50;
const small = [{ value: Buffer.alloc(500) }];
const large = [{ value: Buffer.alloc(MB / 2) }];

/** Half of the bytes are in small batches and segments, the other half in one open segment. */
export const stored: CountedDimension = {
  name: 'stored',
  unit: 'MB',
  size: 40,
  measure: async (run, megabytes) => {
    const server = await CountedServer.start(run);
    // An index entry for each batch gives these bytes the indexes of eight times as many.
    const configs = { 'segment.bytes': `${1 << 20}`, 'index.interval.bytes': '500' };
    await createTopics(server.client, [
      { name: 'indexed', partitions: PARTITIONS, configs },
      { name: 'open', partitions: 1 },
    ]);
    for (const _megabyte of range(megabytes)) {
      for (const _request of range(1_000 / PARTITIONS))
        await produce(server.client, 'indexed', range(PARTITIONS), small);
      await produce(server.client, 'open', [0], large);
    }
    await produce(server.client, 'open', [0], small);
    const { heldBytes } = await server.counts();

    await server.restart();
    const atStart = (await server.counts()).readBytes;
    const byFetch = await server.during('readBytes', () => fetchFrom(server.client, 'open', [megabytes]));
    expect(byFetch > 0, 'the probe saw no read of the last batch');

    // The fetch may have done the work of the roll.
    await server.restart();
    const byRoll = await server.during('readBytes', () => roll(server, join(run.directory, 'data')));
    return [
      heldMemory(heldBytes),
      { name: 'read at a start, MB', value: atStart / MB, limit: (smaller) => smaller + 2 },
      { name: 'read by the first fetch, MB', value: byFetch / MB, limit: () => 2 },
      { name: 'read by the first roll, MB', value: byRoll / MB, limit: () => 2 },
    ];
  },
};

async function roll({ client }: CountedServer, folder: string): Promise<void> {
  await setTopicConfig(client, 'open', 'segment.bytes', `${1 << 20}`);
  // The second segment may be created before the first one is closed.
  await until(60_000, 'the partition has a third segment', async () => {
    await produce(client, 'open', [0], large);
    const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    return paths.filter((path) => /\bopen\b.*\.log$/.test(path)).length >= 3;
  });
}
