import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { Readable } from 'node:stream';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fastify } from 'fastify';
import { sendBatch } from '../../../src/client/index.ts';
import { buildBatch, Compression } from '../../../src/protocol/index.ts';
import type { MakeWebModule } from '../../../src/web/api/index.ts';
import { modules } from '../../../src/web/host/index.ts';
import { limitRequests } from '../../../src/web/host/request-limits.ts';
import { eventually, within } from '../../support/patience.ts';
import { startWeb, type TestWeb } from './support/web.ts';

/** A request that holds all memory until its client leaves. */
const greedy: MakeWebModule = () => ({
  routes(app) {
    app.get('/_api/greedy', (request, reply) => {
      request.reserveMemory(256 * 1024 * 1024);
      reply.hijack().raw.flushHeaders();
    });
  },
});

let web: TestWeb;
before(async () => {
  web = await startWeb([...modules, greedy], { topics: ['t', 'large', 'wide', 'wide-2', 'wide-3', 'wide-4'] });
});
after(() => web[Symbol.asyncDispose]());

async function post(path: string, body: string, type = 'application/json'): Promise<string> {
  const response = await fetch(`${web.url}${path}`, { method: 'POST', headers: { 'content-type': type }, body });
  return `${response.status} ${await response.text()}`;
}

test('every parser refuses JSON that is too deep or has too many values, and names the limit', async () => {
  const deep = `{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`;
  const wide = `{"a":[${'0,'.repeat(2_000_000)}0]}`;
  const routes = [
    ['/subjects/s/versions'],
    ['/_sql'],
    ['/_api/topics'],
    ['/t/_search'],
    ['/_msearch', 'application/x-ndjson'],
    ['/_api/topics/t/records'],
    ['/_api/topics/t/records', 'application/x-ndjson'],
  ] as const;
  for (const [path, type] of routes) {
    assert.match(await post(path, deep, type), /^400 .*more than 200 levels/, path);
    assert.match(await post(path, wide, type), /^413 .*more than 2,000,000 values/, path);
  }
});

test('an import with too many records is refused before any is sent', async () => {
  const answer = await post('/_api/topics/t/records', '{"key":"a"}\n'.repeat(1_000_001), 'application/x-ndjson');
  assert.match(answer, /^413 .*1,000,000 records/);
  assert.deepEqual((await web.request('/_api/topics/t/records')).body.records, []);
});

test('while requests hold all memory, large ones are refused and schemas can still be registered', async () => {
  const client = new AbortController();
  await fetch(`${web.url}/_api/greedy`, { signal: client.signal });
  const large = () =>
    post('/_api/topics/t/records?check=true', JSON.stringify(Array(5).fill({ value: 'x'.repeat(1_000_000) })));
  assert.match(await large(), /^429 .*256 MB/);
  const schema = JSON.stringify({ type: 'string', doc: 'x'.repeat(200_000) });
  assert.match(await post('/subjects/s/versions', JSON.stringify({ schema })), /^200/);
  client.abort();
  await eventually(async () => (await large()).startsWith('200'), 'the memory is free again');
});

test('large bodies that arrive together are parsed in turns, with other work between them', async (t) => {
  const app = fastify({ bodyLimit: 4_000_000 });
  t.after(() => app.close());
  limitRequests(app);
  const events: string[] = [];
  app.post('/', async () => {
    events.push('parsed');
    await new Promise((resolve) => setImmediate(resolve));
    events.push('other work');
    return 'done';
  });
  await app.ready();
  const payload = { text: 'x'.repeat(2_000_000) };
  await Promise.all([0, 1].map(() => app.inject({ method: 'POST', url: '/', payload })));
  assert.deepEqual(events, ['parsed', 'other work', 'parsed', 'other work']);
});

test('tails that start together do not pass their limit, and free their places', async () => {
  const clients = new AbortController();
  const tail = async (signal: AbortSignal) => (await fetch(`${web.url}/_api/topics/t/tail`, { signal })).status;
  const statuses = await Promise.all(Array.from({ length: 60 }, () => tail(clients.signal)));
  assert.deepEqual(
    [200, 429].map((status) => statuses.filter((each) => each === status).length),
    [50, 10],
  );
  clients.abort();
  const last = new AbortController();
  await eventually(async () => (await tail(last.signal)) === 200, 'a place is free');
  last.abort();
});

test('very large batches and lists do not overflow the stack', async () => {
  const records = Array.from({ length: 150_000 }, () => ({ value: null, timestamp: 1 }));
  const batch = buildBatch(records, { compression: Compression.Gzip });
  await sendBatch(web.services.kafka, { topic: 'large', partition: 0 }, batch);
  assert.equal((await web.request('/_api/topics/large/records/0/7')).body.offset, 7);
  const query = { ids: { values: Array.from({ length: 150_000 }, (_, offset) => `t-0-${offset}`) } };
  assert.doesNotMatch(await post('/t/_search', JSON.stringify({ query })), /^500/);
});

test('pages of large records end early and miss none, and a search refuses too much text', async () => {
  const batch = buildBatch([{ value: Buffer.alloc(900_000, 'x '), timestamp: 1 }], { compression: Compression.Gzip });
  for (let count = 0; count < 80; count++) await sendBatch(web.services.kafka, { topic: 'wide', partition: 0 }, batch);
  for (const filter of ['', '&search=x']) {
    const pages: number[][] = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const place = cursor === '' ? '' : `&cursor=${encodeURIComponent(cursor)}`;
      const { body } = await web.request(`/_api/topics/wide/records?limit=1000&maxLength=1${filter}${place}`);
      pages.push(body.records.map(({ offset }: { offset: number }) => offset));
      cursor = body.older;
    }
    assert.deepEqual(
      pages.flat(),
      Array.from({ length: 80 }, (_, index) => 79 - index),
    );
    assert.equal(pages[0]!.length, 19);
  }
  // On a busy machine, the default timeout would end these searches before they reach a limit.
  assert.match(await post('/wide/_search', '{"size":80,"timeout":"10m"}'), /^400 .*more than 64 MB/);
  for (const topic of ['wide-2', 'wide-3', 'wide-4'])
    for (let count = 0; count < 52; count++) await sendBatch(web.services.kafka, { topic, partition: 0 }, batch);
  assert.match(await post('/wide-*/_search', '{"size":156,"timeout":"10m"}'), /^400 .*more than 128 MB/);
  // Only the best hits of all topics count.
  assert.match((await post('/wide-*/_search', '{"size":50,"timeout":"10m"}')).slice(0, 50), /^200 /);
});

test('a client that stops reading is disconnected, and one that waits for its answer is not', async (t) => {
  const app = fastify({ forceCloseConnections: true });
  t.after(() => app.close());
  limitRequests(app, { stallTimeoutMs: 50 });
  const ended = Promise.withResolvers<void>();
  function* endless(): Generator<Buffer> {
    try {
      for (;;) yield Buffer.alloc(64 * 1024);
    } finally {
      ended.resolve();
    }
  }
  app.get('/endless', (_, reply) => reply.send(Readable.from(endless())));
  app.get('/slow', () => sleep(300, 'done'));
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const socket = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {});
  t.after(() => socket.destroy());
  socket.write('GET /endless HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n');
  await once(socket, 'readable');
  await within(ended.promise, 'the work for the stalled client ends');
  assert.equal(await (await fetch(`${url}/slow`)).text(), 'done');
});
