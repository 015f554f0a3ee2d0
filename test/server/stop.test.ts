import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '../../src/base/index.ts';
import { diskNodeStateStore } from '../../src/cluster/index.ts';
import { memoryDisk } from '../../src/log/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { startServer } from '../../src/server/server.ts';

test('a server that stops right after its first start finishes writing the id of its cluster', async (t) => {
  const disk = memoryDisk(true);
  const rename = disk.rename.bind(disk);
  let saves = 0;
  t.mock.method(disk, 'rename', async (from: string, to: string) => {
    if (to === 'node.json' && ++saves === 2) await sleep(500);
    return rename(from, to);
  });
  const options = serverOptions({ host: '127.0.0.1', port: 0 });
  const server = await startServer(options, { disk, logger: silentLogger, onFatal: assert.ifError });
  await server.stop();
  assert.equal((await diskNodeStateStore(disk).load())?.clusterId, server.clusterId);
});
