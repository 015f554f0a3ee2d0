// Loaded into every test process (see test:unit in package.json).
import type { AsyncHook, HookCallbacks } from 'node:async_hooks';
import { useBundledWorkers } from '../src/base/program-files.ts';

/** How long sockets, timers and child processes may take to close after the last test. */
const CLOSE_MS_MAX = 30_000;

// The runner loads this file too; there it has nothing to do.
if (process.env['NODE_TEST_CONTEXT'] !== undefined) {
  followOnlyTests();
  waitForConsoles();
  if (process.env['TEST_BUNDLED_WORKERS'] === 'true') useBundledWorkers();
  const { after, mock } = await import('node:test');
  refuseMocksOfMocks(Object.getPrototypeOf(mock));
  // A test that failed half-way leaves handles open, and its process would keep the whole run waiting.
  after(() => {
    setTimeout(() => {
      console.error(
        `the tests of this file have ended, but these are still open: ${process.getActiveResourcesInfo().join(', ')}`,
      );
      process.exit(1);
    }, CLOSE_MS_MAX).unref();
  });
}

/**
 * `node:test` follows every promise to the test that created it, in order to name that test when an error is not
 * handled. This takes a sixth of the CPU time. Here it follows only the tests themselves, which it needs to nest them;
 * an unhandled error fails the file, and its stack is printed. Must run before `node:test` is loaded.
 */
function followOnlyTests(): void {
  const hooks = process.getBuiltinModule('node:async_hooks');
  const { createHook } = hooks;
  const createHookForTests = ({ init }: HookCallbacks): AsyncHook => {
    Object.assign(hooks, { createHook });
    return createHook({
      init(asyncId, type, triggerAsyncId, resource) {
        if (type === 'Test') init?.(asyncId, type, triggerAsyncId, resource);
      },
    });
  };
  Object.assign(hooks, { createHook: createHookForTests });
  for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, (error) => console.error(error));
}

/**
 * `node:test` restores mocks in the order of their creation, so a second mock of a method puts the first one back. It
 * would stay in force for all later files of the process.
 */
function refuseMocksOfMocks(tracker: { method(target: object, name: string, ...rest: unknown[]): unknown }): void {
  const { method } = tracker;
  tracker.method = function (target, name, ...rest) {
    const { value, get } = Object.getOwnPropertyDescriptor(target, name) ?? {};
    if ((value ?? get)?.mock !== undefined) throw new Error(`${name} is mocked already: use mock.mockImplementation`);
    return method.call(this, target, name, ...rest);
  };
}

/**
 * Makes `fetch` repeat a request that a console has refused unread because it is still starting, as the response asks.
 * Beside other tests, the start of the console's process can take longer than a request waits.
 */
function waitForConsoles(): void {
  const { fetch } = globalThis;
  globalThis.fetch = async (...request) => {
    for (;;) {
      const response = await fetch(...request);
      const isRefusal = response.status === 503 && response.headers.has('retry-after');
      if (!isRefusal || !(await response.clone().text()).includes('still starting: the machine is busy'))
        return response;
    }
  };
}
