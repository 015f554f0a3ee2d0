import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '../../../src/base/index.ts';
import { IndexSizes } from '../../../src/server/web/index-sizes.ts';
import { topicsModule } from '../../../src/web/console/index.ts';
import { withFolder } from '../../support/process.ts';
import { jsonOf } from '../../support/run-command.ts';
import { startWeb } from '../host/support/web.ts';

function write(folder: string, files: Readonly<Record<string, number>>): void {
  for (const [name, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), Buffer.alloc(bytes));
  }
}

test('the size of a topic includes its index and vectors, in commands and in the console', () =>
  withFolder(async (dataDir) => {
    await using web = await startWeb([topicsModule], {
      storage: { folder: dataDir },
      topics: [{ name: 'logs', partitions: 2 }],
    });
    const { topicId } = (await web.services.kafka.metadata(['logs'])).topics[0]!;
    write(dataDir, {
      [`search/${topicId}-0/0-9-a.parquet`]: 10_000,
      [`search/${topicId}-1/0-9-a.parquet`]: 2_000,
      [`vectors/${topicId}-0123456789abcdef/1-0-9-0-1.vectors`]: 300,
    });
    const whole = { sizeBytes: 12_300, indexSizeBytes: 12_300 };
    for (const words of [['list'], ['describe', 'logs']])
      assert.partialDeepStrictEqual(await jsonOf(['-b', `127.0.0.1:${web.chronik.port}`, 'topic', ...words]), [whole]);
    assert.partialDeepStrictEqual((await web.request('/_api/topics')).body.topics, [whole]);
    const { partitions } = (await web.request('/_api/topics/logs/partitions')).body;
    assert.partialDeepStrictEqual(partitions[1], { sizeBytes: 2_300, replicas: [{ sizeBytes: 2_300 }] });
    const limited = await web.request('/_api/settings?type=topic&name=logs&dryRun=true', {
      method: 'PATCH',
      body: { 'retention.bytes': '100' },
    });
    assert.equal(limited.body.confirm, undefined, 'retention counts only the log');
  }));

test('drafts, links of queries and replaced parts do not count', () =>
  withFolder(async (dataDir) => {
    const sizes = new IndexSizes(dataDir, { ...systemClock, monotonicMs: () => 0 });
    assert.equal((await sizes.measure())('a-b', 0), 0);
    write(dataDir, {
      'search/a-b-0/0-9-a.parquet': 5,
      'search/a-b-0/9-12-b.parquet.draft': 70,
      'search/in-use/7/x.parquet': 900,
    });
    assert.equal((await sizes.measure())('a-b', 0), 5);
    rmSync(join(dataDir, 'search/a-b-0/0-9-a.parquet'));
    write(dataDir, { 'search/a-b-0/0-12-c.parquet': 8 });
    assert.equal((await sizes.measure())('a-b', 0), 8);
  }));
