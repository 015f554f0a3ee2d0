import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { MultipleErrors, NetworkError, ProtocolError, TimeoutError } from '@platformatic/kafka';
import { explain } from '../../src/cli/failure.ts';
import { freePort } from '../support/free-port.ts';

import { runInProcess } from '../support/run-command.ts';

/** The address of a server that treats each connection in this way. */
async function listening(t: TestContext, onConnection: (socket: Socket) => void): Promise<string> {
  const server = createServer(onConnection).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('invalid usage exits with 2 and is explained on standard error only', async () => {
  const lines = [
    ['topic', 'frobnicate'],
    ['topic', 'alter', 'orders'],
    ['group', 'reset-offsets', 'g', '-t', 'orders', '--to-time', 'soon'],
    ['config', 'get', 'orders'],
    ['--bootstrap', 'localhost:kafka', 'topic', 'list'],
    ['--bootstrap', 'a:1', '--brokers', 'b:1', 'topic', 'list'],
  ];
  for (const line of lines) {
    const { code, stdout, stderr } = await runInProcess(line);
    assert.deepEqual([code, stdout, stderr === ''], [2, '', false], line.join(' '));
  }
});

test('a topic can be named like a command', async () => {
  for (const line of ['produce topic --help', 'consume group --help', 'bench --topic cluster --help'])
    assert.equal((await runInProcess(line.split(' '))).code, 0, line);
});

test('--json is the same as --output json', async () => {
  for (const flags of [['--json'], ['-o', 'json']]) {
    const { stdout } = await runInProcess(['context', 'list', ...flags]);
    assert.equal(stdout, '[]\n');
  }
});

test('without a broker, a command exits with 1 and one line of explanation', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const { code, stderr } = await runInProcess(['--bootstrap', address, 'topic', 'list']);
  assert.deepEqual([code, stderr.startsWith(`chronik: no broker answers at ${address}; is it running?`)], [1, true]);
});

test('a port with another protocol is reported as probably wrong', async (t) => {
  const closes = await listening(t, (socket) => socket.resume().destroy());
  const speaksHttp = await listening(t, (socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  for (const address of [closes, speaksHttp]) {
    const { code, stderr } = await runInProcess(['--bootstrap', address, 'topic', 'list']);
    assert.equal(
      stderr,
      `chronik: ${address} closed the connection; is it the port for Kafka clients, and does it ask for a login (--command-config)?\n`,
    );
    assert.equal(code, 1);
  }
});

test('an error names the broker that does not answer, or gives the message of one that does', () => {
  const cause = Object.assign(new Error('connect ECONNREFUSED 10.0.0.2:9092'), { code: 'ECONNREFUSED' });
  const silent = new NetworkError('Connection to b:9092 failed.', { cause });
  assert.match(explain(silent, 'a:9092,b:9092'), /^no broker answers at b:9092; is it running\?/);
  const leaderless = new ProtocolError('LEADER_NOT_AVAILABLE');
  assert.match(explain(new MultipleErrors('', [silent, leaderless]), 'a:9092,b:9092'), /\(LEADER_NOT_AVAILABLE\)$/);
});

test('a broker that cannot read older records is reported without what follows from it', () => {
  const errors = [new ProtocolError('KAFKA_STORAGE_ERROR'), new ProtocolError('INVALID_FETCH_SESSION_EPOCH')];
  assert.match(
    explain(new MultipleErrors('', errors), 'a:1'),
    /object store; its log says why \(KAFKA_STORAGE_ERROR\)$/,
  );
});

test('the reason for a refused record is told once', () => {
  const errors = [new ProtocolError(-1, 'no schema.'), new ProtocolError('INVALID_RECORD', 'no schema.')];
  assert.equal(explain(new MultipleErrors('', errors), 'a:1'), 'no schema. (INVALID_RECORD)');
});

test('a value without a schema id is answered with the option that adds one', () => {
  const error = new ProtocolError('INVALID_RECORD', 'its value does not begin with a schema id');
  assert.match(explain(error, 'a:1'), /\(INVALID_RECORD\); .* --value-format schema$/);
});

test('a broker that does not respond is reported as such', () => {
  const error = new MultipleErrors('Listing topics failed.', [new TimeoutError('Request timed out')]);
  assert.match(explain(error, 'a:1'), /^no answer in time from a:1/);
});

test('completion scripts contain every command and option', async () => {
  for (const shell of ['bash', 'zsh', 'fish']) {
    const { code, stdout } = await runInProcess(['completion', shell]);
    assert.equal(code, 0);
    for (const word of [
      'topic',
      'reset-offsets',
      'consume',
      'bench',
      'if-exists',
      'watch',
      'context',
      'bootstrap-server',
    ])
      assert.ok(stdout.includes(word), `${shell} lacks ${word}`);
    if (shell === 'bash') assert.match(stdout, /"chronik topic list"\) words="--internal .*--output/);
  }
});
