import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { suite, test } from 'node:test';
import { HttpError } from '../../../src/base/index.ts';
import type { MakeWebModule } from '../../../src/web/api/index.ts';
import { WebServer } from '../../../src/web/host/index.ts';
import { eventually, within } from '../../support/patience.ts';
import { lonelyServices, startWeb } from './support/web.ts';

const documented = { tags: ['Test'], summary: 'For a test' };

/** Routes that do what the tests need. */
const probe =
  (seen: { aborted: number }): MakeWebModule =>
  () => ({
    routes(app) {
      const query = { type: 'object', properties: { limit: { type: 'integer', maximum: 10 }, filter: {} } };
      app.get('/limit', { schema: { ...documented, querystring: query } }, async (request) => request.query);
      const body = {
        type: 'object',
        required: ['name'],
        properties: { name: {}, kind: { enum: ['one', 'two'] }, parts: { items: { properties: { id: {} } } } },
      };
      const echo = { schema: { ...documented, body }, config: { access: 'program' } } as const;
      app.post('/echo', echo, async (request) => request.body);
      app.get('/refused', { schema: documented }, async () => {
        throw new HttpError(409, 'it is there already');
      });
      app.get('/broken', { schema: documented }, async () => {
        throw new TypeError('a defect');
      });
      app.get('/stream', { schema: documented }, async (_, reply) => {
        reply.hijack();
        reply.raw.writeHead(200, { 'content-type': 'text/event-stream' });
        reply.raw.write('data: first\n\n');
        reply.raw.once('close', () => seen.aborted++);
      });
    },
  });

async function open(url: string): Promise<Socket> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  await once(socket, 'connect');
  return socket;
}

/** Everything that the server sends until it ends the connection. */
async function answerTo(url: string, text: string): Promise<string> {
  const socket = await open(url);
  socket.write(text);
  let answer = '';
  socket.setEncoding('utf8').on('data', (part: string) => {
    answer += part;
  });
  await within(once(socket, 'close'), 'the server ends the connection');
  return answer;
}

suite('the web server', () => {
  test('says what is wrong with a request', async () => {
    await using web = await startWeb([probe({ aborted: 0 })]);
    const wrong = [
      [await web.request('/limit?limit=many'), 400, 'limit in the query must be integer'],
      [await web.request('/limit?limit=11'), 400, 'limit in the query must be <= 10'],
      [await web.request('/echo', { method: 'POST', body: {} }), 400, "the body must have required property 'name'"],
      [await web.request('/limit?more=1'), 400, 'the parameter [more] is not supported: this route has limit, filter'],
      [
        await web.request('/echo', { method: 'POST', body: { name: 'a', parts: [{ id: 1 }, { ID: 2 }] } }),
        400,
        'the field [parts.1.ID] is not supported: parts.1 has id',
      ],
      [await web.request('/refused'), 409, 'it is there already'],
      [await web.request('/broken'), 500, 'a defect'],
    ] as const;
    for (const [answer, status, error] of wrong)
      assert.deepEqual([answer.status, answer.body], [status, { error, status }]);
    const kind = await web.request('/echo', { method: 'POST', body: { name: 'a', kind: 'three' } });
    assert.match(kind.body.error, /^kind in the body must be equal to one of the allowed values: one, two$/);
    const json = await fetch(`${web.url}/echo`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"name": ',
    });
    assert.equal(json.status, 400);
    assert.match(((await json.json()) as { error: string }).error, /JSON/);
    assert.deepEqual((await web.request('/limit?limit=7')).body, { limit: 7 });
  });

  test('accepts long addresses, and refuses endless ones', async () => {
    await using web = await startWeb([probe({ aborted: 0 })]);
    assert.equal((await web.request(`/limit?filter=${'a'.repeat(40_000)}`)).status, 200);
    const refused = await answerTo(
      web.url,
      `GET /limit?filter=${'a'.repeat(70_000)} HTTP/1.1\r\nhost: localhost\r\n\r\n`,
    );
    assert.match(refused, /^HTTP\/1\.1 431 .*use POST/s);
    assert.equal((await web.request(`/limit/${'a'.repeat(2_000)}`)).status, 404);
    assert.equal((await web.request('/%zz')).status, 400);
  });

  test('answers what is not HTTP', async () => {
    await using web = await startWeb([]);
    assert.match(await answerTo(web.url, '\0\0\0\x13\0\x12\0\x03'), /^HTTP\/1\.1 400 .*Kafka clients/s);
  });

  test('keeps connections open, and survives uploads that break off', async () => {
    await using web = await startWeb([probe({ aborted: 0 })]);
    const socket = await open(web.url);
    for (const _ of [1, 2]) {
      socket.write('GET /limit?limit=1 HTTP/1.1\r\nhost: localhost\r\n\r\n');
      assert.match(String((await once(socket, 'data'))[0]), /^HTTP\/1\.1 200 /);
    }
    const headers = 'host: localhost\r\ncontent-type: application/json\r\ncontent-length: 1000';
    socket.write(`POST /echo HTTP/1.1\r\n${headers}\r\n\r\n{"name": `);
    socket.destroy();
    assert.equal((await web.request('/limit')).status, 200);
  });

  test('tells a route when its client has left', async () => {
    const seen = { aborted: 0 };
    await using web = await startWeb([probe(seen)]);
    const socket = await open(web.url);
    socket.write('GET /stream HTTP/1.1\r\nhost: localhost\r\n\r\n');
    await once(socket, 'data');
    socket.destroy();
    await eventually(() => seen.aborted === 1, 'the route notices it');
  });

  test('closes although a stream of events is open', async () => {
    const web = await startWeb([probe({ aborted: 0 })]);
    const response = await fetch(`${web.url}/stream`);
    await within(Promise.resolve(web[Symbol.asyncDispose]()), 'the server closes');
    await assert.rejects(response.text());
  });

  test('requires that a route says who may change something', async () => {
    const careless: MakeWebModule = () => ({
      routes: (app) => void app.delete('/all', async () => 'gone'),
    });
    await assert.rejects(WebServer.create(lonelyServices(), [careless]), /DELETE \/all must say who may use it/);
  });
});
