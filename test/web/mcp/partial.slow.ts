import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { configureRoutes, disconnectSignal, type MakeWebModule } from '../../../src/web/api/index.ts';
import { mcpModule } from '../../../src/web/mcp/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { connect } from './support.ts';

const running: AbortSignal[] = [];
let onRunning = (): void => {};

/** Routes in states that take long to reach with real records. */
const stubs: MakeWebModule = () => ({
  routes(app) {
    configureRoutes(app, { ignoresUnknown: true });
    const config = { access: 'read' } as const;
    app.post('/_sql', { config }, ({ body }, reply) => {
      if (JSON.stringify(body).includes('count')) return void reply.send({ row_count: 1, truncated: false });
      running.push(disconnectSignal(reply));
      onRunning();
    });
    app.post<{ Params: { topic: string }; Body: { size: number } }>(
      '/:topic/_search',
      { config },
      async ({ params, body }) => {
        const many = { total: { value: 10_000, relation: 'gte' }, hits: Array(body.size).fill({}) };
        if (params.topic.startsWith('many')) return { timed_out: false, _shards: { failed: 0 }, hits: many };
        return {
          timed_out: true,
          warnings: ['partition 1 of orders cannot be read'],
          hits: { total: { value: 0, relation: 'gte' }, hits: [] },
        };
      },
    );
    app.get('/_api/topics/:topic/held', async () => ({ partitions: [{ partition: 2 }] }));
    app.get('/_api/topics/:topic/records', async () => ({ records: [], older: null }));
    app.get('/_api/topics/:topic/records/search', async () => {
      const progress = { scannedRecords: 10, totalRecords: 99, unreadable: { count: 1, reason: 'bad checksum' } };
      return `${JSON.stringify({ records: [], progress, older: 'o.1' })}\n{"records":[{"offs`;
    });
  },
});

let web: TestWeb;
before(async () => {
  web = await startWeb([mcpModule, stubs]);
});
after(() => web[Symbol.asyncDispose]());

test('a search or scan that did not see all records says why', async () => {
  await using mcp = await connect(web.url);
  assert.match((await mcp.call('search', { query: 'a' })).incomplete.join(), /time ran out.*cannot be read.*at least/);
  const { incomplete, next } = await mcp.call('find_records', { topic: 'orders', text: 'a' });
  assert.match(incomplete.join(), /after 10 of 99 records.*bad checksum/);
  assert.equal(next, null, 'a cursor would repeat the same scan');
  assert.match(await mcp.text('read_records', { topic: 'orders' }), /open transaction.*partitions 2/);
  assert.doesNotMatch(await mcp.text('read_records', { topic: 'orders', partitions: '0-1,3' }), /transaction/);
});

test('a search advises only a next page that exists and is accepted', async () => {
  await using mcp = await connect(web.url);
  const advice = async (from: number, size: number): Promise<string | undefined> =>
    /More hits[^"]*/.exec(await mcp.text('search', { topics: 'many', query: 'a', from, size }))?.[0];
  assert.equal(await advice(0, 0), undefined);
  assert.equal(await advice(0, 10), 'More hits follow: continue with from=10.');
  assert.equal(await advice(9_985, 10), 'More hits follow: continue with from=9995 and size=5.');
  assert.equal(await advice(9_990, 10), 'More hits may follow: narrow the query, for example by time.');
});

test('one batch cannot take all slots for calls', async () => {
  const headers = { accept: 'application/json, text/event-stream' };
  const send = (length: number) => {
    const body = Array.from({ length }, (_, id) => ({ jsonrpc: '2.0', id, method: 'ping' }));
    return web.request('/mcp', { method: 'POST', headers, body });
  };
  assert.equal((await send(8)).status, 200);
  assert.deepEqual((await send(9)).body, { error: 'a batch may have 8 messages', status: 400 });
});

test('calls beyond the limit are refused, and the work of a client that has left ends', async () => {
  const leaving = await connect(web.url);
  const full = new Promise<void>((resolve) => {
    onRunning = () => void (running.length === 32 && resolve());
  });
  const calls = Promise.allSettled(Array.from({ length: 32 }, () => leaving.call('sql', { query: 'select 1' })));
  await full;
  await using other = await connect(web.url);
  assert.match(await other.refusal('search', { query: 'a' }), /32 tool calls are running/);
  const ended = running.map((signal) => new Promise((resolve) => signal.addEventListener('abort', resolve)));
  await leaving.client.close();
  await Promise.all([...ended, calls]);
  await other.call('search', { query: 'a' });
});
