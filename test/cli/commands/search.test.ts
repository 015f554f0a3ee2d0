import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { KafkaError, sendRecords } from '../../../src/client/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { type ScanEvent, Scanner, type ScanRequest } from '../../../src/web/scan/index.ts';
import { type Outcome, runInProcess } from '../../support/run-command.ts';
import { startWeb, type TestWeb } from '../../web/host/support/web.ts';

const ORDERS = [
  '{"id":9007199254740993,"status":"failed","customer":{"name":"Anna"}}',
  '{"id":2,"status":"paid","note":"red\\u001b[31m"}',
  '{"id":3,"status":"failed"}',
];

let web: TestWeb;
before(async () => {
  web = await startWeb([searchModule], { topics: ['orders', 'many'].map((name) => ({ name, partitions: 1 })) });
  const send = (topic: string, values: readonly string[]) =>
    sendRecords(
      web.services.kafka,
      { topic, partition: 0 },
      values.map((value, at) => ({ value: Buffer.from(value), timestamp: at * 1_000 })),
    );
  await send('orders', ORDERS);
  await send(
    'many',
    Array.from({ length: 1_500 }, (_, n) => `{"n":${n}}`),
  );
});
after(() => web[Symbol.asyncDispose]());

const chronik = (...args: string[]): Promise<Outcome> => runInProcess(['search', '--url', web.url, ...args]);

test('hits are a table of their fields, the newest first', async () => {
  const { stdout, stderr } = await chronik('orders', 'status:failed');
  assert.deepEqual(stdout.split('\n'), [
    'timestamp                 partition  offset                id  status  customer.name',
    '1970-01-01T00:00:02.000Z          0       2                 3  failed  -',
    '1970-01-01T00:00:00.000Z          0       0  9007199254740993  failed  Anna',
    '',
  ]);
  assert.equal(stderr, '');
});

test('fields, order and number can be chosen, and control characters are escaped', async () => {
  const { stdout, stderr } = await chronik('orders', '--fields', 'id,note', '--sort', 'id', '-n', '2');
  assert.equal(stdout, 'id  note\n 2  red\\e[31m\n 3  -\n');
  assert.equal(stderr, '2 of 3 matches; --limit or --all shows more\n');
});

test('JSON has a record in each line, with all digits', async () => {
  const { stdout } = await chronik('orders', 'anna', 'failed', '--json', '--fields', 'offset,id');
  assert.equal(stdout, '{"offset":0,"value":{"id":9007199254740993}}\n');
});

test('all matches can be printed or counted', async () => {
  const lines = (await chronik('many', '--all', '--json')).stdout.trim().split('\n');
  assert.deepEqual(
    lines.map((line) => JSON.parse(line).value.n),
    [...Array(1_500).keys()],
  );
  assert.equal((await chronik('many,orders', '--count')).stdout, '1503\n');
  assert.equal((await chronik('many', '--count', '--all')).code, 2);
});

test("the server's warnings and refusals are told", async () => {
  for (const more of [[], ['--all']]) {
    const { code, stdout, stderr } = await chronik('orders', 'status:failed and not anna', ...more);
    assert.deepEqual([code, stdout], [0, '']);
    assert.match(stderr, /^no record matches\nwarning: .*AND/);
  }
  assert.match((await chronik('orders', 'statos:failed')).stderr, /warning: .*no field statos/);
  const { code, stderr } = await chronik('nothing');
  assert.deepEqual([code, stderr], [1, 'chronik: no such index [nothing]: there is no topic with this name\n']);
});

test('an incomplete result fails, unless it is allowed', async (t) => {
  const { scan } = Scanner.prototype;
  function failing(this: Scanner, request: ScanRequest, signal: AbortSignal): AsyncGenerator<ScanEvent, void> {
    if (request.topic === 'many') throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, 'it has no leader');
    return scan.call(this, request, signal);
  }
  // The pool would read so few records itself.
  t.mock.method(ReadPool.prototype, 'attempt', async () => undefined);
  t.mock.method(Scanner.prototype, 'scan', failing);
  const refused = await chronik('many,orders', '--count');
  assert.deepEqual([refused.code, refused.stdout], [1, '']);
  assert.match(refused.stderr, /no leader.*--allow-partial/);
  const partial = await chronik('many,orders', '--count', '--allow-partial');
  assert.deepEqual([partial.code, partial.stdout], [0, '3\n']);
  assert.match(partial.stderr, /^warning: the result for many is incomplete/);
});
