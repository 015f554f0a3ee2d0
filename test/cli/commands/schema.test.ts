import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { refuse } from '../../../src/server/web/refusal.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { withFolder } from '../../support/process.ts';
import { type Outcome, runInProcess } from '../../support/run-command.ts';
import { startWeb, type TestWeb } from '../../web/host/support/web.ts';

const order = (...more: object[]): string =>
  JSON.stringify({ type: 'record', name: 'Order', doc: 'Größe', fields: [{ name: 'id', type: 'long' }, ...more] });
const NOTE = { name: 'note', type: 'string', default: 'none' };

let web: TestWeb;
before(async () => {
  web = await startWeb([registryModule], { topics: ['orders', 'counts', 'empty'] });
});
after(() => web[Symbol.asyncDispose]());

function chronik(line: string, input = ''): Promise<Outcome> {
  const registry = line.startsWith('schema') ? `${line} REGISTRY` : line;
  const words = registry.replace('REGISTRY', `--schema-registry ${web.url}`).split(' ');
  return runInProcess(['-b', web.chronik.bootstrapServers, ...words], { input });
}

async function output(line: string, input?: string): Promise<string> {
  const { code, stdout, stderr } = await chronik(line, input);
  assert.equal(code, 0, `${line}: ${stderr}`);
  return stdout;
}

async function fails(line: string, input: string, code: number, reason: RegExp): Promise<void> {
  const outcome = await chronik(line, input);
  assert.equal(outcome.code, code, `${line}: ${outcome.stderr}`);
  assert.match(outcome.stderr, reason);
}

test('schemas are checked, registered, listed, shown and deleted', async () => {
  assert.match(
    (await chronik('schema check a/b', order())).stderr,
    /there is no subject a\/b, so nothing was compared/,
  );
  await output('schema check a/b', order());
  assert.deepEqual(JSON.parse(await output('schema register a/b --json', order())), {
    subject: 'a/b',
    version: 1,
    id: 1,
  });
  await output('schema check a/b', order(NOTE));
  const breaking = order({ name: 'total', type: 'int' });
  await fails('schema check a/b', breaking, 1, /not compatible with a\/b\n.*total/);
  await fails('schema register a/b', breaking, 1, /total/);
  assert.equal(JSON.parse((await chronik('schema check a/b --json', breaking)).stdout).compatible, false);
  await output('schema register a/b', order(NOTE));
  assert.equal(await output('schema list'), 'SUBJECT  VERSION  ID  TYPE\na/b            2   2  AVRO\n');
  for (const line of ['a/b -v 1', '--id 1'])
    assert.deepEqual(JSON.parse(await output(`schema show ${line}`)), JSON.parse(order()));
  await output('schema delete a/b -v 2');
  const versions = async (more: string) =>
    JSON.parse(await output(`schema list a/b --json${more}`)).map(({ deleted }: { deleted: boolean }) => deleted);
  assert.deepEqual([await versions(''), await versions(' --deleted')], [[false], [false, true]]);
  await output('schema delete a/b');
  assert.match(await output('schema list --deleted'), /a\/b/);
  await output('schema delete a/b --permanent');
  await fails('schema show --id 1', '', 1, /not found/i);
  await fails('schema delete a/b --permanent', '', 1, /not found/i);
  await fails('schema show', '', 2, /either a subject or --id/);
});

test('files are read as people save them, and their type is recognized', async () => {
  await withFolder(async (folder) => {
    const register = async (name: string, bytes: Buffer | string, more = ''): Promise<Outcome> => {
      await writeFile(join(folder, name), bytes);
      return chronik(`schema register ${name} ${join(folder, name)}${more}`);
    };
    const shown = async (name: string) => JSON.parse(await output(`schema show ${name} --json`));
    await register('wide.avsc', Buffer.from(`\ufeff${order()}\r\n\r\n`, 'utf16le'));
    assert.match((await register('old.json', Buffer.from(order(), 'latin1'))).stderr, /UTF-8/);
    await register('old.json', Buffer.from(order(), 'latin1'), ' --encoding windows-1252');
    assert.equal((await shown('old.json')).id, (await shown('wide.avsc')).id);
    await register('commented', `/* Licence */\n// Orders\n${order()}`);
    assert.equal((await shown('commented')).id, (await shown('wide.avsc')).id);
    await register('money', '// Money\nsyntax = "proto3";\r\nmessage Money {}');
    await register('bill', 'syntax = "proto3"; import "m.proto"; message Bill { Money m = 1; }', ' -r m.proto=money:1');
    assert.deepEqual((await shown('bill')).references, [{ name: 'm.proto', subject: 'money', version: 1 }]);
    await register('object.json', '{"type":"object"}');
    assert.equal((await shown('object.json')).schemaType, 'JSON');
    assert.match((await register('text.json', '{"type":"string"}')).stderr, /--type/);
  });
});

test('produce encodes and consume decodes, but only when asked to', async () => {
  await output('schema register orders-value', order(NOTE));
  const produce = 'produce orders -K | --key-format int64 --value-format schema REGISTRY';
  await fails(produce, '1|{"id":1}\n2|{"id":"x"}\n', 1, /line 2: value: id must be an integer/);
  await fails(produce, '1|{id:1}\n', 1, /line 1: value: it is no JSON/);
  await output(`${produce} --null -`, '17|{"id":9007199254740993}\n18|-\n');
  await output(
    'produce orders --json --value-schema orders-value REGISTRY',
    '{"key":"k","value":{"id":2,"note":"b"}}\n',
  );
  const decoded = '17|{"id":9007199254740993,"note":"none"}\n18|-\nk|{"id":2,"note":"b"}\n';
  assert.equal(await output('consume orders -K | --null - REGISTRY'), decoded);
  assert.equal(await output('consume orders -K | --null - -g readers -n 3 REGISTRY'), decoded);
  assert.equal(await output('consume orders --filter "id":2 REGISTRY'), '{"id":2,"note":"b"}\n');
  assert.match(
    await output('consume orders -n 1 -e hex -K |'),
    /^0000000000000011\|00000000..8280808080808020086e6f6e65\n$/,
  );
  await fails('produce empty --value-format schema REGISTRY', '{}\n', 1, /no subject empty-value/);
  await fails('produce empty REGISTRY', 'a\n', 2, /needs --value-format/);
  await fails('consume orders --value-format long', '', 2, /there are .*int64/);
  // The node of this test has no console of its own: bytes must not pass for the answer.
  await fails('consume orders --decode', '', 1, /schema registry needs the console/);
});

test('formats without a schema need no registry', async () => {
  await output('produce counts --key 7 --key-format int32 --value-format float64', '2.5\n');
  assert.equal(await output('consume counts --value-format float64 -K |'), '7|2.5\n');
});

test('produce says what to do with indented JSON and with an array of values', async () => {
  await output('schema register layout-value', order());
  const produce = 'produce layout --value-format schema REGISTRY';
  const indented = JSON.stringify({ id: 1 }, null, 2);
  await fails(produce, indented, 1, /each record needs one line.*--format file/);
  await output(produce, JSON.stringify([{ id: 1 }], null, 2));
  await fails(produce, '[{"id":1},{"id":2}]\n', 1, /add --format array/);
  await output(`${produce} --format array`, '[{"id":1},{"id":2}]\n');
  await fails('produce layout --json', indented, 1, /each record needs one line/);
  await output(`${produce} --format file`, indented);
  assert.match((await chronik('produce layout', indented)).stderr, /looks like indented JSON/);
});

test('the registry and SQL report the reason of a node whose web process is still starting', async (t) => {
  const server = createServer((socket) =>
    refuse({ socket, protocol: 'http' }, 'The console is still starting.', 1),
  ).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const line of [
    ['schema', 'list', '--schema-registry'],
    ['sql', 'select 1', '--url'],
  ]) {
    const { code, stderr } = await runInProcess(['-b', web.chronik.bootstrapServers, ...line, url]);
    assert.equal(code, 1);
    assert.match(stderr, /is unavailable; try again\. The console is still starting\./);
  }
});

test('produce says when plain values go into a topic that has a schema', async () => {
  await output('schema register empty-value', order());
  await withFolder(async (folder) => {
    const file = join(folder, 'client.properties');
    await writeFile(file, `schema.registry.url=${web.url}\n`);
    const notes = async (line: string, input: string): Promise<string> => {
      const { code, stderr } = await chronik(`produce ${line} --command-config ${file}`, input);
      assert.equal(code, 0, stderr);
      return stderr;
    };
    assert.match(await notes('empty', '{"id":1}\n'), /without the schema empty-value.*--value-format schema/);
    assert.match(await notes('empty --csv', 'id\n1\n'), /without the schema empty-value/);
    assert.doesNotMatch(await notes('empty --value-format schema', '{"id":1}\n'), /without the schema/);
    assert.doesNotMatch(await notes('schemaless', '{"id":1}\n'), /without the schema/);
    await writeFile(file, `schema.registry.url=${web.url}/nothing\n`);
    assert.match(await notes('empty', '{"id":1}\n'), /^sent 1 record to empty\n$/m);
  });
});
