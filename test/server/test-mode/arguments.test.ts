import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { values } from './support.ts';

const SEEDED = { value: { id: 2n ** 63n - 1n }, headers: { hop: ['a', 'b'] } };
const kafka = await startTestServer({ topics: ['orders'], seed: { topics: [{ name: 'seeded', records: [SEEDED] }] } });
after(() => kafka.stop());
// The hook passes its context, which is not the options of the reset.
beforeEach(kafka.reset);

test('numbers keep their digits, and stay numbers where that loses nothing', async () => {
  const value = { id: 2n ** 53n + 1n, more: [-(2n ** 63n), 1e20, 1e300, 0.1, 7] };
  await kafka.produce('orders', [{ value }, { value: '[0.10000000000000001,1.50]' }]);
  await kafka.produce('orders', [{ value: 2n ** 62n + 1n, valueFormat: 'int64' }]);
  assert.deepEqual((await values(kafka)).slice(0, 2), [value, [0.1, 1.5]]);
  assert.equal((await kafka.records('orders', { valueFormat: 'int64' }))[2]!.value, 2n ** 62n + 1n);
});

test('a record that was read is written again with the same digits', async () => {
  const text = '[9007199254740993,0.12345678901234567890123,1e999,1e-999]';
  await kafka.produce('orders', [{ value: text }]);
  await kafka.produce('orders', await kafka.records('orders'));
  assert.equal((await kafka.records('orders', { valueFormat: 'text' }))[1]!.value, text);
});

test('an array repeats a header, also in a seed', async () => {
  const headers = { a: ['1', '2'], b: [Buffer.from([255])], c: null, d: undefined, e: [] };
  await kafka.produce('orders', [{ value: 'a', headers }]);
  const [[written], [seeded]] = [await kafka.records('orders'), await kafka.records('seeded')];
  assert.deepEqual(
    [...written!.headerList!, ...seeded!.headerList!].map((each) => `${each.name}:${each.valueBase64 ?? each.value}`),
    ['a:1', 'a:2', 'b:/w==', 'c:null', 'hop:a', 'hop:b'],
  );
  assert.deepEqual(seeded!.value, SEEDED.value);
});

test('a reset adds topics until the next one', async () => {
  await kafka.reset({ topics: ['plain', 'wide:2', { name: 'filled', records: [SEEDED] }] });
  await kafka.produce('wide', [{ value: 'a', partition: 1 }]);
  assert.deepEqual([await values(kafka, 'plain'), await values(kafka, 'filled')], [[], [SEEDED.value]]);
  await kafka.reset();
  await assert.rejects(kafka.records('plain'), /plain/);
  assert.equal(kafka.reset.length, 0);
});

test('options are applied or refused', async () => {
  await assert.rejects(kafka.records('orders', -1), /count must be a whole number/);
  await assert.rejects(kafka.records('orders', '3' as never), /options of records must be an object/);
  await assert.rejects(kafka.waitForGroup('billing', 2 as never), /options of waitForGroup must be an object/);
  await assert.rejects(kafka.reset({ topic: ['a'] } as never), /did you mean topics/);
  await assert.rejects(kafka.reset(['a'] as never), /must be an object; the fields are topics/);
});

test('advanceTime refuses a surplus argument', async () => {
  await assert.rejects(
    Reflect.apply(kafka.advanceTime, kafka, [5, 'minutes']),
    /^TypeError: advanceTime takes only one/,
  );
});

test('the methods of 0.4.0 still work as callbacks of map', async () => {
  const each = (names: string[], method: unknown) => Promise.all(names.map(method as () => Promise<unknown>));
  assert.deepEqual(await each(['orders', 'orders'], kafka.records), [[], []]);
  // An invalid name is refused at once, and only after the options have been accepted.
  await assert.rejects(each([7 as never], kafka.waitForGroup), /group must be/);
});

test('the error for a busy port names the option', async () => {
  const { port } = kafka;
  await assert.rejects(startTestServer({ port }), /^StartError: .*already in use.* the option port \(--port\)$/);
  await assert.rejects(startTestCluster({ nodes: 1, port }), /already in use.* the option port \(--port\)$/);
  await assert.rejects(startTestServer({ metricsPort: port }), /already in use.* the option metricsPort$/);
  await assert.rejects(Chronik.start({ storage: 'memory', port }), /already in use.* the option port$/);
});
