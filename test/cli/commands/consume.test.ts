import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { Commands } from '../support/commands.ts';

const NOON = Date.UTC(2026, 0, 31, 12);

let server: Chronik;
let commands: Commands;
before(async () => {
  server = await Chronik.start({ storage: 'memory', settings: { 'num.partitions': 3 } });
  commands = new Commands(server);
  // Every minute a record, in turn over three partitions.
  const records = Array.from({ length: 12 }, (_, index) =>
    JSON.stringify({ key: `k${index}`, value: `v${index}`, partition: index % 3, timestamp: NOON + index * 60_000 }),
  );
  await commands.produce(['minutes', '--json'], records.map((line) => `${line}\n`).join(''));
});
after(() => server.stop());

async function shown(...args: readonly string[]): Promise<string[]> {
  return (await commands.text(['minutes', ...args])).split('\n').slice(0, -1);
}

test('consume --tail prints the last records of all partitions, oldest first', async () => {
  assert.deepEqual(await shown('--tail', '4'), ['v8', 'v9', 'v10', 'v11']);
  assert.deepEqual(await shown('--tail', '2', '-p', '0'), ['v6', 'v9']);
  assert.equal((await shown('--tail', '100')).length, 12);
});

test('consume --from and --to accept offsets, distances from the end, and times', async () => {
  assert.deepEqual(await shown('-p', '1', '--from', '1', '--to', '3'), ['v4', 'v7']);
  assert.deepEqual((await shown('--from', '-1')).sort(), ['v10', 'v11', 'v9']);
  assert.deepEqual((await shown('--from', '2026-01-31T12:03', '--to', '2026-01-31T12:05Z')).sort(), ['v3', 'v4']);
  assert.deepEqual(await shown('--from', '2100-01-01'), []);
});

test('consume --format accepts templates with the placeholders of kcat', async () => {
  await commands.produce(
    ['shapes', '--json'],
    '{"key":"k","value":"é","partition":0,"timestamp":5,"headers":{"a":"1","b":null}}\n',
  );
  await commands.produce(['shapes', '--json'], '{"value":null,"partition":0,"timestamp":6}\n');
  assert.equal(
    await commands.text(['shapes', '--format', '%t/%p@%o %T %k(%K)=%v(%S) %h 100%%\\x21\\n']),
    'shapes/0@0 5 k(1)=é(2) a=1,b=NULL 100%!\nshapes/0@1 6 (-1)=(-1)  100%!\n',
  );
  assert.equal((await commands.consume(['shapes', '--format', '%R%s', '-n', '1'])).toString('hex'), '00000002c3a9');
  await assert.rejects(commands.consume(['shapes', '--format', '%x']), /%x is not known/);
});

test('consume prints bytes unchanged, or in the requested encoding', async () => {
  await commands.produce(['raw', '--encoding', 'hex', '-K', ':', '-p', '0'], 'ff00:fe0a\n');
  assert.equal((await commands.consume(['raw', '-K', ' '])).toString('hex'), 'ff0020fe0a0a');
  assert.equal(await commands.text(['raw', '-K', ' ', '-e', 'base64']), '/wA= /go=\n');
  assert.match(await commands.text(['raw', '--format', 'full']), / \\xff\\x00: \\xfe\\x0a\n$/);
  await assert.rejects(commands.consume(['whatever', '--json', '--encoding', 'hex']), /not with json/);
});
