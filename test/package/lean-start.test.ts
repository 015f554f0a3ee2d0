import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';

/** Starts a server with an HTTP port and prints the names of all modules that the process has loaded. */
const PROGRAM = `
  const { createRequire, registerHooks } = await import('node:module');
  const imported = [];
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      if (resolved.url.startsWith(new URL('..', process.argv[1]).href)) imported.push(resolved.url.split('/src/').at(-1));
      return resolved;
    },
  });
  const { Chronik } = await import(process.argv[1]);
  const chronik = await Chronik.start({ metricsPort: 0 });
  const packages = Object.keys(createRequire(process.argv[1]).cache);
  console.log(JSON.stringify({ loaded: [...process.moduleLoadList, ...packages], sources: [...new Set(imported)] }));
  await chronik.stop();
`;

test('an unused server has not loaded codecs, gRPC, a WebSocket client or the code of links, seeds and the test mode', async () => {
  const door = new URL('../../src/server/index.ts', import.meta.url).href;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', PROGRAM, door]);
  const { loaded, sources } = JSON.parse(stdout) as Record<'loaded' | 'sources', string[]>;
  assert.ok(
    loaded.some((name) => name.includes('crc32')),
    'the list has native packages',
  );
  const heavy = /undici|snappy|lz4|grpc/;
  assert.deepEqual(
    loaded.filter((name) => heavy.test(name)),
    [],
  );
  assert.ok(sources.includes('server/node/links.ts'), 'the list has sources');
  assert.deepEqual(
    sources.filter((name) => /^(links|seed|server\/test-mode)\//.test(name)),
    [],
  );
});
