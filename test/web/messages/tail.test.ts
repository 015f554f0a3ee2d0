import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createTopics, deleteTopics, sendRecords } from '../../../src/client/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { TailReader } from '../../../src/web/messages/reading/tail-reader.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule], { topics: ['orders', 'fast', 'slow', 'again', 'faulty'] });
});
after(() => web[Symbol.asyncDispose]());

interface Event {
  readonly id: string | undefined;
  readonly type: string;
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it
  readonly data: any;
}

/** The events of a tail; the first one is there when the tail has begun. */
async function* follow(path: string, headers: Record<string, string> = {}): AsyncGenerator<Event> {
  const controller = new AbortController();
  const response = await fetch(`${web.url}${path}`, { headers, signal: controller.signal });
  assert.equal(response.status, 200);
  let text = '';
  try {
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      const events = (text + chunk).split('\n\n');
      text = events.pop()!;
      for (const event of events) {
        const field = (name: string) => new RegExp(`^${name}: (.*)$`, 'm').exec(event)?.[1];
        const data = field('data');
        yield { id: field('id'), type: field('event') ?? 'message', data: data && JSON.parse(data) };
      }
    }
  } finally {
    controller.abort();
  }
}

const send = (topic: string, from: number, count: number) =>
  sendRecords(
    web.services.kafka,
    { topic, partition: 0 },
    Array.from({ length: count }, (_, index) => ({
      value: Buffer.from(`{"n":${from + index}}`),
      timestamp: Date.now(),
    })),
  );

test('a tail shows what arrives, and goes on where it was', async () => {
  await send('orders', 0, 3);
  let last = '';
  const seen: number[] = [];
  for await (const { id, data } of follow('/_api/topics/orders/tail')) {
    if (id !== undefined && last === '') await send('orders', 3, 3);
    last = id ?? last;
    if (data !== undefined) seen.push(data.value.n);
    if (seen.length === 3 && id !== undefined) break;
  }
  assert.deepEqual(seen, [3, 4, 5]);
  await send('orders', 6, 1);
  for await (const { data } of follow('/_api/topics/orders/tail', { 'last-event-id': last })) {
    if (data === undefined) continue;
    assert.equal(data.value.n, 6);
    break;
  }
});

test('a cursor of a deleted topic continues at the start of the new one', async () => {
  await send('again', 0, 3);
  const { newer } = (await web.request('/_api/topics/again/records')).body;
  await deleteTopics(web.services.kafka, ['again']);
  await createTopics(web.services.kafka, [{ name: 'again', partitions: 1, replicationFactor: 1, settings: [] }]);
  await send('again', 10, 4);
  const countAfter = async (cursor: string): Promise<number> =>
    (await web.request(`/_api/topics/again/records?cursor=${cursor}`)).body.records.length;
  assert.equal(await countAfter(newer), 4);
  for await (const { data } of follow('/_api/topics/again/tail', { 'last-event-id': newer })) {
    if (data === undefined) continue;
    assert.equal(data.value.n, 10);
    break;
  }
});

test('a tail with a filter shows matches only', async () => {
  let isBegun = false;
  for await (const { data } of follow(`/_api/topics/orders/tail?filter=${encodeURIComponent('value.n % 2 == 1')}`)) {
    if (!isBegun) await send('orders', 10, 2);
    isBegun = true;
    if (data === undefined) continue;
    assert.equal(data.value.n, 11);
    break;
  }
});

test('a limited tail tells how many records it leaves out', async () => {
  let [isBegun, shown, skipped] = [false, 0, 0];
  for await (const { type, data } of follow('/_api/topics/fast/tail?rate=50')) {
    if (!isBegun) await send('fast', 0, 1_000);
    isBegun = true;
    if (type === 'skipped') skipped += data.count;
    else if (data !== undefined) shown++;
    if (shown + skipped >= 1_000) break;
  }
  assert.equal(shown + skipped, 1_000);
  assert.ok(skipped > 500, `${skipped}`);
});

test('a slow reader continues near the end and is told what it missed', async () => {
  const count = 60_000;
  for (let from = 0; from < count; from += 10_000) await send('slow', from, 10_000);
  const reader = new TailReader(web.services.kafka, 'slow', new Map([[0, 0]]), undefined, { behindMsMax: 0 });
  let [shown, skipped, last] = [0, 0, -1];
  while (last < count - 1) {
    const read = await reader.next();
    shown += read.records.length;
    skipped += read.skipped;
    last = read.records.at(-1)?.record.offset ?? last;
  }
  assert.equal(shown + skipped, count);
  assert.ok(skipped > 0);
});

test('a tail says when its filter throws an error', async () => {
  const events = follow('/_api/topics/faulty/tail?filter=value.a.b');
  await events.next();
  await web.request('/_api/topics/faulty/records', { method: 'POST', body: { value: { c: 1 } } });
  for await (const { type, data } of events) {
    if (type !== 'caveats') continue;
    assert.equal(data.faults.count, 1);
    assert.match(data.warnings[0], /^The filter throws an error for 1 record, first at offset 0/);
    break;
  }
});
