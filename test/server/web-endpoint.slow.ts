import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { type Logger, silentLogger } from '../../src/base/index.ts';
import { ServerConfig, type ServerOptions } from '../../src/config/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { WebEndpoint } from '../../src/server/web/endpoint.ts';
import type { NodeFacts } from '../../src/web/api/index.ts';
import { eventually } from '../support/patience.ts';

const facts: NodeFacts = {
  nodeId: 1,
  clusterId: 'none',
  kafka: { host: '127.0.0.1', port: 1 },
  advertisedHost: 'localhost',
  dataDir: null,
  metricsPort: null,
  settings: [],
};
const options: ServerOptions = { ...serverOptions({}), searchPort: 0 };

/** An endpoint whose process is told `change` about the server, and what it has logged. */
async function open(change: Partial<NodeFacts>, idleMs?: number) {
  const lines: string[] = [];
  const note = (_: unknown, message: string): void => void lines.push(message);
  const logger: Logger = { ...silentLogger, warn: note, error: note };
  let starts = 0;
  const endpoint = new WebEndpoint(
    () => {
      starts++;
      return { ...facts, ...change };
    },
    () => ({ health: () => ({ notReady: 'the test is not ready' }) }) as never,
    logger,
    idleMs,
  );
  const port = await endpoint.start(
    options,
    { host: '127.0.0.1', listener: 0, hasLogin: false },
    new ServerConfig(options.settings),
  );
  return { endpoint, lines, starts: () => starts, url: `http://127.0.0.1:${port}` };
}

suite('the web endpoint', () => {
  test('ends its process when nobody uses it, and starts another for the next request', async () => {
    const { endpoint, lines, starts, url } = await open({}, 100);
    const health = async (): Promise<string> =>
      (await fetch(`${url}/health`, { headers: { connection: 'close' } })).text();
    assert.match(await health(), /the test is not ready/);
    await eventually(async () => {
      assert.match(await health(), /the test is not ready/);
      await new Promise((resolve) => setTimeout(resolve, 200));
      return starts() > 1;
    }, 'a second process');
    await endpoint.close();
    assert.deepEqual(lines, []);
  });

  test('says why its process cannot start, and does not try again at once', async () => {
    const { endpoint, lines, starts, url } = await open({ settings: 5 as never });
    for (const _ of [1, 2, 3]) {
      const refused = await fetch(url);
      assert.equal(refused.status, 503);
      assert.match(await refused.text(), /number 5 is not iterable/);
    }
    assert.equal(starts(), 1);
    assert.equal(lines.length, 1);
    assert.match(lines[0]!, /have ended \(exit code 1: TypeError: number 5 .*\); the first request in 2 s or later/);
    await endpoint.close();
  });
});
