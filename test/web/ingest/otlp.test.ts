import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, suite, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { ProtobufReader } from '../../../src/base/index.ts';
import { otlpModule } from '../../../src/web/ingest/index.ts';
import { startAnsweredWeb } from '../host/support/web.ts';
import { storedIn, valuesIn } from './support/stored.ts';

const web = await startAnsweredWeb([otlpModule]);
/** The same request in both encodings. record-otlp.py has written them with OpenTelemetry's library. */
const recorded = JSON.parse(readFileSync(new URL('support/otlp-request.json', import.meta.url), 'utf8'));
const protobuf = Buffer.from(recorded.protobuf, 'base64');
const PROTOBUF = { 'content-type': 'application/x-protobuf' };

async function post(body: string | Buffer, headers = {}, path = '/v1/logs') {
  const init = { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body };
  const response = await fetch(web.url + path, init as RequestInit);
  const bytes = Buffer.from(await response.arrayBuffer());
  return { status: response.status, type: response.headers.get('content-type'), bytes, text: bytes.toString() };
}

const request = (...logRecords: readonly object[]): string =>
  JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] });

suite('OTLP', () => {
  after(() => web[Symbol.asyncDispose]());

  test('stores the same flat records for Protobuf and JSON', async () => {
    const binary = await post(gzipSync(protobuf), { ...PROTOBUF, 'content-encoding': 'gzip' });
    assert.deepEqual([binary.status, binary.type, binary.text], [200, 'application/x-protobuf', '']);
    assert.equal((await post(JSON.stringify(recorded.json), { 'x-chronik-topic': 'json' })).text, '{}');
    const origin =
      '"resource.service.name":"shop","scope.name":"orders","scope.version":"1.2","scope.attributes.team":"a"}';
    const expected = [
      '{"@timestamp":"2026-01-02T03:04:05.123456789Z","observed_timestamp":"2026-01-02T03:04:06Z","severity_text":"Fehler",' +
        '"severity_number":17,"event_name":"order.failed","body":"card \\"refused\\"\\nä","trace_id":"5b8efff798038103d269b633813fc60c",' +
        '"span_id":"eee19b7ec3c1b174","trace_flags":1,"attributes.id":9007199254740993,"attributes.least":-9223372036854775808,' +
        '"attributes.ratio":0.5,"attributes.paid":false,"attributes.raw":"AAE=","attributes.tags":["a",{"b":1}],' +
        `"attributes.http.request.method":"GET","dropped_attributes_count":2,${origin}`,
      '{"@timestamp":"2026-01-02T03:04:06Z","observed_timestamp":"2026-01-02T03:04:06Z","severity_text":"WARN",' +
        `"severity_number":14,"body.user.id":7,${origin}`,
    ];
    assert.deepEqual([await valuesIn(web, 'otel-logs'), await valuesIn(web, 'json')], [expected, expected]);
  });

  test('reads JSON as Protobuf’s libraries write it, with their names, enums and Base64', async () => {
    const record = {
      time_unix_nano: '1767323045000000000',
      severity_number: 'SEVERITY_NUMBER_ERROR2',
      body: { string_value: '{"user_id": 7}' },
      attributes: [{ key: 'order_id', value: { int_value: '3' } }],
      trace_id: 'W47/95gDgQPSabYzgT/GDA==',
      span_id: '7uGbfsPBsXQ=',
    };
    const body = JSON.stringify({ resource_logs: [{ scope_logs: [{ log_records: [record] }] }] }, null, 1);
    assert.equal((await post(body, { 'x-chronik-topic': 'proto' })).text, '{}');
    assert.deepEqual(JSON.parse((await valuesIn(web, 'proto'))[0]!), {
      '@timestamp': '2026-01-02T03:04:05Z',
      severity_text: 'ERROR',
      severity_number: 18,
      body: '{"user_id": 7}',
      trace_id: '5b8efff798038103d269b633813fc60c',
      span_id: 'eee19b7ec3c1b174',
      trace_flags: 0,
      'attributes.order_id': 3,
    });
  });

  test('keeps both values if a key with a dot has the name of a nested one', async () => {
    const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });
    const nested = { key: 'a', value: { kvlistValue: { values: [text('b', 'nested'), text('c', 'alone')] } } };
    const body = request({ attributes: [text('a.b', 'dotted'), nested] });
    assert.equal((await post(body, { 'x-chronik-topic': 'same' })).text, '{}');
    const stored = JSON.parse((await valuesIn(web, 'same'))[0]!);
    assert.deepEqual([stored['attributes.a.b'], stored['attributes.a.c']], [['dotted', 'nested'], 'alone']);
  });

  test('gives a record its own time, unless the topic would refuse it or delete it at once', async () => {
    const nowMs = Date.now();
    const times = [nowMs - 5_000, nowMs - 86_400_000, nowMs - 30 * 86_400_000, nowMs + 86_400_000];
    const body = request(...times.map((ms) => ({ timeUnixNano: `${ms}000001` })), {});
    assert.equal((await post(body.replace(/"(\d{19})"/, '$1'), { 'x-chronik-topic': 'times' })).text, '{}');
    const stored = await storedIn(web, 'times');
    const arrivalMs = stored[4]!.timestamp;
    assert.ok(arrivalMs >= nowMs);
    assert.deepEqual(
      stored.map(({ timestamp }) => timestamp),
      [times[0], times[1], arrivalMs, arrivalMs, arrivalMs],
    );
    assert.deepEqual(
      stored.slice(0, 4).map(({ value }) => JSON.parse(value)['@timestamp']),
      times.map((ms) => new Date(ms).toISOString().replace('Z', '000001Z')),
    );
  });

  test('reports bad records as a partial success, and stores the others', async () => {
    const large = { body: { stringValue: 'x'.repeat(2e6) } };
    const body = request({ severityText: 1 }, large, { body: { intValue: 3 }, unknown: 1 });
    const { partialSuccess } = JSON.parse((await post(body, { 'x-chronik-topic': 'partial' })).text);
    assert.deepEqual(partialSuccess, { rejectedLogRecords: '2', errorMessage: '[severityText] must be a text' });
    assert.deepEqual(
      (await valuesIn(web, 'partial')).map((value) => JSON.parse(value).body),
      [3],
    );
    // One record, whose time is a text.
    const answer = new ProtobufReader((await post(Buffer.from('0a06120412020a00', 'hex'), PROTOBUF)).bytes);
    assert.deepEqual([answer.next(), answer.field], [true, 1]);
    const partial = answer.message();
    assert.deepEqual([partial.next(), partial.int(), partial.next(), partial.field], [true, 1, true, 2]);
    assert.match(partial.text(), /wire type/);
  });

  test('refuses what is no request for logs in the encoding of the request, and stores nothing of it', async () => {
    const cut = await post(Buffer.concat([protobuf, protobuf.subarray(0, 50)]), {
      ...PROTOBUF,
      'x-chronik-topic': 'cut',
    });
    const status = new ProtobufReader(cut.bytes);
    assert.deepEqual([cut.status, status.next(), status.field], [400, true, 2]);
    assert.match(status.text(), /^the body is no ExportLogsServiceRequest/);
    assert.deepEqual(await valuesIn(web, 'cut'), []);
    for (const body of ['{', '[]', '{"resourceSpans":[]}', '{"resourceLogs":[1]}'])
      assert.equal((await post(body)).status, 400, body);
    assert.equal((await post('{}')).status, 200);
    assert.equal((await post('{}', { 'content-type': 'application/grpc' })).status, 415);
    for (const signal of ['traces', 'metrics']) {
      const { status, text } = await post('{}', {}, `/v1/${signal}`);
      assert.match(`${status} ${JSON.parse(text).message}`, new RegExp(`^400 Chronik takes logs, but no ${signal}`));
    }
  });
});
