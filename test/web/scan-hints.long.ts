import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaClient, sendRecords } from '../../src/client/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { runInProcess } from '../support/run-command.ts';
import { connect } from './mcp/support.ts';

test('after a large scan every client says how to make the topic searchable, unless it is', async () => {
  await using server = await Chronik.start({ consolePort: 0, topics: ['logs'], settings: { 'sql.niceness': 0 } });
  using cleanUp = new DisposableStack();
  const kafka = cleanUp.adopt(new KafkaClient([{ host: '127.0.0.1', port: server.port }], 'test'), (each) =>
    each.close(),
  );
  const records = Array(10_000).fill({ timestamp: Date.now(), value: Buffer.from('{"n":1}') });
  for (let round = 0; round < 20; round++) await sendRecords(kafka, { topic: 'logs', partition: 0 }, records);
  const run = (...args: string[]) => runInProcess([...args, '--bootstrap', `127.0.0.1:${server.port}`]);
  await using mcp = await connect(server.consoleUrl!);
  const query = 'select sum(n) from logs';
  const answers = async (): Promise<string[]> => [
    (await run('sql', query)).stderr,
    await mcp.text('sql', { query }),
    await mcp.text('search', { topics: 'logs', query: 'n > 1' }),
    await mcp.text('find_records', { topic: 'logs', query: 'n > 1' }),
    (await fetch(`${server.consoleUrl}/_sql?format=csv&query=${query}`)).headers.get('chronik-hints') ?? '',
  ];
  for (const text of await answers()) {
    assert.match(text, /chronik topic alter logs --config searchable=true/);
    assert.doesNotMatch(text, /incomplete|warning/);
  }
  assert.equal((await run('sql', `${query} where _offset < 10`)).stderr, '');
  assert.equal((await run('topic', 'alter', 'logs', '--config', 'columnar.enabled=true')).code, 0);
  for (const text of await answers()) assert.doesNotMatch(text, /searchable/);
});
