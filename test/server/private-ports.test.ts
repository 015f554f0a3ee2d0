import assert from 'node:assert/strict';
import { test } from 'node:test';
import { privatePorts } from '../../src/server/loops/private-ports.ts';

test('the ports between event loops differ, and are none that outgoing connections get', async () => {
  // So many that some are drawn twice.
  const ports = await privatePorts(100);
  assert.equal(new Set(ports).size, 100);
  assert.ok(ports.every((port) => port >= 32_000 && port < 32_768));
});
