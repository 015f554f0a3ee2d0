import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { after, before, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Chronik } from '../../../src/server/index.ts';
import { Commands } from '../support/commands.ts';

let server: Chronik;
let commands: Commands;
before(async () => {
  server = await Chronik.start({ storage: 'memory', settings: { 'num.partitions': 7, 'message.max.bytes': 10_000 } });
  commands = new Commands(server);
});
after(() => server.stop());

interface Shown {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
}

async function shown(topic: string): Promise<Shown[]> {
  const text = await commands.text([topic, '--json']);
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Shown);
}

test('produce chooses the same partition for a key as the Java client', async () => {
  const file = new URL('../../data/kafka-misc-vectors.json', import.meta.url);
  const { murmur2 } = JSON.parse(await readFile(file, 'utf8')) as {
    murmur2: { hex: string; partition_of_7: number }[];
  };
  const lines = murmur2.map(({ hex, partition_of_7: partition }) => `${hex}:0${partition}\n`);
  await commands.produce(['keyed', '--encoding', 'hex', '-K', ':'], lines.join(''));
  const records = (await commands.text(['keyed', '-e', 'hex', '--format', '%p %v\n'])).trim().split('\n');
  assert.equal(records.length, murmur2.length);
  for (const record of records) assert.match(record, /^(\d) 0\1$/);
});

test('records without a key are distributed evenly', async () => {
  await commands.produce(['spread'], 'a\n'.repeat(70));
  const counts = Map.groupBy(await shown('spread'), ({ partition }) => partition);
  assert.deepEqual(
    [...counts.values()].map((records) => records.length),
    Array(7).fill(10),
  );
});

test('batches fit into max.message.bytes, and a record that is too large is rejected before any is sent', async () => {
  await commands.produce(['small', '-p', '0'], `${'x'.repeat(900)}\n`.repeat(100));
  assert.equal((await shown('small')).length, 100);
  const lines = `ok\n${'x'.repeat(10_001)}\n`;
  await commands.refuses(
    ['small'],
    lines,
    /^line 2 has 10001 bytes; small takes 10000 at most \(max\.message\.bytes\)$/,
  );
  assert.equal((await shown('small')).length, 100);
});

test('an idempotent producer stores every record once and in order, with every codec', async () => {
  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
    const lines = Array.from({ length: 5_000 }, (_, index) => `k${index % 20}:${index}\n`);
    await commands.produce([codec, '--idempotent', '-z', codec, '-K', ':'], lines.join(''));
    const records = await shown(codec);
    assert.equal(records.length, lines.length);
    for (const list of Map.groupBy(records, ({ partition }) => partition).values()) {
      assert.ok(list.every(({ value }, index) => index === 0 || Number(list[index - 1]!.value) < Number(value)));
    }
  }
});

test('records of an endless input are sent at once, and an error reports how many were sent before it', async () => {
  const input = new PassThrough();
  const produced = commands.produceFrom(['endless', '--json'], input);
  input.write('{"value":"first"}\n');
  while ((await shown('endless').catch(() => [])).length === 0) await setImmediate();
  input.end('{"value":\n');
  await assert.rejects(produced, /line 2 is no JSON/);
  assert.deepEqual(
    (await shown('endless')).map(({ value }) => value),
    ['first'],
  );
});
