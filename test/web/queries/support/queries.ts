import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { ListedQuery } from '../../../../src/saved-queries/index.ts';
import { eventually } from '../../../support/patience.ts';
import { runInProcess } from '../../../support/run-command.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests look into it
type Json = any;

/** A server on this machine that keeps what is posted to it. While `status` is not 200, it refuses it. */
export async function startReceiver() {
  const got: { path: string; body: Json; authorization: string | undefined; atMs: number }[] = [];
  const server = createServer(async (request, response) => {
    const [body, { authorization }] = [await json(request), request.headers];
    if (receiver.status === 200) got.push({ path: request.url!, body, authorization, atMs: Date.now() });
    response.writeHead(receiver.status).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver = {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    status: 200,
    got,
    bodies: (path: string): Json[] => got.flatMap((each) => (each.path === path ? [each.body] : [])),
    close: () => server.close().closeAllConnections(),
  };
  return receiver;
}

/** The command `chronik` with these global options. */
export function commandFor(...globals: string[]) {
  const attempt = (args: string[], input = '') => runInProcess([...globals, ...args], { input });
  const run = async (args: string[], input = ''): Promise<string> => {
    const { code, stdout, stderr } = await attempt(args, input);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const lines = async (...args: string[]): Promise<Json[]> =>
    (await run(args)).split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  const describe = async (name: string): Promise<ListedQuery> =>
    JSON.parse(await run(['query', 'describe', name, '--json']));
  return {
    run,
    lines,
    describe,
    /** The message of a command that must fail. */
    async refusal(...args: string[]): Promise<string> {
      const { code, stderr } = await attempt(args);
      assert.notEqual(code, 0);
      return stderr;
    },
    save: (name: string, ...options: string[]) => run(['query', 'save', name, ...options]),
    send: (topic: string, values: readonly object[]) =>
      run(['produce', topic], values.map((each) => JSON.stringify(each)).join('\n')),
    sql: (query: string) => lines('sql', '--json', query),
    until: (name: string, holds: (query: ListedQuery) => boolean): Promise<ListedQuery> =>
      eventually(async () => {
        const query = await describe(name);
        return holds(query) && query;
      }, `${name}: ${holds}`),
  };
}
