import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTopics, describeLinks, sendRecords } from '../../src/client/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { startProcess, withFolder } from '../support/process.ts';
import { QUICK, Side } from './linked-pair.ts';

const PARTITIONS = [0, 1];
const RECORDS = 12;
const TOPICS = {
  orders: {},
  stock: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '100' },
};

interface Described {
  readonly partitions: readonly { readonly localStartOffset: number; readonly remoteSizeBytes: number }[];
}

test('two event loops copy, tier and compact, and go on after a crash and the promotion', (t) =>
  withFolder(async (folder) => {
    await using server = await Chronik.start({ settings: { ...QUICK, 'log.cleaner.enable': false } });
    const settings = {
      ...QUICK,
      'object.store.url': `file://${join(folder, 'store')}`,
      'remote.log.storage.system.enable': true,
      'remote.log.manager.task.interval.ms': 50,
      'log.retention.check.interval.ms': 50,
      'log.cleaner.backoff.ms': 50,
    };
    const flags = ['--cores', '2', ...Object.entries(settings).flatMap((each) => ['--set', each.join('=')])];
    const connect = (address: string): Side => {
      const side = new Side(address);
      t.after(() => side.client.close());
      return side;
    };
    const source = connect(server.bootstrapServers);
    const fill = async (): Promise<void> => {
      for (const topic of Object.keys(TOPICS))
        for (const partition of PARTITIONS)
          for (let at = 0; at < RECORDS / 2; at++) {
            const record = { key: Buffer.from(`k${at % 2}`), value: Buffer.alloc(300_000, 'v'), timestamp: Date.now() };
            await sendRecords(source.client, { topic, partition }, [record]);
          }
    };
    for (const [name, own] of Object.entries(TOPICS)) {
      const settings = Object.entries({ ...own, 'segment.bytes': '1048576' });
      await createTopics(source.client, [{ name, partitions: PARTITIONS.length, replicationFactor: -1, settings }]);
    }
    await fill();

    const first = await startProcess(t, join(folder, 'data'), flags);
    let here = connect(`127.0.0.1:${first.port}`);
    await here.done(`link create move --from ${source.bootstrap} --topics *`);
    await here.done('config set topic:orders remote.storage.enable=true local.retention.bytes=1');
    await here.done('config set topic:stock remote.storage.enable=true');
    const isEach = async (topic: string, holds: (each: Described['partitions'][number]) => boolean): Promise<boolean> =>
      (JSON.parse((await here.done(`topic describe ${topic} --json`)).stdout) as Described[])[0]!.partitions.every(
        holds,
      );
    const countOf = async (topic: string): Promise<number> =>
      (await here.done(`consume ${topic}`)).stdout.trim().split('\n').length;
    await eventually(() => isEach('orders', (each) => each.localStartOffset > 0), 'records leave the node');
    await eventually(() => isEach('stock', (each) => each.remoteSizeBytes > 0), 'the store has a copy');
    await eventually(async () => (await countOf('stock')) < RECORDS, 'the copy is compacted');
    const [link] = await describeLinks(here.client, null);
    assert.equal(new Set(link!.topics.flatMap(({ partitions }) => partitions.map((each) => each.leaderId))).size, 2);
    await first.end('SIGKILL');

    await fill();
    await source.commit('billing', 'orders', 7);
    const second = await startProcess(t, join(folder, 'data'), flags);
    here = connect(`127.0.0.1:${second.port}`);
    await here.done('link promote move --quiet-seconds 0');
    await here.done('link verify move');
    assert.equal(await here.offset('billing'), 7);
    await here.send('orders', 1);
    assert.equal(await countOf('orders'), 2 * RECORDS + 1);
    assert.equal(await second.end('SIGTERM'), 0);
  }));
