import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { reservePort } from '../../src/server/loops/reserved-port.ts';

test('nothing else gets a reserved port, and releasing it twice does no harm', async () => {
  const { port, release } = await reservePort();
  await assert.rejects(once(createServer().listen(port, '127.0.0.1'), 'listening'), { code: 'EADDRINUSE' });
  await release();
  await release();
});
