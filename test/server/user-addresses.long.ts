import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import pg from 'pg';
import { BrokerConnection } from '../../src/client/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { stateAddress } from '../../src/security/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { startProcess, withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';

const [NODE, AWAY] = ['127.0.0.1', '127.0.0.2'];
const LOGIN = { mechanism: 'PLAIN', user: 'eve', password: 'secret' } as const;

test('ACLs and the audit see the address of a user of the web ports, on each core', async (t) => {
  await withFolder(async (folder) => {
    const [open, secured, web, postgres] = [await freePort(), await freePort(), await freePort(), await freePort()];
    const settings = [
      `listeners=PLAINTEXT://${NODE}:${open},SASL_PLAINTEXT://${NODE}:${secured}`,
      'sasl.enabled.mechanisms=PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_eve="secret";',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'sql.niceness=0',
      `postgres.port=${postgres}`,
    ];
    const file = join(folder, 'server.properties');
    await writeFile(file, settings.join('\n'));
    const ports = ['--kafka-port', `${open}`, '--search-port', `${web}`];
    const server = await startProcess(t, join(folder, 'data'), ['--config', file, '--cores', '2', ...ports]);
    const admin = async (words: string, input = ''): Promise<string> => {
      const result = await runInProcess([...words.split(' '), '--bootstrap', `${NODE}:${open}`], { input });
      assert.equal(result.code, 0, result.stderr);
      return result.stdout;
    };
    for (const topic of ['here', 'there', 'denied']) {
      await admin(`topic create ${topic} -p 2`);
      for (const partition of [0, 1]) await admin(`produce ${topic} --partition ${partition}`, '{"text":"content"}\n');
    }
    const allow = 'acl add --principal User:eve --operation All';
    await admin(`${allow} --topic here --host ${NODE}`);
    await admin(`${allow} --topic there made --host ${AWAY}`);
    await admin(`${allow} --cluster --host ${NODE}`);
    await admin(`${allow} --topic denied`);
    await admin(`${allow} --topic denied --host ${AWAY} --deny`);

    const http = async (localAddress: string, path: string, body?: string) => {
      const headers =
        body === undefined ? {} : { 'content-type': 'application/json', accept: 'application/json, text/event-stream' };
      const method = body === undefined ? 'GET' : 'POST';
      const sent = request({ host: NODE, port: web, localAddress, method, path, headers, auth: 'eve:secret' });
      const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
      return { status: response.statusCode, body: await text(response) };
    };
    const overPostgres = async (localAddress: string, query: string): Promise<string> => {
      const socket = connect({ host: NODE, port: postgres, localAddress });
      const client = new pg.Client({ ...LOGIN, stream: () => Object.assign(socket, { connect: () => socket }) });
      await client.connect();
      const answer = await client.query(query).then(({ rows }) => JSON.stringify(rows), String);
      await client.end();
      return answer;
    };
    for (const [from, topic, isAllowed] of [
      [NODE, 'here', true],
      [AWAY, 'here', false],
      [AWAY, 'there', true],
      [NODE, 'there', false],
      [NODE, 'denied', true],
      [AWAY, 'denied', false],
    ] as const) {
      const read = (way: string, body: string) =>
        assert.equal(body.split('"content"').length > 2, isAllowed, `${topic} from ${from}, ${way}: ${body}`);
      read('search', (await http(from, `/${topic}/_search`)).body);
      read('console', (await http(from, `/_api/topics/${topic}/records`)).body);
      // Each address and port starts an engine of its own, which takes a second.
      if (topic === 'denied') {
        const query = `select text from ${topic}`;
        read('SQL', (await http(from, '/_sql', JSON.stringify({ query }))).body);
        const call = { jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name: 'sql', arguments: { query } } };
        const mcp = await http(from, '/mcp', JSON.stringify(call));
        assert.equal(mcp.body.includes('"isError":true'), !isAllowed, mcp.body);
        read('PostgreSQL', await overPostgres(from, query));
      }
      const bulk = await http(from, `/${topic}/_bulk`, '{"index":{}}\n{"text":"eve"}\n');
      assert.equal(bulk.body.includes('"status":201'), isAllowed, bulk.body);
    }
    await admin(`${allow} --topic otel-logs --host ${NODE}`);
    await admin('topic create otel-logs');
    const logs = JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: 'a' } }] }] }] });
    assert.equal((await http(NODE, '/v1/logs', logs)).status, 200);
    assert.equal((await http(AWAY, '/v1/logs', logs)).status, 403);
    await admin(`${allow} --topic _schemas --host ${NODE}`);
    const schema = JSON.stringify({ schema: '"string"' });
    assert.equal((await http(NODE, '/subjects/here-value/versions', schema)).status, 200);
    assert.equal((await http(AWAY, '/subjects/other-value/versions', schema)).status, 403);
    assert.equal((await http(NODE, '/_api/overview')).status, 200);
    assert.equal((await http(AWAY, '/_api/overview')).status, 403);

    await http(AWAY, '/_api/topics', '{"name":"made","partitions":1}');
    await eventually(
      async () => /User:eve +127\.0\.0\.2 .*made/.test(await admin('audit')),
      'the audit has the address',
    );

    // Neither this node nor its second core has signed these.
    for (const statedAddress of [NODE, stateAddress('guess', 1, NODE), stateAddress('guess', 1_000_001, NODE)])
      await assert.rejects(
        BrokerConnection.open(
          { host: NODE, port: secured },
          { clientId: '', security: { login: LOGIN, statedAddress } },
        ),
        { code: ErrorCode.SASL_AUTHENTICATION_FAILED },
      );
    assert.equal(await server.end('SIGTERM'), 0);
  });
});
